// The machine of the simulation: a list to which every command adds itself, and a hash over all of
// it.
//
// A command is a unique number and padding. Its result is an entry, and so is that of any query:
// the length of the list and its hash. So the oracle knows exactly which state a client saw.
//
// Another machine may live in it, as a guest. All other commands and queries are for the guest.
#pragma once

#include <deque>
#include <functional>

#include "actors/machine.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe::sim {

struct entry {
  uint64_t position = 0;  // 1 is the first; 0 for the empty list
  uint64_t state = 0;     // a hash over all commands up to here

  bool operator==(const entry&) const = default;
};

std::string encode_command(uint64_t command, size_t padding);
// 0 for bytes that are no command.
uint64_t decode_command(std::string_view bytes);
std::string encode_entry(const entry& e);
entry decode_entry(std::string_view bytes);

class ledger final : public machine, public wrapper_hooks {
 public:
  // The whole state.
  struct state {
    log_index applied;
    entry last;
    log_index last_index;  // the index of `last`
  };
  using observer = std::function<void(log_index, uint64_t command, const entry&)>;
  using restore_observer = std::function<void(log_index, const entry&)>;

  // `least`: the least size of a snapshot, in bytes.
  explicit ledger(observer o, restore_observer r = nullptr, size_t least = 0)
      : observer_(std::move(o)), restored_(std::move(r)), least_(least) {}
  // This machine keeps its state over restarts, and begins with `left`.
  void keep(const state& left);
  // The states that this machine had in this process and may have after a crash, oldest first.
  const std::deque<state>& past() const { return past_; }
  // Something is due so long after a command; 0: nothing ever is.
  void remind_after(uint64_t ms) { remind_after_ = ms; }
  // Some snapshots have padding, like those of larger states, but less than so many bytes.
  void pad_below(size_t bytes) { padding_ = bytes; }
  // The guest keeps no state over restarts. None of its commands looks like a number below 2^24.
  void host(std::shared_ptr<machine> guest) { guest_ = std::move(guest); }
  // Without a guest, the ledger is the same in all these versions.
  void support(version_range versions) { versions_ = versions; }
  // Its process has ended: the observers are not called any more.
  void detach() { observer_ = nullptr, restored_ = nullptr; }

  void apply(log_index first, frames_view commands, frames& results) override;
  void query(std::string_view question, frames& results) override;
  void evaluate(moment now, frames_view commands, frames& replacements) override;
  evaluated_commands evaluate_outcomes(moment now, const command_format::readers& members,
                                       frames_view commands) override;
  // A snapshot has the last entry and its index.
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status restore(snapshot_source& from) override;
  // The digest, the checksum and the versions are the guest's.
  std::unique_ptr<digest_source> begin_digest() override {
    return guest_ ? guest_->begin_digest() : nullptr;
  }
  version_range supported_versions() const override {
    return guest_ ? guest_->supported_versions() : versions_;
  }
  machine_version oldest_served_version() const override {
    return guest_ ? guest_->oldest_served_version() : versions_.oldest;
  }
  std::optional<uint64_t> take_checksum() override {
    return guest_ ? guest_->take_checksum() : std::nullopt;
  }
  std::shared_ptr<const command_format> format() const override;
  void set_version(machine_version now) override {
    if (guest_) guest_->set_version(now);
  }
  void migrate(machine_version to) override {
    if (guest_) guest_->migrate(to);
  }
  log_index applied() const override { return keeps_ ? applied_ : log_index(); }
  void skip(log_index last) override;
  void set_time(log_time now) override;
  log_time due() const override;
  void set_clock(log_time now) override;
  log_time time() const { return time_; }

  const entry& last() const { return last_; }
  log_index last_index() const { return last_index_; }
  // The last entry of the log that it has seen.
  log_index reached() const { return applied_; }

 private:
  bool is_for_guest(std::string_view command) const;
  frames commands_of_guest(frames_view commands) const;
  frames with_replacements(frames_view commands, frames_view of_guest) const;
  void apply_one(log_index at, std::string_view command, frames& results);
  void note();

  observer observer_;
  restore_observer restored_;
  std::shared_ptr<machine> guest_;
  version_range versions_;
  uint64_t remind_after_ = 0;
  log_time time_, due_;
  size_t least_;
  size_t padding_ = 100'000;
  entry last_;
  log_index last_index_;
  log_index applied_;
  bool keeps_ = false;
  std::deque<state> past_;
};

}  // namespace troupe::sim
