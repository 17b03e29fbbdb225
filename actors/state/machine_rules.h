// The version that a machine follows as it goes through snapshots and log.
#pragma once

#include <algorithm>
#include <string>

#include "actors/machine.h"
#include "proto/batch.h"

namespace troupe {

// Exceptions of the machine pass through.
class machine_rules {
 public:
  explicit machine_rules(machine& of) : machine_(&of), supported_(of.supported_versions()) {}

  machine_version version() const { return version_; }
  // False in a new log, until it has switched to the oldest version of the machine.
  bool supported() const { return supported_.contains(version_); }

  // Why the machine cannot have a state of this version; empty: it can.
  std::string obstacle(machine_version v) const {
    if (supported_.contains(v)) return "";
    return "requires machine version " + std::to_string(v.value) + "; this program supports " +
           supported_.text();
  }
  // The same for a batch. `held`: the machine's own disk has it already.
  std::string obstacle(const batch& b, bool held) const {
    const auto next = std::max(version_, switch_in(b).value_or(version_switch()).to);
    if (next > supported_.newest) return obstacle(next);
    return b.kind() == batch_kind::commands && !held ? obstacle(version_) : "";
  }

  void set(machine_version v) {
    version_ = v;
    if (supported()) machine_->set_version(v);
  }
  // Switches if the batch says so.
  void follow(const batch& b, bool held) {
    const auto next = switch_in(b);
    if (!next || next->to <= version_) return;
    const auto from = held ? next->to : std::max({version_, next->from, supported_.oldest});
    for (set(std::min(from, next->to)); version_ < next->to; machine_->migrate(version_))
      set(version_.next());
  }

 private:
  machine* machine_;
  version_range supported_;
  machine_version version_;
};

}  // namespace troupe
