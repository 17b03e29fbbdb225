// The version that a machine follows as it goes through snapshots and log.
#pragma once

#include <algorithm>
#include <string>

#include "actors/machine.h"
#include "proto/batch.h"

namespace troupe {

// Exceptions of the machine pass through. `held` means that the machine's own disk has a batch
// already.
class machine_rules {
 public:
  explicit machine_rules(machine& of) : machine_(&of), supported_(of.supported_versions()) {}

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

 private:
  void set(machine_version v) {
    version_ = v;
    if (supported()) machine_->set_version(v);
  }

  machine* machine_;
  version_range supported_;
  machine_version version_;
  bool has_state_ = false;
};

}  // namespace troupe
