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
// Reads are in reads.cc, writes that the machine replaces in evaluation.cc, changes of the
// membership in members.cc, this node's own address in address.cc, machine versions and digests in
// machine_orders.cc, sleep in sleep.cc, the end of a leadership in handover.cc, and the search for
// another leader while this one cannot serve in relief.cc.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "actors/board/node_context.h"
#include "actors/core/leadership.h"
#include "actors/core/log_clock.h"
#include "actors/core/log_view.h"
#include "actors/core/registrar.h"
#include "actors/leader/commit_notice.h"
#include "actors/leader/evaluation.h"
#include "actors/leader/followers.h"
#include "actors/leader/format_guard.h"
#include "actors/leader/machine_orders.h"
#include "actors/leader/proposals.h"
#include "actors/leader/read_queue.h"
#include "actors/leader/relief.h"
#include "actors/leader/timekeeper.h"
#include "actors/leader/work_bound.h"
#include "actors/leader/write_times.h"
#include "actors/messages/alarm.h"
#include "actors/messages/as_actor.h"
#include "caf/error.hpp"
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
    core::log_view log;
    std::map<node_id, peer_actor> peers;
    bool state_missing = false;  // see machine_state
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
  // A change of the membership on its way to its goal.
  struct change {
    core::membership goal;
    instant until;    // by then the new voters must be caught up
    route who_asked;  // empty when this leader finishes a change that an earlier one began
    log_id written;
    span_ptr span = {};
  };
  // A transfer of the leadership to another node.
  struct handover {
    node_id to;
    instant until;
    bool leaving = false;  // this node cannot lead any longer
    route who_asked;
    bool closed = false;  // writes are refused, so that `to` can get the whole log
    bool asked = false;
  };
  struct lease_state {
    instant began;         // the leadership
    bool applied = false;  // the machine has everything of earlier leaders
    bool is_void = false;  // another leader may have been elected within the lease
    instant published = {};
  };
  // How other nodes fared that passed a message on to this leader.
  struct way_here {
    instant next;  // then they are asked again
    bool found = false;
    bool missed = false;
  };

  static constexpr size_t max_command_bytes = batch::max_size - (1 << 16);

  // -- writes (leader.cc) --
  caf::result<outcome> on_propose(const propose& m);
  void gather(const propose& m, route to);
  void gather_unfiltered(const propose& m, route to);
  void on_formats_changed();
  void write_first_entry();
  bool may_seal() const { return protocol_.may_append() && time_.is_right(); }
  void want_seal();
  void on_seal();
  void seal(batch_kind kind);
  // A member of an older version could not read it. Once the log has a batch with a time, such a
  // member cannot follow any more.
  bool has_time() const { return time_.runs() || !protocol_.older_member() || has_early_time(); }
  // No version that old has a machine with a format, so the clocks of a quorum are enough.
  bool has_early_time() const { return options_.node->format && time_.is_agreed(); }
  log_time time_of_batch(instant now);
  log_time agreed_time(instant now);
  void compare_clocks();
  bool heard_since_resume() const;
  raft_errc why_no_time() const;
  bool heard_from_all() const;
  void tell_time();
  void on_applied(const applied& m);
  void write(const batch_ptr& b);
  void commit(std::optional<log_index> committed, instant now);
  void tell_commit() { followers_.tell(confirm{protocol_.round(), protocol_.committed()}); }
  void tell_proposers(const claimed_batch& b);
  raft_errc refuse_now(size_t bytes) const;
  outcome refusal(request_id id, raft_errc code) const { return {id, code, {}, {}, {}}; }
  void on_acked(const acked& m);
  void on_forgot(const forgot& m);
  std::optional<leader_lease> shown_lease() const;
  void publish();
  void end(raft_errc why);

  // -- writes that the machine replaces (evaluation.cc) --
  void evaluate_held();
  void log_replacements(frames_view replacements);
  void end_evaluation();
  void release_held();
  void refuse_held(raft_errc why, size_t most = SIZE_MAX);

  // -- reads (reads.cc) --
  caf::result<outcome> on_read(const read& m);
  void await_round(query q);
  void want_round();
  void start_round();
  void confirm_reads();
  void release_reads();

  // -- membership (members.cc) --
  caf::result<admin_reply> on_admin(const admin_request& m);
  caf::result<admin_reply> on_change(const admin_request& m, const change_members& c);
  caf::result<admin_reply> on_abort_change();
  route who_asks();
  raft_errc refuse_change(const change_members& c, std::string& why) const;
  void begin_change(change c);
  void step_change();
  void finish_change(raft_errc code, std::string why);
  void write_membership(const core::membership& wanted);
  followers::backlog backlog() const;
  bool can_vote(node_id id) const;
  void tend_members();
  void register_incarnations();
  void note_start(node_id id, const log_id& last);
  void register_starts();
  core::membership known_members() const { return directories_.known(protocol_.members()); }
  std::string laggards() const;
  node_id replaced_in(const change_members& c) const;
  admin_reply refusal_of_replaced(node_id id) const;
  bool way_back_helps();
  void give_up_change_in_time();

  // -- machine versions and digests (machine_orders.cc) --
  caf::result<admin_reply> on_machine_order(const admin_command& command);
  void answer_machine_orders();
  void write_entry(batch_kind kind, std::string_view entry);
  void write_switch(machine_version to);
  void switch_if_agreed();
  void write_check();
  void check_if_due();

  // -- its address (address.cc) --
  bool may_have_moved() const;
  void check_address();
  void ask_for_way(node_id id);
  void tell_address();

  // -- the end (handover.cc) --
  caf::result<admin_reply> on_transfer(const admin_request& m, node_id to);
  caf::result<admin_reply> on_abort_transfer();
  void begin_handover(handover h);
  void step_handover();
  void ask_successor();
  void on_succeeded(node_id successor);
  void on_outvoted(const outvoted& m);
  void abandon_handover(raft_errc code, std::string why);
  void leave();
  void on_tick(const tick& t);
  void watch();

  // -- sleep, on a host of groups (sleep.cc) --
  void note_work() {
    sleep_.on_work();
    if (sleep_.state() != core::activity::awake) wake();
  }
  void wake();
  void on_wake_up(const wake_up& m);
  bool is_idle() const;
  void doze_if_idle();
  void sleep_if_agreed();
  void tell_host(bool ended = false);

  // -- while it cannot serve (relief.cc) --
  bool can_serve() const { return !full_ && !state_missing_; }
  void note_disk(bool full);
  void note_space();
  bool has_space_for(const propose& m);
  void make_room();
  void refuse_gathered(raft_errc why);
  void on_machine_state(const machine_state& m);
  bool watch_machine();
  void make_way();

  const core::timing& timing() const { return options_.node->config.timing; }
  const leader_limits& limits() const { return options_.node->config.limits; }
  tracer* tracing() const { return options_.node->board->tracing(); }
  node_id own_id() const { return options_.node->id; }
  instant now() const { return self_->clock().now(); }

  handle::pointer self_;
  options options_;
  core::leadership protocol_;
  core::log_view log_;
  timekeeper time_;
  followers followers_;
  commit_notice notice_{*options_.node};

  evaluation_queue evaluations_;
  proposals gathering_;
  bool seal_wanted_ = false;  // seal_now is under way
  std::deque<claimed_batch> uncommitted_;
  work_bound work_;
  write_times times_;
  read_queue reads_;
  bool round_wanted_ = false;
  lease_state lease_{now()};

  std::optional<change> change_;
  std::set<node_id> replaced_;  // members that came back with another data directory
  core::registrar directories_;

  way_here way_;
  machine_orders machines_;
  format_guard formats_{self_, *options_.node, [this] { on_formats_changed(); }};

  std::optional<handover> handover_;
  bool full_ = false;   // the disk is full, as the log store reported last
  bool state_missing_;  // see machine_state
  relief relief_;
  core::leader_sleep sleep_{timing().lease(), now()};
  alarm watch_;
  // At the end, the answer to writes that were never appended and to reads that were not answered.
  raft_errc why_refused_ = raft_errc::not_leader;
};

}  // namespace troupe
