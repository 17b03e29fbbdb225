// How ctl asks a cluster for its status and for changes.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <thread>

#include "tools/ctl/common/command.h"

namespace troupe::tools {

// The status of the node that ctl is connected to; nothing when it does not answer in time.
std::optional<status> status_of(session& s);
// The status of a member, asked at its address; nothing when it cannot be reached.
std::optional<status> status_of_member(session& s, node_id who);
// The leader's status, which says how far each node is; the connected node's own where the leader
// cannot be reached.
std::optional<status> status_of_leader(session& s);

// Waits until the node knows a leader, or until `who` leads, and returns the leader. 0 when the
// patience is over.
node_id await_leader(session& s, node_id who = {});

// An index that covers all acknowledged writes, from a leader that a quorum has just confirmed.
// Nothing when there is none within the timeout.
std::optional<log_index> confirmed_index(session& s);

// Sends the command by way of the connected node to the node that carries it out. Nothing when no
// answer came: the outcome is unknown.
std::optional<admin_reply> ask_cluster(session& s, admin_command command);

// Asks again until the answer is good or the patience is over, and returns the last answer.
template <class Ask, class Good>
auto ask_until(const session& s, Ask ask, Good good) {
  const auto until = std::chrono::steady_clock::now() + s.chosen.patience;
  for (;;) {
    auto answer = ask();
    if (good(answer) || std::chrono::steady_clock::now() >= until) return answer;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

// Nothing has happened then, and an election may be under way.
inline bool lacks_leader(raft_errc code) {
  return code == raft_errc::not_leader || code == raft_errc::quorum_lost;
}

// `request` is a `propose` or a `read`. It is repeated while there is no leader, or a busy one has
// done nothing, as during a transfer of the leadership.
std::optional<outcome> ask_for_outcome(session& s, const auto& request) {
  return ask_until(
      s, [&] { return s.node.ask<outcome>(request, s.chosen.patience); },
      [](const auto& o) { return !o || !(lacks_leader(o->code) || o->code == raft_errc::busy); });
}

inline constexpr const char* no_status =
    "the node did not send its status in time; check that it runs";

inline constexpr const char* no_quorum =
    "the leader does not reach a quorum of the voters; nothing happened. Check that a quorum is up";

inline constexpr const char* unknown_request =
    "the node's version does not know this command; nothing happened. Upgrade the nodes first";

// Prints that there is no leader, or that the connected node is not a member and which one is.
exit_code refuse_without_leader(session& s);

// Prints one line that says what was not done and what to do next, and returns its exit code.
// `reply` is nothing or an error.
exit_code explain(session& s, const std::optional<admin_reply>& reply);

}  // namespace troupe::tools
