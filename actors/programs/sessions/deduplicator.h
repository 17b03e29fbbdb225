// A machine around another one, which gets the commands of each bundle (bundle.h) at most once.
// Commands outside a bundle pass through.
//
// The session table is in memory and in snapshots. If the inner machine keeps its state over a
// restart, and is no session_storage, the log is replayed for the table alone up to where that
// state ends.
#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "actors/machine.h"
#include "actors/programs/sessions/repeat_log.h"
#include "actors/programs/sessions/session_table.h"
#include "actors/programs/sessions/snapshot_section.h"
#include "actors/protocol/recorder/result_hasher.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/session_storage.h"

namespace troupe {

class deduplicator final : public machine, public wrapper_hooks {
 public:
  // Before machine version `since`, the deduplicator passes all commands through, and its snapshots
  // are those of the inner machine.
  explicit deduplicator(std::shared_ptr<machine> inner, machine_version since = {});

  void apply(log_index first, frames_view commands, frames& results) override;
  void query(std::string_view question, frames& results) override {
    inner_->query(question, results);
  }
  void evaluate(moment now, frames_view commands, frames& replacements) override;
  evaluated_commands evaluate_outcomes(moment now, const command_format::readers& members,
                                       frames_view commands) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status restore(snapshot_source& from) override;
  std::unique_ptr<digest_source> begin_digest() override { return inner_->begin_digest(); }
  // The results of a repeated bundle do not count, since a restart may have lost them.
  std::optional<uint64_t> take_checksum() override { return results_.take(); }
  version_range supported_versions() const override { return inner_->supported_versions(); }
  machine_version oldest_served_version() const override { return inner_->oldest_served_version(); }
  void set_version(machine_version now) override {
    active_ = now >= since_;
    inner_->set_version(now);
  }
  void migrate(machine_version to) override { inner_->migrate(to); }
  std::shared_ptr<const command_format> format() const override { return inner_->format(); }
  void begin_new_cluster(log_index last) override;
  void set_membership(const log_id& at, const core::membership& members) override {
    inner_->set_membership(at, members);
  }
  bool has_no_news(std::string_view question, std::string_view result) const override {
    return inner_hooks_.has_no_news(question, result);
  }
  void set_leader(leader_id leader, bool follows_outage) override {
    if (reached_ >= held_) inner_hooks_.set_leader(leader, follows_outage);
  }
  std::string_view predecessor() const override { return inner_hooks_.predecessor(); }
  bool awaits_release() const override { return inner_hooks_.awaits_release(); }
  void set_time(log_time now) override {
    if (reached_ >= held_) inner_->set_time(now);
  }
  log_time time_of_state() const override { return inner_->time_of_state(); }
  log_time due() const override { return inner_->due(); }
  void set_clock(log_time now) override { inner_->set_clock(now); }
  std::optional<operations> operation_counts() const override {
    return inner_->operation_counts().value_or(operations{.writes = commands_});
  }
  bool took_effect(log_index at, std::string_view command) const override {
    return !header_in(command) && !repeats_.has(at);
  }
  log_index effects_known_from() const override {
    return std::max(log_index(repeats_.known_from), inner_hooks_.effects_known_from());
  }
  effect_reader begin_reading_effects(log_index from) const override {
    return inner_hooks_.begin_reading_effects(from);
  }
  void forget_effects(log_index up_to) override { inner_hooks_.forget_effects(up_to); }
  log_index unreadable_up_to() const override { return inner_hooks_.unreadable_up_to(); }
  log_index applied() const override { return storage_ != nullptr ? held_ : log_index(); }
  std::optional<log_index> applied_inside() const override { return held_; }
  void skip(log_index last) override;
  bool blocks() const override { return inner_->blocks(); }
  absl::StatusOr<bool> remove_erased() override { return inner_->remove_erased(); }

 private:
  // The bundle that is being applied. The node may divide a bundle among several calls of apply().
  struct open_bundle {
    log_index header_at;
    uint32_t left = 0;
    bool is_new = false;
    frames results;        // of a new bundle: the results collected so far
    frames_view repeated;  // of a repeated bundle: the stored results not yet returned
  };

  // What becomes of each proposed command, as far as the session table can tell before it is
  // logged.
  struct forecast {
    enum class role : uint8_t { header, passed, dropped };

    // Adds nothing unless `of_passed` has one for each command in `passed`.
    void add_replacements(frames_view commands, frames_view of_passed, frames& into) const;

    std::vector<role> roles;
    frames passed;  // to the inner machine
  };

  forecast foresee(frames_view commands);
  void begin_bundle(const bundle_header& h, log_index at, frames& results);
  void continue_bundle(log_index first, frames_view commands, frames& results);
  void add_results(uint32_t count, frames_view results);
  void apply_to_inner(log_index first, frames_view commands, frames& results);
  void skip_in_inner(log_index last);
  bool load(const session_storage::records& all);

  std::shared_ptr<machine> inner_;
  wrapper_hooks& inner_hooks_ = hooks_of(*inner_);
  result_hasher results_{*inner_};
  session_storage* const storage_;  // null if the inner machine is no session_storage
  const log_index held_;            // the inner machine's applied index at the start
  const machine_version since_;
  bool active_;
  bool loaded_ = true;  // false if the records in `storage_` could not be read
  log_index reached_;   // the last entry that was applied or skipped here; may be before `held_`
  session_table table_;
  repeat_log repeats_;
  open_bundle bundle_;
  uint64_t commands_ = 0;
};

// Consumes the deduplicator's sections, so that only the inner machine's snapshot remains.
absl::Status skip_sessions(section_reader& from);

}  // namespace troupe
