#include "tools/ctl/report/report.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "actors/operations/status/json_text.h"
#include "actors/protocol/board/metrics.h"
#include "proto/text_of.h"
#include "tools/ctl/report/machine_text.h"
#include "tools/flags/printable.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::tools {
namespace {

std::string vote_text(const vote& v) {
  if (!v.leader) return "none yet";
  return absl::StrCat("term ", v.leader.in.value, " of node ", v.leader.node.value,
                      v.committed ? ", elected" : ", granted");
}

std::string leader_text(const status& s) {
  if (s.leader == s.id || s.role == to_string(node_role::outsider)) return "";
  if (!s.leader) return ", no leader known";
  return absl::StrCat(" of node ", s.leader.value);
}

// Whether the leader knows nothing of this node's log: either the leader was just elected, or the
// log is empty.
bool unheard_of(const status::peer& p) {
  return !p.matched && (p.state == "probing" || p.state == "unreachable");
}

// Says that the node leads, or how far replication to it is, which only the leader's status tells.
std::string progress_text(const status& s, node_id id) {
  if (id == s.leader) return ", leads";
  for (const auto& p : s.replication) {
    if (p.id != id) continue;
    if (p.state == "replaced")
      return ", came back with another data directory: remove it, then add it again";
    if (p.state == "refuses") return ", refuses what it is sent: its log says why";
    if (unheard_of(p)) return absl::StrCat(", ", p.state, ", match index unknown");
    if (!p.matched && s.purged) return absl::StrCat(", ", p.state, ", needs a snapshot");
    const auto lacks = s.last.value - std::min(s.last, p.matched).value;
    return absl::StrCat(", ", p.state, ", lag ", lacks);
  }
  return "";
}

// `sends 40 % of 1024 MiB`; empty while there is no snapshot under way.
std::string progress_text(absl::string_view what, const snapshot_progress& p) {
  if (!p) return "";
  const auto mib = [](uint64_t bytes) { return (bytes + (1 << 19)) >> 20; };
  if (p.size == 0) return absl::StrCat(what, " ", mib(p.bytes), " MiB");
  return absl::StrCat(what, " ", std::min<uint64_t>(100, 100 * p.bytes / p.size), " % of ",
                      mib(p.size), " MiB");
}

std::string configs_text(const core::membership& m) {
  return absl::StrJoin(m.configs(), " and ", absl::StreamFormatter());
}

// Names are any bytes that clients sent, and must not control a terminal.
std::string shares_text(const busiest& b) {
  std::string out;
  for (const auto& [name, count] : b.names) {
    const auto share = static_cast<double>(count) / static_cast<double>(b.counted);
    absl::StrAppendFormat(&out, "%5.1f %%  %s\n", 100 * share, absl::CHexEscape(name));
  }
  return out;
}

nlohmann::json counts_json(const busiest& b) {
  auto all = nlohmann::json::array();
  for (const auto& [name, count] : b.names) all.push_back({{"name", name}, {"count", count}});
  return all;
}

}  // namespace

std::vector<std::string> snapshots_under_way(const status& s) {
  std::vector<std::string> all;
  for (auto text : {progress_text("is taking a snapshot,", s.making),
                    progress_text("is receiving a snapshot,", s.receiving),
                    progress_text("is loading a snapshot,", s.restoring)})
    if (!text.empty()) all.push_back(std::move(text));
  return all;
}

std::vector<std::string> clock_problems(const status& s) {
  std::vector<std::string> all;
  if (s.time_offset.count() != 0)
    all.push_back(absl::StrCat("has a log whose time is ", s.time_offset.count(),
                               " s ahead of the clocks; absolute times are corrected for that"));
  if (is_wrong_clock(s.clock_skew))
    all.push_back(absl::StrCat("has a clock that differs from the cluster time by ",
                               s.clock_skew.count(), " s"));
  return all;
}

std::string members_text(const status& s, const std::map<node_id, std::string>& notes) {
  if (s.members.empty()) return "none yet\n";
  std::string out;
  for (const auto& [id, node] : s.members.nodes()) {
    absl::StrAppend(&out, id.value, " ", node.address,
                    s.members.is_voter(id) ? " voter" : " learner", progress_text(s, id));
    if (notes.contains(id)) absl::StrAppend(&out, ", ", printable_line(notes.at(id)));
    if (node.priority != 0) absl::StrAppend(&out, ", priority ", node.priority);
    if (node.never_campaigns) out += ", never campaigns";
    if (!node.data.empty()) absl::StrAppend(&out, ", data '", absl::CHexEscape(node.data), "'");
    if (node.incarnation == 0) absl::StrAppend(&out, ", its data directory is not known yet");
    out += '\n';
  }
  return absl::StrCat(out, s.members.joint() ? "joint, " : "", configs_text(s.members), " since ",
                      text_of(s.membership_at),
                      s.membership_committed ? "\n" : ", not committed\n");
}

std::string status_text(const status& s) {
  auto out = absl::StrCat("node ", s.id.value, ": ", s.role, leader_text(s), ", version ",
                          s.version, "\nvote: ", vote_text(s.vote), "\nlog: last ", s.last.value,
                          ", committed ", s.committed.value, ", applied ", s.applied.value, "\n");
  if (s.snapshot)
    absl::StrAppend(&out, "snapshot: up to ", s.snapshot.value,
                    s.purged ? absl::StrCat("; the log begins after ", s.purged.value) : "", "\n");
  for (const auto& text : snapshots_under_way(s)) absl::StrAppend(&out, text, "\n");
  for (const auto& text : clock_problems(s)) absl::StrAppend(&out, text, "\n");
  if (s.disk) absl::StrAppend(&out, "disk: ", text_of(s.disk), "\n");
  if (!s.state_lost.empty())
    absl::StrAppend(&out, "THE STATE IS LOST on this node, which fetches it from other nodes: ",
                    s.state_lost, "\n");
  if (s.machine.version || s.machine.offer.supported.newest)
    absl::StrAppend(&out, "machine: ", version_text(s.machine), "\n");
  if (!s.machine.halted.empty())
    absl::StrAppend(&out, "THE STATE MACHINE HAS HALTED: ", printable_line(s.machine.halted), "\n");
  if (s.founding) absl::StrAppendFormat(&out, "founding id: %016x\n", s.founding.value);
  if (s.members.empty()) return out + "members: none yet\n";
  absl::StrAppend(&out, "members", s.members.joint() ? ", joint" : "",
                  s.membership_committed ? "" : ", not committed", ": ", configs_text(s.members),
                  "\n");
  for (const auto& [id, node] : s.members.nodes()) {
    absl::StrAppend(&out, "  ", id.value, " ", node.address,
                    s.members.is_voter(id) ? " voter" : " learner");
    for (const auto& p : s.replication)
      if (p.id == id)
        absl::StrAppend(&out, ", ", p.state, ", ",
                        unheard_of(p) ? "match index unknown"
                                      : absl::StrCat("match index ", p.matched.value, ", answered ",
                                                     p.last_ack_ms, " ms ago"),
                        p.snapshot ? ", " : "", progress_text("is sent a snapshot,", p.snapshot));
    out += '\n';
  }
  return out;
}

result parse_result(std::string_view reply) {
  result r;
  r.text = "the answer cannot be read; commands for keys need the Redis node";
  if (reply.empty()) return r;
  const std::string line(reply.substr(1, reply.find("\r\n") - 1));
  switch (reply.front()) {
    case '+':
      return {result::kind::text, line};
    case '-':
      return {result::kind::error, line};
    case ':':
      if (absl::SimpleAtoi(line, &r.number)) r.what = result::kind::number;
      return r;
    case '$': {
      if (line == "-1") return {result::kind::nil};
      size_t size = 0;
      if (absl::SimpleAtoi(line, &size) && reply.size() == line.size() + size + 5)
        return {result::kind::text, std::string(reply.substr(line.size() + 3, size))};
      return r;
    }
    default:
      return r;
  }
}

std::string result_text(const result& r) {
  switch (r.what) {
    case result::kind::number:
      return std::to_string(r.number);
    case result::kind::nil:
      return "(nil)";
    default:
      return r.text;
  }
}

std::string result_json(const result& r) {
  nlohmann::json value;  // null
  if (r.what == result::kind::number) value = r.number;
  if (r.what == result::kind::text) value = r.text;
  return json_text({{"result", value}});
}

std::optional<busiest> parse_busiest(std::string_view told) {
  kv::arguments args(told);
  std::string_view word;
  busiest b;
  if (!args.next(word) || !kv::parse_integer(word, b.counted) || b.counted < 0) return std::nullopt;
  while (!args.done()) {
    auto& [name, count] = b.names.emplace_back();
    if (!args.next(word)) return std::nullopt;
    name = word;
    if (!args.next(word) || !kv::parse_integer(word, count)) return std::nullopt;
  }
  return b;
}

std::string busiest_text(const busiest& commands, const busiest& keys) {
  return absl::StrCat("commands: ", commands.counted, "\n", shares_text(commands), "keys:\n",
                      shares_text(keys));
}

std::string busiest_json(const busiest& commands, const busiest& keys) {
  return json_text({{"counted", commands.counted},
                    {"commands", counts_json(commands)},
                    {"keys", counts_json(keys)}});
}

}  // namespace troupe::tools
