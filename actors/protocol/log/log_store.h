// The log_store actor: the only writer of vote and log on its node, and the fence.
//
// The log store admits an append only under the vote that it has saved, so a deposed leader cannot
// write any more, whichever writer sends first. Votes and log writes share one ordered queue, its
// mailbox. Appends that wait there are written together and synced once (group commit).
//
// A full disk does not end the log store. It reports that (shared_facts.h) long before a write
// fails, and the log store checks again until there is space. Meanwhile a snapshot, which makes
// room, may take the space that the log keeps for itself.
//
// The log is purged in parts, with appends in between: removing gigabytes at once takes longer than
// a lease. The log store also verifies what is on the disk, a little at a time
// (log_storage::scrub), so corruption is found while other nodes have the entries.
//
// With a journal (node_policy.h), a sync only puts the writes into it. Answers then wait until that
// is committed, which the logs of all groups do together, and the journal sends them.
//
// A failed write ends the log store with raft_errc::storage_failed, and its node with it. After a
// failed fsync nothing is known about the file, so no write is retried and then acknowledged.
#pragma once

#include <memory>
#include <optional>

#include "absl/container/inlined_vector.h"
#include "actors/protocol/board/observed.h"
#include "actors/protocol/context/node_policy.h"
#include "actors/protocol/context/shared_facts.h"
#include "actors/protocol/log/log_join.h"
#include "actors/protocol/log/membership_log.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"

namespace troupe {

// Blocks in file I/O: give it a thread of its own or a pool, except over memory.
class log_store {
 public:
  static constexpr const char* actor_name = "log_store";
  using handle = log_store_actor;
  struct options {
    std::shared_ptr<storage::log_storage> storage;
    log_beginning beginning;
    std::shared_ptr<observed> board;
    byte_count scrub;  // bytes that are verified each second; 0: none
    policy_ptr policy = std::make_shared<node_policy>();
    std::shared_ptr<shared_facts> facts = std::make_shared<shared_facts>();
  };

  log_store(handle::pointer self, options o);
  ~log_store();
  handle::behavior_type behavior();

 private:
  // The purge under way, and the requests that wait until it has reached their index.
  struct purge_in_parts {
    log_index from, upto;
    uint64_t step = 0;  // entries in one part
    alarm next;
    std::vector<std::pair<log_index, caf::typed_response_promise<log_state>>> waiting;
  };

  struct writer {
    void answer(compat::context* where, const log_id& last) const;

    route to;
    std::optional<prepared_reply> reply;  // in place of `flushed`
  };

  // The appends that share a sync.
  struct sync_round {
    void finish(observed& board, log_progress& progress, compat::context* where, instant now);

    absl::InlinedVector<writer, 1> waiting;
    std::vector<span_ptr> spans;  // of the sampled writes in them
    instant begun = {};
    log_id last = {};
  };

  caf::result<log_state> on_save_vote(const save_vote& m);
  caf::result<done> on_save_lease(const save_lease& m);
  template <class Reply>
  caf::result<Reply> on_append(const append& m, std::optional<prepared_reply> reply);
  caf::result<log_slice> on_read(const read_log& m);
  caf::result<repaired> on_repair(const repair_log& m);
  caf::result<log_slice> on_find(const find_batches& m);
  caf::result<log_state> on_purge(const purge_log& m);
  caf::result<done> on_wipe();
  caf::result<log_state> on_reset(const reset_log& m);
  caf::result<done> on_refuse(const refuse_directory& m);
  void on_note(const note_committed& m);
  void on_sync();
  void on_tick(const tick& t);

  template <class Next>
  void when_durable(Next next);
  template <class Reply>
  caf::result<Reply> once_durable(Reply reply);

  absl::Status begin(const log_beginning& b);
  absl::Status begin_behind(const storage::snapshot_meta& snapshot);
  absl::Status read_from(log_index first);
  log_state describe() const;
  void show_end();
  caf::error fail(const absl::Status& why);
  absl::Status write(const append& m);
  absl::Status verify_repeated(prepared_reply& reply);
  absl::Status save_commit_index();
  absl::Status look_for_space();
  void on_watch_news();
  void tell_news(const caf::actor_addr& watcher);
  absl::StatusOr<bool> purge_some();
  void purge_more();
  void wipe_more();
  void answer_purges(log_index upto, const auto& answer);
  void scrub_later();

  handle::pointer self_;
  std::shared_ptr<storage::log_storage> storage_;
  std::shared_ptr<observed> board_;
  membership_log memberships_;
  log_index compacted_;  // a snapshot of this node covers everything up to here
  log_time time_;        // of the last batch
  log_id committed_;     // which the storage may not have been told yet
  duration lease_{0};    // that this process promises
  alarm earlier_lease_;  // when a longer one of an earlier process has ended
  sync_round unsynced_;
  purge_in_parts purging_;
  // Who waits for the series of remove_purged() that is under way, and for the next.
  std::optional<route> wiping_, wiping_next_;
  alarm wipe_again_;
  core::disk_space disk_;
  std::vector<caf::actor_addr> watchers_;  // get disk_news
  bool has_failed_ = false;
  alarm space_;
  instant looked_;    // for space
  instant appended_;  // when the last batch was written, blank ones aside
  const byte_count scrub_;
  const policy_ptr policy_;
  const std::shared_ptr<shared_facts> facts_;
  alarm scrub_again_;
};

}  // namespace troupe
