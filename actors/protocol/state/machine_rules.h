// What a machine gets as it goes through snapshots and log: its version, the time, and the
// commands.
#pragma once

#include <algorithm>
#include <mutex>
#include <string>

#include "actors/core/timekeeper.h"
#include "actors/machine.h"
#include "actors/node_config.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "actors/protocol/recorder/result_hasher.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "proto/batch.h"
#include "proto/trace.h"

namespace troupe {

// Exceptions of the machine pass through. `held` means that the machine's own disk has a batch
// already.
class machine_rules {
 public:
  // Both outlive this object.
  machine_rules(machine& of, const node_config& config)
      : machine_(&of),
        hooks_(&hooks_of(of)),
        config_(&config),
        supported_(of.supported_versions()),
        results_(of) {}

  machine_version version() const { return version_; }
  // False in a new log, until it has switched to the oldest version of the machine.
  bool supported() const { return supported_.contains(version_); }
  bool is_newest() const { return version_ >= supported_.newest; }

  // Why the machine cannot have a state of this version; empty: it can.
  std::string obstacle(machine_version v) const {
    if (supported_.contains(v)) return "";
    return "requires machine version " + std::to_string(v.value) + "; this program supports " +
           supported_.text();
  }
  // The same for a batch. Commands need the present rules, and so does the migration of a state.
  std::string obstacle(const batch& b, bool held) const {
    const auto next = switch_in(b).value_or(version_switch());
    if (const auto to = std::max(version_, next.to); to > supported_.newest) return obstacle(to);
    const bool migrates = has_state_ && next.to > std::max(version_, next.from);
    return !held && (b.kind() == batch_kind::commands || migrates) ? obstacle(version_) : "";
  }

  // The machine has, or gets, the state of a snapshot of this version.
  void restore(machine_version v) {
    has_state_ = true;
    set(v);
  }
  // Tells the machine its version again.
  void remind() { set(version_); }
  // Precondition: the batch has a time.
  void tell_time(const batch& b) {
    hooks_->set_leader(b.leader(),
                       b.kind() == batch_kind::blank && *b.entries().begin() == core::outage_entry);
    machine_->set_time(b.time());
  }
  // Called for each batch before it is applied. Switches if the batch says so.
  void follow(const batch& b, bool held) {
    has_state_ |= b.kind() == batch_kind::commands;
    const auto next = switch_in(b);
    if (!next || next->to <= version_) return;
    const auto from = held ? next->to : std::max({version_, next->from, supported_.oldest});
    set(std::min(from, next->to));
    while (version_ < next->to) {
      set(version_.next());
      machine_->migrate(version_);
    }
  }
  // The result of a skipped entry is empty.
  void apply(log_index first, frames_view commands, frames& results) {
    const auto& skipped = config_->skip_entries;
    const bool is_doubted = first <= doubted_.last && first + commands.size() > doubted_.first;
    if (!config_->log_each_entry && !is_doubted && skipped.lower_bound(first) == skipped.end())
      return apply_together(first, commands, results);
    for (; !commands.empty(); first = first.next()) {
      const auto one = take_front(commands, 1);
      if (skipped.contains(first)) {
        TROUPE_EVENT(warn) << "skipping entry " << first;
        machine_->skip(first);
        results.add({});
        continue;
      }
      if (config_->log_each_entry)
        apply_logged(first, one, results);
      else
        apply_together(first, one, results);
    }
  }
  // The last process has ended in these entries. They are applied one by one, so that another
  // failure names the entry.
  void doubt(const core::entry_range& entries) { doubted_ = entries; }
  // Call it after each batch.
  uint64_t take_checksum() { return results_.take(); }

 private:
  void apply_together(log_index first, frames_view commands, frames& results) {
    machine_activity::on_entries(first, first + (commands.size() - 1));
    results_.apply(first, commands, results);
  }
  // No activity records the replay of a seed. So the groups of a process take turns there, and the
  // last line before a crash names its cause.
  void apply_logged(log_index at, frames_view command, frames& results) {
    static std::mutex turn;
    std::unique_lock lock(turn, std::defer_lock);
    if (machine_activity::current() == nullptr) lock.lock();
    TROUPE_EVENT(warn) << "applying entry " << at;
    apply_together(at, command, results);
  }
  void set(machine_version v) {
    version_ = v;
    if (supported()) machine_->set_version(v);
  }

  machine* machine_;
  wrapper_hooks* hooks_;
  const node_config* config_;
  version_range supported_;
  result_hasher results_;
  core::entry_range doubted_;
  machine_version version_;
  bool has_state_ = false;
};

}  // namespace troupe
