// Commands that change the leader.
#include <chrono>

#include "absl/strings/str_cat.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {
namespace {

// Prints the result, or why the cluster refused.
exit_code report_leader(session& s, const std::optional<admin_reply>& reply, node_id who,
                        absl::string_view text) {
  if (!reply || reply->code != raft_errc::none) return explain(s, reply);
  return print_result(s.chosen, {{"leader_id", who.value}},
                      absl::StrCat("node ", who.value, text, "\n"));
}

// With id 0 the leader chooses the best voter.
exit_code transfer_to(session& s, node_id to) {
  const auto reply = ask_cluster(s, transfer{to});
  const auto next = reply ? reply->leader : to;
  // The old leader has given up the leadership. The connected node hears a moment later that the
  // new one is elected.
  if (reply && reply->code == raft_errc::none && !await_leader(s, next))
    return say(unknown,
               absl::StrCat(
                   "node ", next.value,
                   " was asked to lead, but is not known as the leader yet; check with `leader`"));
  return report_leader(s, reply, next, " leads");
}

absl::StatusOr<action> parse_transfer(words args) {
  if (args.empty()) return [](session& s) { return transfer_to(s, {}); };
  return with_id<transfer_to>(args);
}

exit_code on_abort_transfer(session& s) {
  const auto reply = ask_cluster(s, abort_transfer{});
  return report_leader(s, reply, reply ? reply->leader : node_id{}, " remains the leader");
}

// A list of the voters that do not answer.
std::string silent_voters(session& s) {
  const auto known = status_of(s);
  std::string text;
  if (!known) return text;
  for (const auto id : known->members.voters()) {
    if (id == known->id) continue;
    const auto& address = known->members.nodes().at(id).address;
    if (!s.node.connect_to(address, std::chrono::seconds(1)).ok())
      absl::StrAppend(&text, text.empty() ? "" : ", ", id.value);
  }
  return text;
}

// Any new leader is a success, even another node than `who`: the operator wanted a leader.
exit_code elect_now(session& s, node_id who) {
  const auto reply = ask_cluster(s, elect{who});
  if (!reply || reply->code != raft_errc::none) return explain(s, reply);
  if (const auto leader = await_leader(s)) return report_leader(s, reply, leader, " leads");
  const auto silent = silent_voters(s);
  return say(unknown,
             absl::StrCat("node ", who.value, " started an election, but there is no leader yet",
                          silent.empty() ? "" : "; voters that do not answer: ", silent));
}

}  // namespace

std::span<const command> leader_commands() {
  static constexpr command all[] = {
      {"transfer [ID]", parse_transfer, "makes this voter lead, or the best-suited one"},
      {"abort-transfer", just<on_abort_transfer>, "cancels a transfer of the leadership"},
      {"elect ID", with_id<elect_now>, "has this node start an election if none leads"},
  };
  return all;
}

}  // namespace troupe::tools
