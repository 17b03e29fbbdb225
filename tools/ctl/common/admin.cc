#include "tools/ctl/common/admin.h"

#include "absl/strings/str_cat.h"
#include "actors/protocol/board/metrics.h"

namespace troupe::tools {
namespace {

// The node waits for the whole patience before it gives up; its answer then takes a moment to
// arrive.
constexpr duration answer_takes = std::chrono::seconds(2);

// What happened, then a semicolon and what to do about it.
std::string with_advice(const std::string& what, absl::string_view advice) {
  return absl::StrCat(what, what.empty() ? "" : "; ", advice);
}

std::string why_not_ready(const admin_reply& r) {
  const auto kept = r.at ? "nodes that joined stay learners; " : "";
  return with_advice(r.why, absl::StrCat(kept, "check that the nodes run, and try again"));
}

std::optional<status> ask_member(session& s, const status& mine, node_id who) {
  if (mine.id == who) return mine;
  const auto at = mine.members.nodes().find(who);
  if (at == mine.members.nodes().end()) return std::nullopt;
  auto node = s.node.connect_to(at->second.address, s.chosen.patience);
  if (!node.ok()) return std::nullopt;
  return node->ask<status>(status_request{}, s.chosen.patience);
}

// The address of another member than the connected node.
std::string another_address(const status& s) {
  for (const auto& [id, node] : s.members.nodes())
    if (id != s.id) return node.address;
  return "";
}

}  // namespace

std::optional<status> status_of(session& s) {
  return s.node.ask<status>(status_request{}, s.chosen.patience);
}

std::optional<status> status_of_leader(session& s) {
  auto mine = status_of(s);
  auto its = mine ? ask_member(s, *mine, mine->leader) : std::nullopt;
  return its ? its : mine;
}

std::optional<status> status_of_member(session& s, node_id who) {
  const auto mine = status_of(s);
  return mine ? ask_member(s, *mine, who) : std::nullopt;
}

node_id await_leader(session& s, node_id who) {
  const auto leads = [who](const std::optional<status>& now) {
    return now && now->leader && (!who || now->leader == who);
  };
  const auto last = ask_until(
      s, [&s] { return status_of(s); }, leads);
  return leads(last) ? last->leader : node_id{};
}

std::optional<log_index> confirmed_index(session& s) {
  const read nothing{request_id(1), {}, read_mode::linearizable};
  const auto confirms = [](const auto& o) { return o && o->code == raft_errc::none; };
  const auto last = ask_until(
      s, [&] { return s.node.ask<outcome>(nothing, s.chosen.patience); }, confirms);
  return confirms(last) ? std::optional(last->index) : std::nullopt;
}

std::optional<admin_reply> ask_cluster(session& s, admin_command command) {
  const admin_request request{request_id(1), std::move(command), s.chosen.patience};
  return ask_until(
      s, [&] { return s.node.ask<admin_reply>(request, s.chosen.patience + answer_takes); },
      [](const auto& reply) { return !reply || !lacks_leader(reply->code); });
}

exit_code refuse_without_leader(session& s) {
  const auto now = status_of(s);
  if (now && now->role == to_string(node_role::outsider) && !now->members.empty())
    return say(refused, absl::StrCat("node ", now->id.value,
                                     " is no member of its cluster; ask one that is: ",
                                     another_address(*now)));
  return say(refused,
             "the cluster has no leader right now; check that a quorum of its voters is up");
}

exit_code explain(session& s, const std::optional<admin_reply>& reply) {
  if (!reply)
    return say(
        unknown,
        "timeout: no answer in time; the command may or may not take effect: check with `members`");
  switch (reply->code) {
    case raft_errc::outcome_unknown:
      return say(
          unknown,
          with_advice(reply->why, "the command may or may not take effect: check with `members`"));
    case raft_errc::not_leader:
      return refuse_without_leader(s);
    case raft_errc::quorum_lost:
      return say(refused, no_quorum);
    case raft_errc::change_in_progress:
      return say(refused,
                 "another membership change is in progress; wait for it, or cancel it with "
                 "`abort-change`");
    case raft_errc::busy:
      return say(refused, with_advice(reply->why, "try again"));
    case raft_errc::not_ready:
      discount_last_step();  // every release has exited with 1 here, and kept the added learners
      return say(refused, why_not_ready(*reply));
    case raft_errc::precondition_failed:
      return say(refused,
                 "the effective membership is not the one that --if_membership names; check "
                 "`members`, and decide again");
    case raft_errc::invalid:
      return say(refused, reply->why.empty() ? unknown_request : reply->why);
    default:
      return say(refused, reply->why.empty() ? std::string(to_string(reply->code)) : reply->why);
  }
}

}  // namespace troupe::tools
