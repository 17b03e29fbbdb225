#include "tools/ctl/report/cluster_text.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "actors/operations/status/json_text.h"
#include "actors/operations/status/status_json.h"
#include "actors/protocol/board/metrics.h"
#include "proto/text_of.h"
#include "tools/ctl/report/report.h"
#include "tools/flags/printable.h"

namespace troupe::tools {
namespace {

using row = std::vector<std::string>;

// Eighths of a line's height, the greatest number as a whole one.
std::string plot(const std::vector<uint64_t>& numbers) {
  static constexpr const char* heights[] = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  const auto most = numbers.empty() ? 0 : *std::ranges::max_element(numbers);
  std::string out;
  for (const auto n : numbers) out += heights[most == 0 ? 0 : 7 * n / most];
  return out;
}

// `####--..`: applied, in the log, and what only others have. All logs have one scale, so that a
// shorter bar is a node that is behind.
std::string log_bar(const status& s, log_index from, log_index to) {
  constexpr uint64_t width = 20;
  const auto place = [&](log_index at) {
    return to > from ? width * (std::max(at, from).value - from.value) / (to.value - from.value)
                     : 0;
  };
  std::string bar(width, '.');
  const auto draw = [&](log_index last, char with) {
    const auto begin = place(s.purged), size = place(std::max(last, s.purged)) - begin;
    bar.replace(begin, size, size, with);
  };
  draw(s.last, '-');
  draw(std::min(s.applied, s.last), '#');
  return bar;
}

std::string lacks(const status& s, const cluster_look& c) {
  const auto* leader = leader_of(c);
  if (leader == nullptr) return "?";
  return absl::StrCat(leader->last.value - std::min(leader->last, s.last).value);
}

std::string gib(byte_count bytes) {
  return absl::StrFormat("%.1f GiB", static_cast<double>(bytes.value) / (1 << 30));
}

std::string ms(duration d) {
  return absl::StrFormat("%.1f ms", std::chrono::duration<double, std::milli>(d).count());
}

row row_of(const status& s, const cluster_look& c, log_index from, log_index to) {
  const auto& d = s.disk;
  const auto taken = d.log.value + d.snapshots.value + d.state.value + d.quarantined.value;
  return {absl::StrCat(s.id.value),
          s.role,
          s.vote.leader
              ? absl::StrCat(s.vote.leader.node.value, " in term ", s.vote.leader.in.value)
              : "nobody yet",
          log_bar(s, from, to),
          absl::StrCat(s.last.value),
          absl::StrCat(s.applied.value),
          lacks(s, c),
          s.snapshot ? absl::StrCat(s.snapshot.value) : "none",
          d ? gib(byte_count(taken)) : "?",
          d && d.free != no_bound ? gib(d.free) : "?",
          d.sync > duration() ? absl::StrCat(ms(d.sync), ", ", ms(d.longest_sync)) : "none"};
}

std::string aligned(const std::vector<row>& table) {
  std::vector<size_t> widths;
  for (const auto& line : table) {
    widths.resize(std::max(widths.size(), line.size()));
    // The last cell may be long: it has the rest of the line.
    for (size_t i = 0; i + 1 < line.size(); ++i) widths[i] = std::max(widths[i], line[i].size());
  }
  std::string out;
  for (const auto& line : table) {
    for (size_t i = 0; i + 1 < line.size(); ++i)
      absl::StrAppend(&out, line[i], std::string(widths[i] - line[i].size() + 2, ' '));
    absl::StrAppend(&out, line.back(), "\n");
  }
  return out;
}

std::string nodes_text(const cluster_look& c) {
  std::vector<log_index> ends;
  for (const auto& [id, node] : c.nodes)
    if (node) ends.insert(ends.end(), {node->purged, node->last});
  const auto [from, to] =
      ends.empty() ? std::ranges::minmax_result<log_index>() : std::ranges::minmax(ends);
  std::vector<row> table = {{"node", "role", "voted for", "log", "last", "applied", "lag",
                             "snapshot", "disk", "free", "sync, longest"}};
  for (const auto& [id, node] : c.nodes)
    table.push_back(node ? row_of(*node, c, from, to)
                         : row{absl::StrCat(id.value),
                               "does not answer at " + c.members.nodes().at(id).address});
  return aligned(table);
}

std::string usage_text(const cluster_look& c) {
  std::string out;
  for (const auto& [id, node] : c.nodes) {
    if (!node || !node->usage) continue;
    const usage& u = *node->usage;
    std::vector<std::string> parts;
    if (u.keys) parts.push_back(absl::StrCat(*u.keys, " keys"));
    if (u.clients) parts.push_back(absl::StrCat(*u.clients, " clients"));
    if (u.memory) parts.push_back(absl::StrCat(u.memory.value >> 20, " MiB of memory"));
    if (!parts.empty())
      absl::StrAppend(&out, "node ", id.value, ": ", absl::StrJoin(parts, ", "), "\n");
  }
  return out;
}

// What is not as it should be, and what takes long.
std::string troubles_text(const cluster_look& c) {
  std::string out;
  for (const auto& [id, node] : c.nodes) {
    if (!node) continue;
    auto all = snapshots_under_way(*node);
    for (auto& text : clock_problems(*node)) all.push_back(std::move(text));
    if (node->disk.quarantined) all.push_back("is repairing corrupt data");
    if (node->disk.full) all.push_back("refuses writes: the disk is full");
    if (!node->state_lost.empty()) all.push_back("has no state: " + node->state_lost);
    if (!node->machine.halted.empty())
      all.push_back("has halted: " + printable_line(node->machine.halted));
    for (const auto& text : all) absl::StrAppend(&out, "node ", id.value, " ", text, "\n");
  }
  return out;
}

std::string quorums_text(const cluster_look& c) {
  std::string out;
  for (const auto& config : c.members.configs()) {
    const auto answers = [&](node_id id) { return c.nodes.at(id).has_value(); };
    absl::StrAppend(
        &out, "quorum ", text_of(config),
        config.satisfied(core::quorum_kind::write, answers) ? " answers\n" : " IS LOST\n");
  }
  if (c.members.joint()) out += "Joint consensus: each of these quorums is needed.\n";
  return out;
}

std::string followers_text(const status& leader) {
  std::string out;
  for (const auto& p : leader.replication)
    absl::StrAppend(&out, "follower ", p.id.value, ": ", p.state, ", ", p.in_flight.value,
                    " bytes in flight\n");
  return out;
}

std::string plots_text(const cluster_past& past) {
  if (past.writes.empty()) return "";
  return absl::StrCat("writes/s: ", past.writes.back(), " ", plot(past.writes),
                      "\np99 write latency: ", ms(std::chrono::nanoseconds(past.latencies.back())),
                      " ", plot(past.latencies), "\nreads/s: ", past.reads.back(), " ",
                      plot(past.reads), "\n");
}

}  // namespace

const status* leader_of(const cluster_look& c) {
  const status* found = nullptr;
  for (const auto& [id, node] : c.nodes)
    if (node && node->role == to_string(node_role::leader) &&
        (found == nullptr || found->vote.leader.in < node->vote.leader.in))
      found = &*node;
  return found;
}

std::string cluster_text(const cluster_look& now, const cluster_past& past) {
  const auto* leader = leader_of(now);
  const auto answer = std::ranges::count_if(now.nodes, [](const auto& n) { return !!n.second; });
  return absl::StrCat(
      leader == nullptr ? "no leader" : absl::StrCat("node ", leader->id.value, " leads"), ", ",
      answer, " of ", now.nodes.size(), " nodes answer\n", plots_text(past), nodes_text(now),
      usage_text(now), leader == nullptr ? "" : followers_text(*leader), quorums_text(now),
      troubles_text(now), absl::StrJoin(past.events, "\n"), past.events.empty() ? "" : "\n");
}

std::string cluster_json(const cluster_look& now) {
  const auto* leader = leader_of(now);
  nlohmann::json nodes = nlohmann::json::object();
  for (const auto& [id, node] : now.nodes)
    nodes[absl::StrCat(id.value)] = node ? nlohmann::json::parse(status_json(*node)) : nullptr;
  return json_text({{"leader_id", leader == nullptr ? 0 : leader->id.value}, {"nodes", nodes}});
}

}  // namespace troupe::tools
