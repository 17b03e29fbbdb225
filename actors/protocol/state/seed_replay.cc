#include "actors/protocol/state/seed_replay.h"

#include <algorithm>

#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "storage/snapshots/seed.h"
#include "storage/try.h"

namespace troupe {
namespace {

log_index end_of_state(const storage::snapshot_meta& snapshot) {
  return snapshot.seed_state.value_or(snapshot.last.last.index);
}

class state_in_file final : public snapshot_source {
 public:
  state_in_file(storage::snapshot_reader& from, absl::FunctionRef<absl::Status()> go_on)
      : from_(from), go_on_(go_on) {}

  absl::StatusOr<std::string> next() override {
    auto block = from_.next();
    TROUPE_TRY(go_on_());
    return block;
  }
  log_index last() const override { return end_of_state(from_.meta()); }

 private:
  storage::snapshot_reader& from_;
  absl::FunctionRef<absl::Status()> go_on_;
};

}  // namespace

// Nobody waits for the results, so few are kept at a time.
absl::Status replay_batch(const batch& b, log_index applied, machine& to, machine_rules& rules) {
  constexpr uint32_t most_results = 256;
  if (b.time() && b.first_index() > applied) rules.tell_time(b);
  rules.follow(b, b.last_index() <= stored_by(to));
  if (b.kind() != batch_kind::commands) {
    to.skip(b.last_index());
    if (b.kind() == batch_kind::membership)
      if (const auto members = decode_membership(*b.entries().begin()))
        to.set_membership(b.last(), *members);
    return absl::OkStatus();
  }
  auto index = b.first_index();
  for (auto rest = b.entries(); !rest.empty();) {
    const auto some = take_front(rest, index <= applied ? 1 : most_results);
    if (index > applied) {
      frames results;
      rules.apply(index, some, results);
      if (results.size() != some.size())
        return absl::InternalError("did not give one result for each command");
    }
    index += some.size();
  }
  return absl::OkStatus();
}

bool has_state(const storage::snapshot_meta& snapshot) { return end_of_state(snapshot).value != 0; }

absl::Status load_state(storage::snapshot_reader& from, machine& to, machine_rules& rules,
                        absl::FunctionRef<absl::Status()> go_on) {
  if (!has_state(from.meta())) return absl::OkStatus();
  rules.restore(from.meta().version);
  state_in_file state(from, go_on);
  return to.restore(state);
}

absl::Status replay_seed(storage::snapshot_reader& seed, machine& to, machine_rules& rules,
                         absl::FunctionRef<absl::Status()> go_on) {
  // A machine with its state on a disk may have got part of the way before a crash.
  auto applied = std::max(seed.meta().seed_state.value_or(log_index()), to.applied());
  for (storage::seed_batches batches(seed);;) {
    TROUPE_TRY(go_on());
    TROUPE_TRY_LET(const auto b, batches.next());
    if (!b) break;
    const bool held = b->last_index() <= std::max(applied, stored_by(to));
    if (const auto why = rules.obstacle(*b, held); !why.empty())
      return absl::FailedPreconditionError("the restored log " + why);
    if (b->last_index() <= applied) {
      rules.follow(*b, held);
      continue;
    }
    if (b->first_index() > applied.next()) to.begin_new_cluster(b->first_index() - 1);
    TROUPE_TRY(replay_batch(*b, applied, to, rules));
    applied = b->last_index();
  }
  to.begin_new_cluster(seed.meta().last.last.index);
  return absl::OkStatus();
}

}  // namespace troupe
