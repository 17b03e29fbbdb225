#include "actors/protocol/state/state_cleaner.h"

#include "actors/command_format.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

constexpr duration removal_pause = std::chrono::milliseconds(20);

}  // namespace

caf::result<made_clean_snapshot> state_cleaner::on_request(const make_clean_snapshot& m) {
  give_up();
  if (!changed_) return make_error(raft_errc::not_ready);
  if (changed_ <= m.clean_up_to && m.clean_up_to <= snapshots_.newest())
    return made_clean_snapshot{snapshots_.newest(), m.clean_up_to};
  asker_ = route::of_current(self_, raft_errc::busy);
  delay_ = m.delay;
  if (is_removing_)
    remove_some();
  else
    begin();
  return caf::delegated<made_clean_snapshot>{};
}

// The source of a digest or a snapshot would keep an older state in the machine's files.
void state_cleaner::begin() {
  digests_.give_up();
  snapshots_.when_idle([this] {
    clean_up_to_ = snapshots_.position().last.last.index;
    snapshot_at_ = changed_at_ + delay_;
    remove_some();
  });
}

// An erasure changes no state, so only a failure of the machine's disk ends the node.
absl::StatusOr<bool> state_cleaner::call_machine() {
  try {
    return machine_.remove_erased();
  } catch (const machine_storage_failure& e) {
    on_storage_failure_(e.what());
    return absl::InternalError(e.what());
  } catch (const std::exception& e) {
    return absl::InternalError(e.what());
  } catch (...) {
    return absl::InternalError("an exception that is no std::exception");
  }
}

void state_cleaner::remove_some() {
  const auto is_done = call_machine();
  is_removing_ = is_done.ok() && !*is_done;
  if (is_removing_) return next_.set(self_, self_->clock().now() + removal_pause);
  if (!clean_up_to_) return begin();
  if (is_done.ok()) return next_.set(self_, snapshot_at_);
  TROUPE_EVENT(warn) << "the state machine cannot remove erased data: "
                     << is_done.status().message();
  fail(raft_errc::machine_failed);
}

// A snapshot that began earlier may link the files that the machine has just replaced.
void state_cleaner::make_snapshot() {
  digests_.give_up();
  snapshots_.when_idle([this] {
    snapshots_.make_anew(*clean_up_to_, [this, failures = failures_](raft_errc how) {
      if (failures != failures_) return;
      if (how != raft_errc::none) return fail(how);
      asker_.deliver(self_, made_clean_snapshot{snapshots_.newest(), *clean_up_to_});
    });
  });
}

void state_cleaner::fail(raft_errc why) {
  asker_.deliver(self_, make_error(why));
  ++failures_;
  clean_up_to_.reset();
  next_.cancel();
  snapshots_.when_idle(nullptr);
}

void state_cleaner::on_tick(const tick& t) {
  if (!next_.on_tick(self_, t)) return;
  if (is_removing_) return remove_some();
  make_snapshot();
}

}  // namespace troupe
