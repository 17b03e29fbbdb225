#include "actors/hosts/journal_writer.h"

#include <utility>

#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {

// A full disk is tried again, and any other failure also fails the next commit.
checkpointer::handle::behavior_type checkpointer::behavior() {
  return {[this](const wake&) {
    storage_->checkpoint().IgnoreError();
    return done{};
  }};
}

caf::result<done> journal_writer::on_probe() {
  probe_ = true;
  add({[to = route::of_current(self_, raft_errc::storage_failed)](compat::context* where, instant) {
    to.deliver_in(where, done{});
  }});
  return caf::delegated<done>{};
}

void journal_writer::add(commit_journal m) {
  waiting_.push_back(std::move(m));
  if (self_->mailbox().empty())
    sync();
  else if (waiting_.size() == 1)
    self_->send(self_, sync_now{});
}

void journal_writer::sync() {
  TROUPE_CHECK(!probe_ || !waiting_.empty(), "a probe that was asked for has somebody to answer");
  if (waiting_.empty()) return;
  auto& storage = *options_.storage;
  const bool probes = std::exchange(probe_, false);
  if (const auto status = probes ? storage.probe() : storage.commit(); !status.ok()) {
    TROUPE_EVENT(error) << "the journal failed; the host exits: " << status.ToString();
    return self_->quit(make_error(raft_errc::storage_failed, status.ToString()));
  }
  const runtime::wakeups::deferral deferral(deferred_);
  const auto now = self_->clock().now();
  for (const auto& commit : waiting_) commit.then(self_->context(), now);
  waiting_.clear();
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
  return {[this](commit_journal& m) {
            written_ = true;
            add(std::move(m));
          },
          [this](const probe_journal&) { return on_probe(); },
          [](const wipe_journal&) { return done{}; }, [this](const sync_now&) { sync(); }};
}

}  // namespace troupe
