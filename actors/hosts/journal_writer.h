// The journal_writer actor: makes the logs of all groups of a host durable, with one sync for all
// requests in its mailbox. Its checkpointer moves the journal into the groups' own files meanwhile,
// and overwrites old records, which may have erased data.
//
// Both exit when nobody holds them any more, so after the last log store, or when the disk fails.
#pragma once

#include <memory>
#include <vector>

#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"
#include "actors/runtime/wakeups.h"
#include "caf/typed_event_based_actor.hpp"
#include "storage/groups/group_storage.h"

namespace troupe {

class checkpointer {
 public:
  static constexpr const char* actor_name = "checkpointer";
  using handle = caf::typed_actor<replies_to<wake>::with<done>,
                                  replies_to<wipe_journal>::with<done>, reacts_to<tick>>;
  using options = std::shared_ptr<storage::group_storage>;

  checkpointer(handle::pointer self, options storage) : self_(self), storage_(std::move(storage)) {}
  handle::behavior_type behavior();

 private:
  caf::result<done> on_wipe();
  void wipe_more();

  handle::pointer self_;
  const options storage_;
  // Who waits for the wipe that is under way, and for the next: at most a few for each replica.
  std::vector<route> wiping_, wiping_next_;
  alarm wipe_again_;
};

class journal_writer {
 public:
  static constexpr const char* actor_name = "journal_writer";
  using handle = journal_actor;
  struct options {
    std::shared_ptr<storage::group_storage> storage;
    checkpointer::handle checkpoints;
    duration erase_within{0};  // as in core::compaction
  };

  journal_writer(handle::pointer self, options o) : self_(self), options_(std::move(o)) {}
  handle::behavior_type behavior();

 private:
  caf::result<done> on_probe();
  void add(commit_journal m);
  void sync();
  void checkpoint();
  void wipe_if_due();

  handle::pointer self_;
  const options options_;
  std::vector<commit_journal> waiting_;
  runtime::wakeups deferred_;
  bool probe_ = false;
  bool written_ = false;  // since the last probe
  bool checkpointing_ = false;
  std::optional<instant> next_wipe_;
};

}  // namespace troupe
