// The leader actor: one leadership of this node. The server spawns it when the node wins an
// election, and it ends with the leadership. Every replicator ends with it, so no state of an old
// leadership survives.
//
// The data path (leader.cc): proposals gather until the mailbox is empty and fewer than a few
// batches are under way. Then the leader seals them as one batch, and sends its bytes to the log
// store and to every replicator at the same time. When a write quorum has the batch on disk it is
// committed. It goes to the state machine with the routes of the clients that wait, and the state
// machine answers them.
//
// Each task with a state of its own is an object: see the data members. The leader connects them
// to the log and to other actors: what followers say about themselves in reports.cc, the time in
// time.cc, reads in reads.cc, orders and memberships in members.cc, its timer and its end in
// handover.cc, and the search for a better leader in relief.cc.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "actors/core/founding_choice.h"
#include "actors/core/lease_rules.h"
#include "actors/core/space_policy.h"
#include "actors/core/timekeeper.h"
#include "actors/protocol/context/clock_watch.h"
#include "actors/protocol/leader/address_check.h"
#include "actors/protocol/leader/commit_notice.h"
#include "actors/protocol/leader/evaluation_queue.h"
#include "actors/protocol/leader/followers.h"
#include "actors/protocol/leader/format_guard.h"
#include "actors/protocol/leader/leader_turn.h"
#include "actors/protocol/leader/leadership_transfer.h"
#include "actors/protocol/leader/machine_orders.h"
#include "actors/protocol/leader/membership_change.h"
#include "actors/protocol/leader/proposals.h"
#include "actors/protocol/leader/read_queue.h"
#include "actors/protocol/leader/relief.h"
#include "actors/protocol/leader/sleep_control.h"
#include "actors/protocol/leader/work_bound.h"
#include "actors/protocol/leader/write_times.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

class leader {
 public:
  static constexpr const char* actor_name = "leader";
  static constexpr bool is_quick = true;
  static constexpr raft_errc after_exit = raft_errc::not_leader;
  using handle = leader_actor;
  struct options {
    context_ptr node;
    server_actor server;
    state_machine_actor machine;
    vote elected;
    std::map<node_id, uint64_t> voted;  // the voters that granted, with their data directories
    uint64_t incarnation = 0;           // of this node's data directory
    log_id started;                     // where this node's log ended at its start
    uint64_t cluster = 0;
    duration election{0};  // as in leadership::options
    uint64_t stream = 0;   // grows with each leadership of this process
    core::membership members;
    bool moved = false;  // some are at other addresses than the log says
    log_id membership_at;
    log_tail tail;
    core::log_clock clock;
    std::optional<std::chrono::seconds> time_offset;  // as this node has heard it last
    core::log_view log;
    std::map<node_id, peer_actor> peers;
    machine_state state;
    machine_news news;
    // Founding ids: the one in the log, the committed one, and one for a cluster that needs one.
    struct {
      core::founding_id in_log, committed, unused;
    } founding;
  };

  leader(handle::pointer self, options o);
  // Answers everybody who waits. Reads, and writes that were never appended, are refused; other
  // writes get `outcome_unknown`.
  ~leader();
  handle::behavior_type behavior();

  // -- for the simulation's invariants ----------------------------------------------------------

  const core::leadership& protocol() const { return protocol_; }
  std::map<node_id, replicator_actor> replicators() const { return followers_.actors(); }

 private:
  // -- writes (leader.cc) --
  caf::result<outcome> on_propose(const propose& m);
  raft_errc refuse_now(size_t bytes);
  void evaluate_held();
  void end_evaluation();
  void gather(const propose& m, route to);
  void gather_unfiltered(const propose& m, route to);
  bool take_turn() { return turn_.take(gathering_.size()); }
  void on_turn_granted();
  void release_unused_turn();
  bool may_seal() { return protocol_.may_append() && time_.is_right() && take_turn(); }
  void want_seal();
  void on_seal();
  void seal(batch_kind kind);
  void write(const batch_ptr& b);
  void commit(std::optional<log_index> committed, instant now);
  void tell_commit() { followers_.tell(confirm{protocol_.round(), protocol_.committed()}); }
  void tell_proposers(const claimed_batch& b);
  void on_applied(const applied& m);

  // -- its own entries (leader.cc) --
  void write_first_entry();
  void write_entry(batch_kind kind, std::string_view entry);
  void switch_if_agreed() {
    if (why_no_time() == raft_errc::none) machines_.switch_if_agreed(now());
  }

  // -- followers (leader.cc) --
  void on_acked(const acked& m);
  void resume_waiting(const acked& m, instant at);
  void on_forgot(const forgot& m);
  purge_log on_snapshot_kept(const snapshot_kept& m) const;
  void announce() {
    followers_.announce({time_.known_offset(), space_.is_short(), committed_founding_});
  }
  void publish();
  void publish_commit(log_index committed);
  void end(raft_errc why);

  // -- what followers say about themselves (reports.cc) --
  void on_report(const acked& m, instant at);
  void on_machine_report(node_id from, const acked::follower_report& report, instant at);
  void on_directory_report(const acked& m, const acked::follower_report& report);

  // -- the time (time.cc) --
  core::clock_reading read_clock(instant at) const { return node().clock.read(at); }
  void await_members();
  void learn_time(node_id from, bool is_older, instant at);
  void compare_clocks();
  raft_errc why_no_time() const;
  void tell_time();
  void tell_time_if_due();
  void watch_due();
  void on_time_tick(const tick& t);

  // -- reads (reads.cc) --
  caf::result<outcome> on_read(const read& m);
  void await_round(query q);
  void start_round();
  void confirm_reads();
  void release_reads();

  // -- orders and memberships (members.cc) --
  caf::result<admin_reply> on_admin(const admin_request& m);
  void start_change() {
    wake_replicators();
    step_change();
    watch();
  }
  void step_change();
  void write_membership(const core::membership& wanted);
  void append_membership(core::membership next);
  void follow(const std::map<node_id, peer_actor>& peers);
  void tend_members();
  void register_incarnations();
  void register_starts();
  bool lacks_founding() const { return !protocol_.members().founding(); }
  core::founding_id choose_founding();
  void announce_founding();

  // -- the timer and the end (handover.cc) --
  void start_transfer() {
    wake_replicators();
    step_transfer();
    watch();
  }
  void step_transfer();
  void abort_transfer_for(const admin_answer& answer);
  void abandon_transfer(raft_errc code, std::string why);
  void on_outvoted(const outvoted& m);
  void leave();
  void on_tick(const tick& t);
  void note_pulses();
  void watch();
  bool is_idle() const;
  void on_wake_up(const wake_up& m);
  void wake_replicators() {
    if (node().policy->is_hosted) followers_.tell(wake_up{});
  }
  void note_work() {
    sleep_.on_work();
    if (!sleep_.is_awake()) sleep_.wake(now());
  }

  // -- while it cannot serve (relief.cc) --
  bool can_serve() const { return !space_.is_full() && !state_.missing; }
  void on_disk_news(const disk_news& m);
  void note_space();
  raft_errc why_no_space() const;
  void on_machine_state(const machine_state& m);
  log_index purged_without_state() const;
  bool watch_machine();
  void make_way();

  const node_context& node() const { return *options_.node; }
  const core::timing& timing() const { return node().config.timing; }
  const leader_limits& limits() const { return node().config.limits; }
  tracer* tracing() const { return node().board->tracing(); }
  node_id own_id() const { return node().id; }
  instant now() const { return self_->clock().now(); }

  handle::pointer self_;
  options options_;
  core::leadership protocol_;
  core::log_view log_;
  core::registrar directories_;
  core::founding_choice founding_{own_id(), options_.founding.in_log, options_.founding.unused};
  core::founding_id committed_founding_ = options_.founding.committed;
  core::space_policy space_;
  core::timekeeper time_;
  clock_watch clock_watch_;
  alarm due_alarm_, members_alarm_;
  core::lease_rules lease_;
  followers followers_;
  commit_notice notice_{node()};

  leader_turn turn_{self_, *node().policy};
  proposals gathering_;
  bool seal_wanted_ = false;  // seal_now is under way
  std::deque<claimed_batch> uncommitted_;
  work_bound work_;
  write_times times_;
  evaluation_queue evaluations_;
  format_guard formats_;
  read_queue reads_{protocol_};

  membership_change change_{node(), protocol_, directories_,
                            [this](node_id id) { return formats_.objection_to(id); }};
  leadership_transfer transfer_{node(), protocol_, directories_};
  machine_orders machines_;
  address_check address_{self_, node()};
  sleep_control sleep_;
  relief relief_;
  machine_state state_;
  log_index purged_ = log_.purged().index;  // `log_` begins where the log began at the election
  alarm watch_;
  instant published_;
  // At the end, the answer to writes that were never appended and to reads that were not answered.
  raft_errc why_refused_ = raft_errc::not_leader;
};

}  // namespace troupe
