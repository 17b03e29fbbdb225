// This node as a candidate. It asks the other voters for their votes. Before its time comes, it
// asks them whether any of them hears from a leader (core/roll_call.h).
//
// Part of the server actor.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>

#include "actors/core/acceptor.h"
#include "actors/core/candidacy.h"
#include "actors/core/roll_call.h"
#include "actors/core/roster.h"
#include "actors/core/vote_times.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/server/jitter.h"
#include "actors/protocol/server/peer_table.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class candidate {
 public:
  using self_ptr = server_actor::pointer;
  struct events {
    std::function<void(const vote&)> won;     // save this vote, then lead
    std::function<void()> changed;            // what the node shows or waits for
    std::function<void(log_time)> told_time;  // by a voter
  };

  // All references are to parts of the same server.
  candidate(self_ptr self, const node_context& node, core::acceptor& voter,
            const core::roster& members, peer_table& peers, jitter& chance, events on);

  bool campaigns() const { return candidacy_.has_value(); }
  // `handed_by`: the leader that transfers its leadership to this node; else empty.
  void campaign(const vote& handed_by);
  void cancel() { candidacy_.reset(), span_.reset(); }
  // The leader's lease binds this node's own vote too. Only a candidacy that the leader itself
  // asked for goes on: a heartbeat that crosses that request changes nothing. Every candidacy ends
  // when the log changes.
  void on_leader_alive(bool log_changes) {
    removed_by_ = {};
    peers_.rest();
    if (log_changes || !for_transfer_) cancel();
  }
  // A voter answered that this node is no member any more. That is for people only.
  bool removed() const { return static_cast<bool>(removed_by_); }

  // The step that this node may take at its election deadline, and when to look next.
  core::roll_call::action look();
  instant next_look();
  // Asks all voters whether they hear from a leader. The question binds nobody.
  void call_roll();

  // The vote that the candidacy asks for. This node grants no lower one.
  std::optional<vote> floor() const;
  // `voter` has no log and no vote, so its earlier grant does not count any more.
  void let_go(node_id voter) {
    if (candidacy_) candidacy_->let_go(voter);
  }
  // Some voter promised this vote, so the next candidacy must exceed it.
  void exceed(const vote& promised);
  // `voter`, which may be this node, took so long to make something durable.
  void note_save(node_id voter, duration took) { times_.note(voter, took, now()); }
  // The same for the newest append of this follower, if that is news.
  void note_writes(const log_progress& log) {
    const auto writes = log.writes.load(std::memory_order_acquire);
    if (std::exchange(writes_seen_, writes) != writes) note_save(node_.id, log.write_time);
  }
  // The voters that granted the winning candidacy, with their data directories.
  std::map<node_id, uint64_t> take_voters() { return std::exchange(voters_, {}); }
  // How long the slowest of them takes to save a vote.
  duration slowest_voter() const;

 private:
  instant due();
  void ask_anew();
  void ask(core::vote_request request);
  void ask_at(const peer_actor& peer, const core::vote_request& request,
              const std::function<void()>& not_there);
  void on_reply(const core::vote_reply& reply);
  void conclude(core::candidacy::result result);
  instant now() const { return self_->clock().now(); }

  self_ptr self_;
  const node_context& node_;
  core::acceptor& voter_;
  const core::roster& members_;
  peer_table& peers_;
  jitter& chance_;
  events on_;
  core::roll_call roll_;
  std::map<node_id, instant> called_;  // voters that owe an answer to a roll call
  core::vote_times times_;
  uint64_t writes_seen_ = 0;
  std::optional<core::candidacy> candidacy_;
  uint64_t number_;            // of the newest candidacy
  bool for_transfer_ = false;  // for a leader's transfer
  vote asked_for_;             // in the newest candidacy
  bool repeats_ = false;       // it asks for the same vote as the one before
  std::set<node_id> silent_;   // the voters that have not answered it
  vote seen_;                  // the greatest vote that a refusal reported
  std::map<node_id, uint64_t> voters_;
  node_id removed_by_;
  span_ptr span_;
};

}  // namespace troupe
