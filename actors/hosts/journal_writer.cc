#include "actors/hosts/journal_writer.h"

#include <utility>

#include "actors/protocol/messages/patience.h"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// Commits have the journal to themselves between two pieces of a wipe.
constexpr duration wipe_pause = std::chrono::milliseconds(10);

}  // namespace

caf::result<done> checkpointer::on_wipe() {
  wiping_next_.push_back(route::of_current(self_, raft_errc::storage_failed));
  if (!wipe_again_.armed()) wipe_more();
  return caf::delegated<done>{};
}

void checkpointer::wipe_more() {
  if (wiping_.empty()) wiping_.swap(wiping_next_);
  const auto is_done = storage_->wipe_journal();
  if (!is_done.ok() || *is_done) {
    const auto why = absl::IsResourceExhausted(is_done.status()) ? raft_errc::read_only
                                                                 : raft_errc::storage_failed;
    for (const auto& asker : std::exchange(wiping_, {})) {
      if (is_done.ok())
        asker.deliver(self_, done{});
      else
        asker.deliver(self_, make_error(why));
    }
  }
  if (!wiping_.empty() || !wiping_next_.empty())
    wipe_again_.set(self_, self_->clock().now() + wipe_pause);
}

// A full disk is tried again, and any other failure also fails the next commit.
checkpointer::handle::behavior_type checkpointer::behavior() {
  return {[this](const wake&) {
            storage_->checkpoint().IgnoreError();
            return done{};
          },
          [this](const wipe_journal&) { return on_wipe(); },
          [this](const tick& t) {
            if (wipe_again_.on_tick(self_, t)) wipe_more();
          }};
}

caf::result<done> journal_writer::on_probe() {
  wipe_if_due();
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

// Each replica has the journal wiped in its own erasure. This wipe is for the records of removed
// replicas, on a host that has no others. It comes early after a start, since nothing tells when
// the last one was. The probes time it, because an alarm would keep this actor alive.
void journal_writer::wipe_if_due() {
  const auto period = bounded(options_.erase_within);
  const auto now = self_->clock().now();
  if (!next_wipe_) next_wipe_ = now + period / 128;
  if (period == duration() || now < *next_wipe_) return;
  next_wipe_ = now + period / 4;
  self_->request(options_.checkpoints, caf::infinite, wipe_journal{})
      .then([](const done&) {}, [](const caf::error&) { /* the next one tries again */ });
}

journal_actor::behavior_type journal_writer::behavior() {
  return {[this](commit_journal& m) {
            written_ = true;
            add(std::move(m));
          },
          [this](const probe_journal&) { return on_probe(); },
          [this](const wipe_journal& m) -> caf::result<done> {
            return self_->delegate(options_.checkpoints, m);
          },
          [this](const sync_now&) { sync(); }};
}

}  // namespace troupe
