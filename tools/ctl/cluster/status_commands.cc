#include "tools/ctl/cluster/status_commands.h"

#include <future>

#include "absl/strings/str_cat.h"
#include "actors/operations/status/json_text.h"
#include "actors/operations/status/status_json.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/report/report.h"

namespace troupe::tools {
namespace {

// Under load a follower is always a little behind, so it has the timeout to apply `wanted`.
std::optional<status> await_status(const session& s, remote_node& node, log_index wanted) {
  return ask_until(
      s, [&] { return node.ask<status>(status_request{}, s.chosen.patience); },
      [&](const auto& now) { return !now || now->applied >= wanted; });
}

// Asks all members at once, so that those that hang cost one timeout together.
void ask_all_members(session& s, survey& into) {
  const auto connected = status_of(s);
  const auto wanted = into.confirmed.value_or(log_index());
  const auto ask = [&](node_id id, const std::string& address) -> std::optional<status> {
    if (connected && connected->id == id) return await_status(s, s.node, wanted);
    auto node = s.node.connect_to(address, s.chosen.patience);
    return node.ok() ? await_status(s, *node, wanted) : std::nullopt;
  };
  std::map<node_id, std::future<std::optional<status>>> pending;
  for (const auto& [id, member] : into.view.members.nodes())
    pending[id] = std::async(std::launch::async, ask, id, member.address);
  for (auto& [id, answer] : pending)
    if (auto got = answer.get()) into.answers[id] = *std::move(got);
}

// Without the answers of the members. Nothing when the connected node does not answer.
std::optional<survey> begin_survey(session& s) {
  const auto confirmed = confirmed_index(s);
  auto view = confirmed ? status_of_leader(s) : status_of(s);
  if (!view) return std::nullopt;
  if (!confirmed) {
    view->leader = {};
    view->replication.clear();
  }
  return survey{*std::move(view), confirmed, {}};
}

void print_members(const survey& found, const std::map<node_id, std::string>& notes, bool json) {
  if (!json) return print(members_text(found.view, notes));
  auto object = nlohmann::json::parse(members_json(found.view));
  object["quorum"] = found.confirmed.has_value();
  for (const auto& [id, note] : notes)
    object["notes"][absl::StrCat(id.value)] = readable_text(note);
  print(json_text(object) + "\n");
}

exit_code show_health(session& s) {
  auto found = begin_survey(s);
  if (!found) return say(refused, no_status);
  ask_all_members(s, *found);
  return report_health(s, assess(*found));
}

// `refused`: without a quorum. It then prints the members that the node knows, and which answer.
exit_code show_members(session& s) {
  auto found = begin_survey(s);
  if (!found) return say(refused, no_status);
  const auto whose =
      absl::StrCat("; these are the members that node ", found->view.id.value, " knows");
  if (found->confirmed) {
    print_members(*found, {}, s.chosen.json);
    return found->view.id == found->view.leader ? done
                                                : say(done, "ctl cannot reach the leader" + whose);
  }
  ask_all_members(s, *found);
  auto h = assess(*found);
  for (const auto& [id, own] : found->answers)
    h.problems.emplace(id, absl::StrCat("answers, its log ends at entry ", own.last.value));
  print_members(*found, h.problems, s.chosen.json);
  return say(refused, h.summary + whose);
}

exit_code on_status(session& s) {
  const auto got = status_of(s);
  if (!got) return say(refused, no_status);
  print(s.chosen.json ? status_json(*got) + "\n" : status_text(*got));
  return done;
}

exit_code on_leader(session& s) {
  const auto leader = await_leader(s);
  if (!leader) return refuse_without_leader(s);
  return print_result(s.chosen, {{"leader_id", leader.value}}, absl::StrCat(leader.value, "\n"));
}

}  // namespace

exit_code report_health(const session& s, const health& h) {
  print(s.chosen.json ? health_json(h) + "\n" : health_text(h));
  if (h.is == health::level::unavailable) return refused;
  return h.is == health::level::healthy ? done : degraded;
}

std::span<const command> status_commands() {
  static constexpr command all[] = {
      {"status", just<on_status>, "shows the node's own view of the cluster"},
      {"watch", just<watch>, "shows all members once a second, until Ctrl-C"},
      {"members", just<show_members>, "lists the members, their lag and the quorums"},
      {"health", just<show_health>, "says whether the cluster is healthy, and why not"},
      {"leader", just<on_leader>, "prints the leader's id"},
  };
  return all;
}

}  // namespace troupe::tools
