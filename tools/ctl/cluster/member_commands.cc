// Commands that change the membership.
#include <algorithm>
#include <chrono>
#include <thread>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "actors/core/quorum_text.h"
#include "storage/try.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/common/member_words.h"

namespace troupe::tools {
namespace {

using kind = core::member_change::kind;

// Index 0 means that the membership was right already, so nothing was written.
exit_code report_reply(session& s, const std::optional<admin_reply>& reply) {
  if (!reply || reply->code != raft_errc::none) return explain(s, reply);
  const auto at = reply->at.index;
  return print_result(s.chosen, {{"index", at.value}},
                      at ? absl::StrCat("done, at log index ", at.value, "\n") : "nothing to do\n");
}

exit_code change(session& s, const core::member_change& what) {
  change_members all{{what}, s.chosen.retain, {}};
  all.only_if.membership = s.chosen.if_membership;
  return report_reply(s, ask_cluster(s, std::move(all)));
}

// The commands whose arguments are nodes and nothing else.
template <kind what>
absl::StatusOr<action> parse_nodes_to(words args) {
  TROUPE_TRY_LET(const auto nodes, parse_nodes(args));
  return [nodes](session& s) { return change(s, {what, nodes, {}}); };
}

// With --retain, removed voters stay as learners, so only voters can be removed. Without it, any
// node.
absl::StatusOr<action> parse_remove(words args) {
  TROUPE_TRY_LET(const auto nodes, parse_nodes(args));
  return [nodes](session& s) {
    return change(s, {s.chosen.retain ? kind::remove_voters : kind::remove_nodes, nodes, {}});
  };
}

// The address of a member, as far as the connected node knows.
std::optional<std::string> known_address(session& s, node_id id) {
  const auto now = status_of(s);
  if (!now || !now->members.contains(id)) return std::nullopt;
  return now->members.nodes().at(id).address;
}

std::string progress_text(const status::peer* p, node_id id, log_index goal) {
  if (p == nullptr) return absl::StrCat("node ", id.value, ": not in the status of the leader yet");
  if (p->state == "unreachable") return absl::StrCat("node ", id.value, " is unreachable");
  return absl::StrCat("node ", id.value, ": has ", p->matched.value, " of ", goal.value, ", ",
                      p->state);
}

// Waits until node `id` has all that the leader's log held at the start, and prints its progress to
// stderr. Exit code 3 when the patience is over: the node is a member then, but not caught up.
exit_code await_caught_up(session& s, node_id id) {
  const auto until = std::chrono::steady_clock::now() + s.chosen.patience;
  log_index goal;
  std::string said;
  while (std::chrono::steady_clock::now() < until) {
    if (const auto leader = status_of_leader(s); leader && !leader->replication.empty()) {
      if (!goal) goal = leader->last;
      const auto at = std::ranges::find(leader->replication, id, &status::peer::id);
      const auto* p = at == leader->replication.end() ? nullptr : &*at;
      if (p != nullptr && p->matched >= goal) return done;
      if (const auto now = progress_text(p, id, goal); now != said) print_note((said = now) + "\n");
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  return say(unknown, absl::StrCat("node ", id.value,
                                   " is a learner now, but not caught up yet; check that it runs "
                                   "at its address, and follow its progress with `members`"));
}

exit_code add_learner(session& s, node_id id, const std::string& address) {
  if (const auto known = known_address(s, id); known && *known != address)
    return say(refused, absl::StrCat("node ", id.value, " is a member at ", *known,
                                     " already; `set-address` moves it"));
  const auto code = change(s, {kind::add_nodes, {{id, {address}}}, {}});
  return code == done && s.chosen.wait ? await_caught_up(s, id) : code;
}

// The cluster would add an unknown node as a learner. Most likely the id is mistyped, so this
// refuses.
exit_code set_address(session& s, node_id id, const std::string& address) {
  if (!known_address(s, id))
    return say(refused, absl::StrCat("node ", id.value, " is not a member; `add-learner` adds it"));
  return change(s, {kind::set_nodes, {{id, {address}}}, {}});
}

template <exit_code (*run)(session&, node_id, const std::string&)>
absl::StatusOr<action> parse_one_at(words args) {
  TROUPE_TRY_LET(const auto id, parse_id(args[0]));
  TROUPE_TRY_LET(const auto address, parse_address(args[1]));
  return [id, address](session& s) { return run(s, id, address); };
}

// Checks the quorum here, so that one that can never work does not reach the cluster.
absl::StatusOr<action> parse_set_quorum(words args) {
  TROUPE_TRY_LET(const auto quorum, core::parse_quorum(args[0]));
  TROUPE_TRY_LET(const auto joining, parse_nodes(args.subspan(1)));
  if (const auto sound = quorum.check(core::vote_mode::advanced); !sound.ok())
    return absl::FailedPreconditionError(sound.message());
  return [quorum, joining](session& s) { return change(s, {kind::set_quorum, joining, quorum}); };
}

absl::StatusOr<action> parse_set_priority(words args) {
  TROUPE_TRY_LET(const auto id, parse_id(args[0]));
  uint32_t priority = 0;
  if (!absl::SimpleAtoi(args[1], &priority))
    return absl::InvalidArgumentError(
        absl::StrCat("'", args[1], "' is not a priority, a number from 0"));
  return [id, priority](session& s) {
    return change(s, {kind::set_priorities, {{id, {{}, 0, priority}}}, {}});
  };
}

absl::StatusOr<action> parse_set_campaigns(words args) {
  TROUPE_TRY_LET(const auto id, parse_id(args[0]));
  if (args[1] != "on" && args[1] != "off")
    return absl::InvalidArgumentError("use: set-campaigns ID on|off");
  return [id, is_off = args[1] == "off"](session& s) {
    return change(s, {kind::set_never_campaigns, {{id, {.never_campaigns = is_off}}}, {}});
  };
}

absl::StatusOr<action> parse_set_data(words args) {
  TROUPE_TRY_LET(const auto id, parse_id(args[0]));
  return [id, data = args[1]](session& s) {
    return change(s, {kind::set_data, {{id, {.data = data}}}, {}});
  };
}

// A node that has not been told of the cluster grants no vote.
exit_code init_others(session& s, const core::membership& first) {
  for (const auto& [id, member] : first.nodes()) {
    auto other = s.node.connect_to(member.address, s.chosen.patience);
    if (!other.ok() || !other->ask<troupe::done>(initialize{first}, s.chosen.patience))
      return say(unknown, absl::StrCat("node ", id.value, " at ", member.address,
                                       " has not confirmed; run the same command there"));
  }
  return done;
}

exit_code init(session& s, const core::membership& first) {
  if (s.node.ask<troupe::done>(initialize{first}, s.chosen.patience)) {
    if (first.nodes().size() > 1)
      if (const auto code = init_others(s, first); code != done) return code;
    return print_result(s.chosen, nlohmann::json::object(), "done\n");
  }
  const auto now = status_of(s);
  if (now && !first.contains(now->id))
    return say(refused, absl::StrCat("this is node ", now->id.value, ", which is not listed"));
  if (now && (now->last || now->vote.leader))
    return say(refused, absl::StrCat("node ", now->id.value, " has a cluster already"));
  return say(unknown,
             "not every listed node has answered that it is empty; the cluster is created when "
             "they do. Check with `members`");
}

absl::StatusOr<action> parse_init(words args) {
  if (args.empty()) return [](session&) { return say(usage, "use at a node: init ID=HOST:PORT…"); };
  TROUPE_TRY_LET(const auto nodes, parse_nodes(args));
  std::map<node_id, std::string> addresses;
  for (const auto& [id, node] : nodes) {
    if (node.address.empty())
      return absl::InvalidArgumentError(absl::StrCat("node ", id.value, " has no address"));
    addresses[id] = node.address;
  }
  return [first = core::membership::of_majority(addresses)](session& s) { return init(s, first); };
}

exit_code on_abort_change(session& s) { return report_reply(s, ask_cluster(s, abort_change{})); }

}  // namespace

std::span<const command> member_commands() {
  static constexpr command all[] = {
      {"init [ID=HOST:PORT]…", parse_init,
       "creates a cluster of these empty nodes, or of hosts that wait"},
      {"add-learner ID HOST:PORT", parse_one_at<add_learner>, "adds a member that does not vote"},
      {"promote ID[=HOST:PORT]…", parse_nodes_to<kind::add_voters>,
       "makes learners voters once they have caught up"},
      {"remove ID…", parse_remove, "removes voters or learners"},
      {"set-voters ID[=HOST:PORT]…", parse_nodes_to<kind::replace_voters>,
       "makes these the voters, and removes other voters"},
      {"set-quorum SPEC [ID=HOST:PORT]…", parse_set_quorum,
       "sets the quorums, and removes other voters"},
      {"set-address ID HOST:PORT", parse_one_at<set_address>, "records that a member has moved"},
      {"set-priority ID N", parse_set_priority, "prefers nodes with a greater N as leader"},
      {"set-campaigns ID on|off", parse_set_campaigns, "with off, the node votes but never leads"},
      {"set-data ID TEXT", parse_set_data, "stores the program's own data on a member"},
      {"abort-change", just<on_abort_change>, "cancels the membership change in progress"},
  };
  return all;
}

}  // namespace troupe::tools
