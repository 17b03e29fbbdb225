// troupe::raft: everything that a program may ask of its node, in one handle.
//
// The handle is cheap to copy and safe to use from any thread. Ordinary threads get futures or
// callbacks; actors send propose and read to server(), as messages or requests, and get one outcome
// for each.
//
// Every call has a deadline and gets an answer, which never claims more than is known:
//
//   none             it is done
//   not_leader       nothing happened; ask the leader that the answer names, or try again later
//   quorum_lost      nothing happened: the leader does not reach a write quorum; try again later
//   busy             nothing happened: a bound was reached, here or at the leader; try again later
//   read_only        nothing happened: too many disks are full; try again when there is space
//   too_large        nothing happened, and never will: it is more than one call may bring
//   shutting_down, storage_failed, machine_failed
//                    this node was stopped, or its disk or machine failed. A command with this
//                    answer was not taken; a query may be what made the machine throw
//   outcome_unknown  it may take effect or not: no answer came in time, or the actor or node that
//                    had it ended
//
// Some calls have further codes: see their comments and errors.h.
//
// Calls that are open at the same time have no guaranteed order, even those of one thread. Wait for
// the answer to a write or an `order` before you make a call that depends on it.
//
// Beside <unistd.h>, `using namespace troupe` makes the name `read` ambiguous: write ::read.
//
// Callbacks must not throw, block, or wait for a future of this handle. Callbacks of writes and
// reads run one at a time, and so do those of waits and listeners (observed.h). When a
// call is refused at once, its callback runs on the caller's thread, before the call returns. A
// callback that blocks anyway delays other callbacks, but not the deadline of any future.
//
// The node runs until shutdown() or stop() is called, or the last handle or the actor system is
// destroyed. A handle may outlive the system; its calls are then answered with `shutting_down`.
#pragma once

#include <concepts>
#include <condition_variable>
#include <future>
#include <memory>
#include <set>
#include <string>
#include <typeindex>

#include <absl/functional/function_ref.h>
#include <caf/actor_system.hpp>

#include "node_config.h"
#include "protocol/board/problem_slot.h"
#include "protocol/board/progress_watch.h"
#include "protocol/board/until.h"
#include "protocol/edge/callbacks.h"
#include "protocol/messages/interfaces.h"
#include "snapshot_stream.h"

namespace troupe {

// The answer to a write or read. It owns its result.
struct reply {
  raft_errc code = raft_errc::none;
  node_id leader;
  log_index index;
  std::string result;
  leader_id under;  // of an applied write: the leadership that put it into the log

  bool ok() const { return code == raft_errc::none; }
  log_id at() const { return {under, index}; }  // of an applied write
};

// A value, or the reason why there is none.
template <class T>
struct result {
  raft_errc code = raft_errc::none;
  T value{};

  bool ok() const { return code == raft_errc::none; }
};

// How long a call waits for its answer unless the caller says otherwise. Any duration is valid,
// also max().
inline constexpr duration default_deadline = std::chrono::seconds(10);

struct write_options {
  // If set, any other leadership answers not_leader: what a program decided under one leadership
  // never takes effect under another.
  leader_id only_under = {};
  // Counts from the call. After it the answer is `outcome_unknown`, or `busy` if the command has
  // not left the handle.
  duration deadline = default_deadline;
  // Called when the write is committed, before it is applied and before its own callback; or never.
  commit_callback on_commit = {};
  // The W3C header of the caller's trace, for the write's spans (spans.h). Read during the call.
  std::string_view traceparent = {};
  // The command makes the state smaller. On a full disk it goes into the log's reserve, and a
  // snapshot follows. A few MiB of such commands fit, and the shortest fit longest.
  bool frees_space = false;
  // The leader logs what machine::evaluate makes of the command. Later requests wait for that.
  bool evaluate = false;
};

class subscription;
struct node_parts;

class raft {
 public:
  // How many calls of with_state_machine and of the functions under "the node" may be under way at
  // once. Further ones are answered with `busy`. So are waits beyond observed::most_waits, and
  // writes and reads beyond 32 MiB of each.
  static constexpr size_t most_asked = 1024;

  // -- writes -----------------------------------------------------------------------------------

  // Replicates one command. The machine's result comes when a write quorum has the command on disk
  // and the leader has applied it.
  std::future<reply> write(std::string_view command, write_options how = {});
  void write(std::string_view command, callback done, write_options how = {});
  // Reports no outcome. Any code but `none` means that nothing happened.
  raft_errc write_and_forget(std::string_view command);
  // Writes many commands next to each other in the log. One outcome has their results, in order.
  std::future<outcome> write_many(frames commands, write_options how = {});
  void write_many(frames commands, outcome_callback done, write_options how = {});
  // A barrier: answered when everything that the leader got before it is applied.
  std::future<outcome> write_blank(duration deadline = default_deadline);

  // -- reads ------------------------------------------------------------------------------------

  // Asks the machine. A linearizable answer reflects every write that was acknowledged before the
  // call.
  std::future<reply> read(std::string_view query, read_mode mode = read_mode::linearizable,
                          duration deadline = default_deadline, std::string_view traceparent = {});
  void read(std::string_view query, callback done, read_mode mode = read_mode::linearizable,
            duration deadline = default_deadline, std::string_view traceparent = {});
  // Afterwards this node's own machine reflects every write that was acknowledged before the call.
  // The value is an index that the machine has reached. With `lease` the leader does not ask its
  // followers, which is safe within the bound on clock drift. Other modes than `linearizable` and
  // `lease` are `invalid`.
  std::future<result<log_index>> ensure_linearizable(duration deadline = default_deadline,
                                                     read_mode how = read_mode::linearizable);
  // The same under the lease, in the caller's thread and without a lock, for a program whose
  // machine has a state that other threads can read. Nullopt if that would need a message or a
  // wait, as at a follower or while a commit is being applied: call ensure_linearizable then.
  std::optional<log_index> try_lease_read() const;
  // Runs `look` on this node's machine, between two batches: a stale read, unless it comes after
  // ensure_linearizable. After a restart it waits for the log's replay, as stale reads do.
  // `machine_failed`: `look` threw, which harms nothing else. `busy`: the machine has no usable
  // state or did not get to `look` before the deadline, and will not call it. Once `look` runs, the
  // call waits for its end.
  std::future<raft_errc> with_state_machine(std::function<void(const machine&)> look,
                                            duration deadline = default_deadline);

  // The committed commands from the index `from` on, as this node applies them.
  subscription subscribe(log_index from) const;

  // -- what is known, without asking an actor -----------------------------------------------------

  troupe::metrics metrics() const;
  // Where they are, for code that must not keep the node running as this handle does.
  std::shared_ptr<const observed> board() const;
  // What only the program knows, for `ctl watch` and other monitors of the node's status.
  void report_usage(uint64_t clients, byte_count memory);
  // The same for the machine's limit, if it has one. A node that is `full` is not healthy.
  void report_data(const data_use& data);
  // What keeps the program from doing all its work, although writes are taken. `ctl health` says
  // `degraded` until it is reported empty.
  void report_problem(std::string_view text);
  // The same for one of several parts of a program. The report ends with the slot.
  problem_slot make_problem_slot();
  // Waits until a condition on the metrics (until.h) holds, for `patience` at most. The condition
  // is judged at once, after each change, and when the node ends. It must not throw.
  std::future<waited> wait(condition holds, duration patience) const;
  // The same with a callback, in which an actor can send a message to itself.
  void when(condition holds, duration patience, absl::AnyInvocable<void(waited)> done) const;
  // Waits until the log that was found at the start is committed and applied again.
  std::future<waited> wait_for_recovery(duration patience) const;

  progress_watch<log_id> watch_log() const;  // on disk
  progress_watch<vote> watch_vote() const;
  progress_watch<log_index> watch_commit() const;
  progress_watch<log_index> watch_snapshot() const;
  progress_watch<log_index> watch_apply() const;

  // -- leadership -------------------------------------------------------------------------------

  node_id current_leader() const { return metrics().leader.node; }  // 0 when none is known
  bool is_leader() const { return metrics().role == node_role::leader; }
  // This node's leadership, and the last time at which a write quorum is known to have followed it.
  struct leadership {
    leader_id id;
    instant quorum_acked;
  };
  std::optional<leadership> as_leader() const;
  // The herald calls all these callbacks one after the other, until the node has ended. Any code
  // but `none` means that it never will: too many listen (`busy`), or the node has ended.
  //
  // The leadership that this node knows of, and the one before; empty for none. The first call
  // tells the present one, if any.
  raft_errc on_cluster_leader_change(std::function<void(leader_id before, leader_id now)> changed);
  // For work that one node at a time may do. `start` comes when this node leads, its machine has
  // applied everything of earlier leaders, and their leases are over. `stop` comes when its own
  // lease is over or earlier, and before the node has ended. So, with equal timeouts and within the
  // bound on clock drift, no two nodes are between `start` and `stop` at once. A leader that
  // regains its lease starts again.
  //
  // A process that is paused hears `stop` late. Give other systems the fencing token with each
  // request, and let them refuse a smaller one than they have seen.
  raft_errc while_leading(std::function<void(const leader_lease&)> start,
                          std::function<void(const leader_lease&)> stop);
  // The same for an actor, which is spawned with `args` and the fencing token, and killed at
  // `stop`. It must be event-based, and not use `await`, during which CAF holds back even a kill.
  // If it exits with an error other than `user_shutdown`, it is spawned again after 0.1 to 5 s.
  // The actor system does not wait for it.
  template <class Behavior, class... Args>
  raft_errc spawn_while_leading(Behavior behavior, Args... args) {
    return keep_while_leading([=](caf::actor_system& system, uint64_t token) {
      return caf::actor_cast<caf::actor>(system.spawn<caf::hidden>(behavior, args..., token));
    });
  }
  template <std::derived_from<caf::local_actor> Actor, class... Args>
  raft_errc spawn_while_leading(Args... args) {
    return keep_while_leading([=](caf::actor_system& system, uint64_t token) {
      return caf::actor_cast<caf::actor>(system.spawn<Actor, caf::hidden>(args..., token));
    });
  }
  // The same as while_leading, with the leadership alone.
  raft_errc on_leader_change(std::function<void(leader_id)> start,
                             std::function<void(leader_id)> stop);

  // -- the node ---------------------------------------------------------------------------------

  node_id id() const;
  const node_config& config() const;
  // The whole status, asked of the actors: what metrics() has, and the state of each follower.
  std::future<result<troupe::status>> status(duration deadline = default_deadline);
  // The same of another member, as far as this node reaches it.
  std::future<result<troupe::status>> status_of(node_id member,
                                                duration deadline = default_deadline);
  // Bootstraps a new cluster with these members. Call it with the same members on each of them: a
  // node that belongs to no cluster grants no votes, so there is no leader before a majority got
  // the call. The node writes the membership when the other voters have answered that they have
  // nothing either (core/founding.h). While one does not answer, the node waits and logs which one.
  // A caller whose deadline passed may call again, also with other members.
  //
  // Idempotent. `not_allowed`: the node belongs to another cluster or lost its disk. `invalid`: the
  // members make no quorum or lack this node. `storage_failed`: the membership may have been
  // written.
  std::future<raft_errc> initialize(core::membership members, duration deadline = default_deadline);
  // Carries out an operator's command (messages.h), on any node: a change of the members, a
  // transfer of the leadership, the abort of either, an election, a snapshot or a purge. `patience`
  // is for nodes to catch up; the answer comes within both durations.
  std::future<admin_reply> order(admin_command command,
                                 duration patience = std::chrono::seconds(10),
                                 duration deadline = default_deadline);
  // Whether the node has a membership. False for a moment after the start: wait for
  // until::running() first.
  bool is_initialized() const { return !metrics().members.empty(); }
  std::set<node_id> voter_ids() const { return metrics().members.voters(); }
  std::set<node_id> learner_ids() const { return metrics().members.learners(); }
  // The next three change settings while the node runs; an actor sends `configure` to server().
  //
  // Whether the node starts elections by itself. On an order (`elect`, a transfer) it does in any
  // case.
  std::future<raft_errc> enable_elections(bool on, duration deadline = default_deadline);
  // Whether the node sends heartbeats while it leads, now and later. Without them its followers
  // start an election soon after the last write.
  std::future<raft_errc> enable_heartbeats(bool on, duration deadline = default_deadline);
  // When the node makes snapshots from now on, how much of its log it keeps then, and how it sends
  // them.
  std::future<raft_errc> set_compaction(const core::compaction& policy,
                                        duration deadline = default_deadline);
  // The program's own object of type T. The first call makes it with T(), and all copies of the
  // handle share it. The object must be thread safe by itself.
  template <class T>
  T& extension() {
    return *static_cast<T*>(find_extension(typeid(T), [] { return std::make_shared<T>(); }));
  }

  // -- snapshots: these block, and `deadline` is for each piece ---------------------------------

  // The newest snapshot of this node; order snapshot_now first for one with all writes so far.
  // kNotFound if there is none. The stream keeps the node running. It can be read to its end though
  // a newer snapshot is made, unless it pauses for a minute or another copy begins.
  absl::StatusOr<snapshot_stream> get_snapshot(duration deadline = default_deadline);
  // Gives a snapshot of its cluster to a follower or learner, or to a node that has no cluster yet,
  // as a leader would. OK when the node's disk has all entries up to its end; the machine loads it
  // after that. kFailedPrecondition for a leader, and for a snapshot of another cluster.
  absl::Status install_snapshot(snapshot_stream from, duration deadline = default_deadline);

  // -- for actors -------------------------------------------------------------------------------

  // Holding this handle does not keep the node running.
  const server_actor& server() const;

  // -- the end ----------------------------------------------------------------------------------

  // If this node leads, transfers the leadership and waits until another node has it, for two
  // election timeouts or `patience` at most. It blocks, like shutdown().
  void hand_over(duration patience = duration::max());
  // Hands over, takes a snapshot if there is time (node_config::stop_snapshot_timeout), ends the
  // node's actors and answers everything that waits. True when the log store has ended, so that its
  // files are closed; false after `patience`, and the actors end later. Idempotent. Never call it
  // from a callback or an actor, which it would wait for: they call stop().
  bool shutdown(duration patience = duration::max());
  // Ends the actors without a handover and without waiting, as the last handle's destructor does.
  void stop();

 private:
  template <class Handle>
  friend class weak_handle;
  friend raft make_handle(std::unique_ptr<node_parts> parts);
  explicit raft(std::shared_ptr<node_parts> parts) : p_(std::move(parts)) {}

  raft_errc keep_while_leading(std::function<caf::actor(caf::actor_system&, uint64_t token)> make);
  void* find_extension(std::type_index type, absl::FunctionRef<std::shared_ptr<void>()> make);

  std::shared_ptr<node_parts> p_;
};

// A position in the log. Nothing is queued for it: a slow reader falls behind in the log, and holds
// nothing up. It keeps the node running, like a `raft`. Actors send `read_entries` to
// raft::server() instead.
class subscription {
 public:
  // The commands after those of the last call, which must have been answered; none if none come
  // within `wait`. A second later at most, the answer is `busy`. After an error the position stays.
  std::future<entry_slice> next(duration wait = default_deadline, byte_count most = MiB(1));

 private:
  friend class raft;
  subscription(std::shared_ptr<const node_parts> node, log_index from)
      : node_(std::move(node)), position_(std::make_shared<std::atomic<log_index>>(from)) {}

  std::shared_ptr<const node_parts> node_;
  std::shared_ptr<std::atomic<log_index>> position_;
};

}  // namespace troupe
