// The server actor: the voter of its node, from start to end. It owns the acceptor, spawns the
// leader when this node wins an election and ends it, and forwards clients to the node that leads.
//
// The server handles one event at a time, and waits when a vote must be durable first, so every
// decision is based on what is saved. It writes the log while the node follows, and the leader
// actor while the node leads. The log store refuses whichever of the two is out of date.
//
// Votes and elections are in elections.cc, requests of a leader in following.cc and snapshots.cc,
// clients and operators in requests.cc. Each task with a state of its own is an object: see the
// data members.
#pragma once

#include <functional>

#include "actors/core/log_clock.h"
#include "actors/core/space_policy.h"
#include "actors/protocol/context/clock_watch.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/server/candidate.h"
#include "actors/protocol/server/digest_checker.h"
#include "actors/protocol/server/directory_guard.h"
#include "actors/protocol/server/donor_choice.h"
#include "actors/protocol/server/eraser.h"
#include "actors/protocol/server/follower_sleep.h"
#include "actors/protocol/server/founder.h"
#include "actors/protocol/server/jitter.h"
#include "actors/protocol/server/log_compactor.h"
#include "actors/protocol/server/log_donor.h"
#include "actors/protocol/server/log_repairer.h"
#include "actors/protocol/server/machine_feed.h"
#include "actors/protocol/server/own_leader.h"
#include "actors/protocol/server/release_guard.h"
#include "actors/protocol/server/request_router.h"
#include "actors/protocol/server/result_comparer.h"
#include "actors/protocol/server/server_part.h"
#include "actors/protocol/server/state_repairer.h"
#include "actors/protocol/server/suspect_reporter.h"
#include "actors/protocol/server/whereabouts.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class server {
 public:
  static constexpr const char* actor_name = "server";
  static constexpr bool is_quick = true;
  static constexpr raft_errc after_exit = raft_errc::shutting_down;
  using handle = server_actor;
  struct options {
    context_ptr node;
    state_machine_actor machine;
    resolver resolve;
    uint64_t seed = 0;         // of the random part of timeouts and of candidacy numbers
    core::membership genesis;  // the first membership, for a node that has none; may be empty
    log_index committed = {};  // as the log has saved it
  };

  server(handle::pointer self, options o);
  // Ends the leader, if there is one.
  ~server();
  handle::behavior_type behavior();

  // -- for the simulation's invariants ----------------------------------------------------------

  // Null until the state of the log is known.
  const core::acceptor* protocol() const { return started_ ? &voter_ : nullptr; }
  const leader_actor& current_leader() const { return leader_.actor(); }
  const core::membership& members() const { return roster_.members(); }
  const log_store_actor& store() const { return node().store; }
  const state_machine_actor& machine() const { return options_.machine; }

 private:
  using vote_promise = caf::typed_response_promise<core::vote_reply>;
  using append_promise = caf::typed_response_promise<core::append_reply>;
  using snapshot_promise = caf::typed_response_promise<core::snapshot_reply>;
  using then = std::function<void()>;

  // -- the log (server.cc) --
  void save_own_lease(duration earlier);
  void start(const log_state& s);
  void watch_state();
  void know_others();
  void refresh(const log_state& s);
  // Handles nothing else until the log store has answered. An error ends the node.
  template <class Request, class Handler>
  void await_store(Request m, Handler next) {
    self_->request(node().store, caf::infinite, std::move(m))
        .await(std::move(next), [this](const caf::error& e) { self_->quit(e); });
  }
  void refresh_then(then next);
  void settle();
  void note_membership(const core::accepted_append& written);
  void adopt_membership();
  void learn_founding();
  core::founding_id founding_in_log() const;
  void on_founding(core::founding_id committed);
  peer_table::finder finder();
  core::membership located_members() const { return whereabouts_.relocated(roster_.members()); }
  caf::result<peer_handles> on_adopt(const adopt& m);
  void prefer();
  template <class Request, class Reply>
  auto for_own_group(caf::result<Reply> (server::*handler)(Request&));
  void on_tick(const tick& t);

  // -- news from and to the other actors (server.cc) --
  void on_disk_news(const core::disk_space& space);
  void on_machine_news(const machine_news& m);
  void tell_machine(const server_news& news);

  // -- votes and elections (elections.cc) --
  caf::result<core::vote_reply> on_vote_request(const core::vote_request& m);
  void judge_vote(const core::vote_request& m, vote_promise promise);
  void save_vote_then(const vote& wanted, then next);
  caf::result<core::transfer_reply> on_transfer_request(const core::transfer_request& m);
  bool may_campaign() const;
  bool campaigns_by_itself() const;
  void campaign(const vote& handed_by = {});
  void campaign_in_time();
  void lead();
  void depose(node_id successor);
  void on_down(const caf::down_msg& m);
  void on_outvoted(const outvoted& m);
  void on_led(const led& m);
  void arm();

  // -- what a leader sends (following.cc) --
  caf::result<core::append_reply> on_append_request(const core::append_request& m);
  void judge_append(const core::append_request& m, append_promise promise);
  void judge_donation(const core::append_request& m, append_promise promise);
  void show_news(const core::append_request& m, bool is_accepted);
  void accept_append(const core::append_request& m, core::accepted_append accepted,
                     append_promise promise, instant at);
  void refuse_append(const core::append_request& m, core::append_refusal refusal,
                     append_promise promise);
  void write(const core::append_request& m, core::accepted_append decision, append_promise promise);
  void follow_then(const vote& wanted, then next);
  void watch_clock(const core::append_request& m);
  void hand_committed_over();

  // -- snapshots (snapshots.cc) --
  caf::result<core::snapshot_reply> on_snapshot_request(const core::snapshot_request& m);
  void judge_snapshot(const core::snapshot_request& m, snapshot_promise promise);
  void stage_piece(const core::snapshot_request& m, core::snapshot_reply reply,
                   snapshot_promise promise);
  void install(const storage::snapshot_meta& meta, core::snapshot_reply reply,
               snapshot_promise promise);
  caf::result<staged> on_stage(const stage& m);
  void stage_for_program(stage m, caf::typed_response_promise<staged> promise);
  void install_fetched(const storage::snapshot_meta& meta, std::function<void(bool)> next);
  void begin_behind(const storage::snapshot_meta& meta, std::function<void(bool)> next);
  void on_machine_state(const machine_state& m);

  // -- clients and operators (requests.cc) --
  template <class Request>
  caf::result<outcome> forward(Request& m);
  caf::result<outcome> on_read(read& m);
  caf::result<backup_reply> on_backup_request(const backup_request& m);
  caf::result<backup_reply> read_log_for_backup(log_index from);
  caf::result<log_hash> on_hash_log(const hash_log& m);
  caf::result<fetch_reply> on_fetch_request(const fetch_request& m);
  caf::result<done> on_initialize(const initialize& m);
  void wake() {
    if (sleep_) sleep_->wake();
  }
  void wake_group(const wake_up& m = {});
  done on_configure(const configure& m);
  caf::result<status> on_status_request(const status_request& m);
  caf::result<admin_reply> on_admin(const admin_request& m);
  caf::result<admin_reply> on_elect(const admin_request& m, node_id who);
  node_role role() const;
  void publish();

  server_part part() const { return {self_, node(), voter_, roster_, peers_}; }
  node_id known_leader() const { return leader_ ? node().id : voter_.leader(now()); }
  const node_context& node() const { return *options_.node; }
  instant now() const { return self_->clock().now(); }

  handle::pointer self_;
  options options_;
  jitter chance_;
  core::acceptor voter_;
  bool started_ = false;           // the log's state is known
  bool commit_confirmed_ = false;  // a leader has committed as much as this node had at its start
  log_tail tail_;                  // the end of the log, as the log store reported last
  core::log_clock clock_;
  clock_watch clock_watch_;
  leader_news news_;  // as heard last
  core::space_policy space_;
  machine_news machine_news_{{}, now()};
  server_news told_machine_;

  core::roster roster_;
  peer_table peers_;
  log_id members_at_;                                 // the membership that peers_ belongs to
  bool takes_part_ = true;                            // in that membership, or there is none
  leader_id shown_leader_;                            // on the board
  std::optional<core::refusal_reason> last_refusal_;  // of a leader's request; reported once

  own_leader leader_{*node().board};
  machine_feed feed_;
  alarm election_;
  candidate candidate_;
  founder founder_;
  log_repairer log_repairer_;
  state_repairer state_repairer_;
  digest_checker checker_;
  result_comparer results_;
  suspect_reporter suspects_;
  directory_guard guard_;
  release_guard releases_{part()};
  whereabouts whereabouts_;
  std::optional<follower_sleep> sleep_;  // only on a host
  request_router router_;
  log_compactor compactor_;
  eraser eraser_;
  log_donor donor_{part()};
  donor_choice donors_;
};

}  // namespace troupe
