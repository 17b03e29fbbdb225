// The leader actor: one leadership of this node. The server spawns it when the node wins an
// election, and it ends with the leadership. Every replicator ends with it, so no state of an old
// leadership survives.
//
// The leader itself does three things (leader.cc):
//
// 1. It gathers proposals until the mailbox is empty and fewer than a few batches are under way.
// 2. It replicates them: it seals them as one batch, and sends its bytes to the log store and to
//    every replicator at the same time.
// 3. It commits the batch when a write quorum has it on disk. The batch then goes to the state
//    machine with the routes of the clients that wait, and the state machine answers them.
//
// Reads join that path (reads.cc). Every other task is a part with its own state: see the data
// members. duties.cc passes reports, orders, news and time on to them.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "actors/core/lease_rules.h"
#include "actors/core/space_policy.h"
#include "actors/protocol/leader/commit_notice.h"
#include "actors/protocol/leader/evaluator.h"
#include "actors/protocol/leader/followers.h"
#include "actors/protocol/leader/format_guard.h"
#include "actors/protocol/leader/founder_wait.h"
#include "actors/protocol/leader/handover.h"
#include "actors/protocol/leader/leader_admission.h"
#include "actors/protocol/leader/leader_clock.h"
#include "actors/protocol/leader/leader_options.h"
#include "actors/protocol/leader/leader_pulses.h"
#include "actors/protocol/leader/machine_orders.h"
#include "actors/protocol/leader/member_keeper.h"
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
  using options = leader_options;

  leader(handle::pointer self, options o);
  // Answers everybody who waits. Reads, and writes that were never appended, are refused; other
  // writes get `outcome_unknown`.
  ~leader();
  handle::behavior_type behavior();

  // -- for the simulation's invariants ----------------------------------------------------------

  const core::leadership& protocol() const { return protocol_; }
  std::map<node_id, replicator_actor> replicators() const { return followers_.actors(); }

 private:
  void begin();
  void end(raft_errc why);

  // -- gather --
  caf::result<outcome> on_propose(propose& m);
  raft_errc refuse_now(size_t bytes);
  void gather(const propose& m, route to);
  void gather_unfiltered(const propose& m, route to);
  void gather_own(frames commands);
  evaluator::events evaluator_events();

  // -- replicate --
  // Whether the leader may send now. On a busy host, this queues it for a permit if it has none.
  bool ask_to_send() {
    return !admission_ || admission_->may_send(gathering_.size() + evaluations_.bytes_of_first());
  }
  bool may_seal() { return protocol_.may_append() && clock_.is_right() && ask_to_send(); }
  void want_seal();
  void on_seal();
  void seal(batch_kind kind);
  void write(const batch_ptr& b);
  void follow(const std::map<node_id, peer_actor>& peers);
  // The leader's own entries.
  raft_errc why_no_entry() const;
  void write_entry(batch_kind kind, std::string_view entry);
  log_id write_membership(const core::membership& next);
  void tell_time(bool has_jumped = false);
  void tell_time_if_due();

  // -- commit --
  void on_acked(const acked& m);
  void commit(std::optional<log_index> committed, instant now);
  void tell_proposers(const claimed_batch& b);
  void tell_commit() { followers_.tell(confirm{protocol_.round(), protocol_.committed()}); }
  void on_applied(const applied& m);
  void release_unused_permit();

  // -- reads (reads.cc) --
  caf::result<outcome> on_read(const read& m);
  void await_round(query q);
  void on_clock_jumped();
  void start_round();
  void confirm_reads();
  void release_reads();
  void share_lease();
  read_lease& shared_lease() const { return node().facts->leader.lease; }

  // -- for the parts (duties.cc) --
  void on_report(const acked& m, instant at);
  void on_forgot(const forgot& m);
  void switch_if_agreed();
  void on_founder_wait_ended();
  void recount_space();
  caf::result<admin_reply> on_admin(const admin_request& m);
  void on_disk_news(const disk_news& m);
  void on_machine_state(const machine_state& m);
  purge_log on_snapshot_kept(const snapshot_kept& m) const;
  void on_tick(const tick& t);
  bool keeps_quorum(instant due, instant at);
  void step_down_if_unfit(instant at);
  void watch();
  void publish();
  void note_work();
  bool is_idle() const;
  void on_wake_up(const wake_up& m);

  leader_part part();
  const leadership_transfer& transfer() const { return handover_.transfer(); }
  const node_context& node() const { return *options_.node; }
  const core::timing& timing() const { return node().config.timing; }
  const leader_limits& limits() const { return node().config.limits; }
  tracer* tracing() const { return node().board->tracing(); }
  instant now() const { return self_->clock().now(); }

  handle::pointer self_;
  options options_;
  core::leadership protocol_;
  core::version_offers offers_{node().id, node().versions, timing().lease(), protocol_.is_first()};
  core::log_view log_;
  core::space_policy space_;
  core::lease_rules lease_;
  followers followers_;
  // These two and `sleep_` exist only on a host.
  std::optional<leader_admission> admission_;
  std::optional<leader_pulses> pulses_;

  proposals gathering_;
  bool seal_wanted_ = false;  // seal_now is under way
  std::deque<claimed_batch> uncommitted_;
  commit_notice notice_{node()};
  work_bound work_;
  write_times times_;
  evaluation_queue evaluations_;
  format_guard formats_;
  read_queue reads_{protocol_};

  leader_clock clock_;
  member_keeper members_;
  relief relief_;
  handover handover_;
  machine_orders machines_;
  founder_wait founders_{part(), offers_, members_};
  evaluator evaluator_{part(),    evaluations_, formats_,          clock_,
                       machines_, founders_,    evaluator_events()};
  std::optional<sleep_control> sleep_;
  alarm watch_;
  instant published_;
  bool has_ended_ = false;
  // At the end, the answer to writes that were never appended and to reads that were not answered.
  raft_errc why_refused_ = raft_errc::not_leader;
};

}  // namespace troupe
