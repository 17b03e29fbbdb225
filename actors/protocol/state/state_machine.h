// The state_machine actor: hosts the user's machine, applies committed commands, answers queries,
// and sends each client its results.
//
// The actor takes whole batches in the order of the log. When it gets batches beyond a gap, for
// example after a restart, it reads the gap from the log store, one bounded slice at a time.
//
// Queries are answered in slices of time. Between them the actor handles its mailbox, so that many
// queries do not delay committed commands. A standing_query is repeated after each applied batch,
// until it has something to answer.
//
// A snapshot that is ahead of the machine, at the start or because another node sent it, replaces
// the machine's state (loading.cc); commands and queries wait meanwhile. When that snapshot is
// corrupt and the log does not go back to its beginning, the state is missing. The server is told,
// and fetches a snapshot from another node.
//
// A machine that lacks the log's version, or has diverged, halts: for the rest of the node its
// state is missing, but no snapshot is fetched without an order.
//
// A machine that keeps its state over restarts says which entries that state includes. The actor
// reads these entries, because the next snapshot must describe them, but does not apply them again.
//
// An exception of the machine ends the node. The command is in the log, so every node will apply
// it, and nobody knows what the machine left half done. After `unfit_program` the node first halts
// for a moment, and so it does when a replay gives other results than before (../recorder), or when
// the program's types do not fit the state (program_fit.h).
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/core/log_clock.h"
#include "actors/machine.h"
#include "actors/protocol/board/problem_slot.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/log/log_join.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/recorder/activity_monitor.h"
#include "actors/protocol/recorder/replay_check.h"
#include "actors/protocol/state/apply_queue.h"
#include "actors/protocol/state/commit_notifier.h"
#include "actors/protocol/state/digest_maker.h"
#include "actors/protocol/state/machine_rules.h"
#include "actors/protocol/state/machine_steps.h"
#include "actors/protocol/state/query_queue.h"
#include "actors/protocol/state/snapshot_loader.h"
#include "actors/protocol/state/snapshot_maker.h"
#include "actors/protocol/state/state_cleaner.h"
#include "actors/protocol/state/subscribers.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe {

// Spawn it detached when the machine blocks.
class state_machine {
 public:
  static constexpr const char* actor_name = "state_machine";
  using handle = state_machine_actor;
  struct options {
    context_ptr node;
    std::shared_ptr<machine> hosted;
    log_beginning beginning;
    troupe::recorder recorder = {};
    machine_steps steps = {};
  };

  state_machine(handle::pointer self, options o);
  ~state_machine();
  handle::behavior_type behavior();

 private:
  // Whether the machine has its state. While a snapshot is loaded, only the loader uses the
  // machine.
  enum class state { usable, loading, missing };
  // Since the start.
  struct counts {
    uint64_t batches = 0, commands = 0;
    uint64_t writes = 0, reads = 0;  // as in `usage`
  };

  // -- applying --
  void on_apply(apply& m);
  void advance();
  void report();
  void publish();
  void show_hold();
  void tell_news(const machine_news& news);
  void on_server_news(const server_news& m);
  void apply_one(apply_queue::item next);
  bool apply_new(const batch& b, std::vector<claim>& claims);
  bool apply_and_count(const batch& b, std::vector<claim>& claims);
  bool apply_commands(const batch& b, std::vector<claim>& claims);
  bool apply_run(log_index first, frames_view commands, frames& results);
  bool apply_unclaimed(log_index first, frames_view commands);
  bool record_results(const batch& b);
  void begin_results_at(const log_tail& end);
  bool tell_membership();
  void begin_digest();
  void read_gap();
  // A state on the machine's own disk may have a later version than the log has shown so far.
  log_index version_known_from() const { return rules_.is_newest() ? log_index() : stored_; }

  // -- the user's code --
  template <class Call>
  bool guarded(Call call, uint32_t wanted = 0, const frames& results = {});
  void fail(const std::string& why);
  void exit_with(raft_errc code, const std::string& why);
  void check_program();
  void refuse_program(const std::string& why);
  caf::result<done> on_visit(const visit& m);
  log_index readable_from() const;
  void serve_visits();

  // -- queries --
  void on_query(query& m);
  caf::result<outcome> on_standing_query(standing_query& m);
  void serve_standing_queries();
  void watch_expiry();
  void want_answers();
  void on_answer_more();
  void answer(const query& q);
  raft_errc answer_one(std::string_view question, request_id id, frames& results);
  void refuse(const query& q, raft_errc why);
  void on_tick(const tick& t);
  caf::result<entry_slice> on_read_entries(const read_entries& m);
  caf::result<log_hash> on_hash_log(const hash_log& m);

  // -- erased data --
  bool may_erase(const batch& b) const;
  caf::result<made_clean_snapshot> on_make_clean_snapshot(const make_clean_snapshot& m);

  // -- loading a snapshot, and halting --
  bool usable() const { return state_ == state::usable && !failed_; }
  void on_load_snapshot();
  void load(const opened_snapshot& o);
  void on_loaded(const loaded_machine& r, const storage::snapshot_reader& from);
  void on_digest(const digest_report& r);
  void on_diverged(const diverged& m);
  void halt(machine_state::cause because, std::string why);
  void begin_behind(const storage::snapshot_meta& snapshot, byte_count size);
  void on_corrupt(const log_id& snapshot, const absl::Status& loss);
  void resume();
  void show(machine_state now);
  void go_on();
  machine_state on_watch_machine();

  handle::pointer self_;
  options options_;
  const wrapper_hooks& hooks_ = hooks_of(*options_.hosted);
  log_index applied_;
  log_index committed_;
  const log_index held_;    // in the machine's state at the start
  const log_index stored_;  // at the start, by the machine or one inside it
  std::optional<log_id> membership_told_;
  apply_queue waiting_;
  counts done_;
  // Commands that are applied in one call when no client waits for their results.
  static constexpr uint32_t max_slice = 256;
  uint32_t slice_ = max_slice;
  machine_rules rules_;
  machine_activity activity_;
  std::optional<activity_watch> watch_;
  std::vector<core::suspect> recalled_;  // from the last process, for the server
  replay_check results_;
  // The program's types are judged from this entry on. Until then, the state is not used.
  log_index judged_from_ = options_.node->format ? options_.beginning.committed : log_index();
  std::optional<std::string> fitting_predecessor_;  // the last program that it was judged to fit
  bool may_defer_verdict_ = !judged_from_, has_conflict_ = false;
  log_index results_after_, results_up_to_;  // for the next machine_news
  alarm results_news_;
  core::log_clock clock_;
  bool reading_ = false;  // the log, for a gap
  bool failed_ = false;   // the machine threw: it is not called any more
  raft_errc exit_code_ = raft_errc::none;
  caf::strong_actor_ptr listener_;               // a leader that waits for `applied`
  alarm exit_;                                   // of a node whose program is refused
  std::vector<std::pair<visit, route>> visits_;  // that wait for the replay after a start
  query_queue queries_;
  std::map<std::string, std::pair<standing_query, route>> standing_;  // by asker
  alarm expiry_;                                                      // of queries
  bool answering_ = false;                                            // answer_more is under way
  digest_maker digests_;
  snapshot_maker snapshots_;
  state_cleaner cleaner_{
      self_, *options_.hosted, snapshots_, digests_,
      [this](const std::string& why) { exit_with(raft_errc::storage_failed, why); }};
  subscribers subscribers_{self_, *options_.node, *options_.hosted, [this] { return usable(); }};
  commit_notifier commits_{self_, *options_.node};
  problem_slot hold_problem_{options_.node->board};

  state state_ = state::usable;
  bool load_again_ = false;
  machine_state shown_;            // a missing state counts as missing until a snapshot is loaded
  caf::strong_actor_ptr watcher_;  // gets machine_state and machine_news
  machine_news news_{{}, self_->clock().now()};
  std::shared_ptr<std::atomic<bool>> stop_loading_ = std::make_shared<std::atomic<bool>>();
  std::shared_ptr<std::atomic<bool>> follows_ = std::make_shared<std::atomic<bool>>();
};

}  // namespace troupe
