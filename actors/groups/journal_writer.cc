#include "actors/groups/journal_writer.h"

#include <utility>

#include "proto/trace.h"

namespace troupe {

// A full disk is tried again, and any other failure also fails the next commit.
checkpointer::handle::behavior_type checkpointer::behavior() {
  return {[this](const wake&) {
    storage_->checkpoint().IgnoreError();
    return done{};
  }};
}

journal_writer::~journal_writer() {
  for (auto& promise : waiting_) promise.deliver(make_error(raft_errc::storage_failed));
}

caf::result<done> journal_writer::on_commit(const commit_journal& m) {
  (m.probe ? probe_ : written_) = true;
  auto promise = waiting_.emplace_back(self_->make_response_promise<done>());
  if (self_->mailbox().empty())
    sync();
  else if (waiting_.size() == 1)
    self_->send(self_, sync_now{});
  return promise;
}

void journal_writer::sync() {
  if (waiting_.empty()) return;
  auto& storage = *options_.storage;
  const bool probes = std::exchange(probe_, false);
  if (const auto status = probes ? storage.probe() : storage.commit(); !status.ok()) {
    TROUPE_EVENT(error) << "the journal failed; the host exits: " << status.ToString();
    return self_->quit(make_error(raft_errc::storage_failed, status.ToString()));
  }
  for (auto& promise : std::exchange(waiting_, {})) promise.deliver(done{});
  // An idle host gives back the memory of what is only in the journal.
  const bool idle = probes && !std::exchange(written_, false);
  if (storage.wants_checkpoint() || (idle && storage.used().pending)) checkpoint();
}

void journal_writer::checkpoint() {
  if (std::exchange(checkpointing_, true)) return;
  self_->request(options_.checkpoints, caf::infinite, wake{})
      .then([this](const done&) { checkpointing_ = false; },
            [this](const caf::error& e) { self_->quit(e); });
}

journal_actor::behavior_type journal_writer::behavior() {
  return {[this](const commit_journal& m) { return on_commit(m); },
          [this](const sync_now&) { sync(); }};
}

}  // namespace troupe
