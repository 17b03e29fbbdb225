// For a machine whose commands have types: what the nodes need in order to keep a command out of
// the log that a member could not read. Replicated actors have one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "../proto/frames.h"
#include "../proto/ids.h"

namespace troupe {

// Any thread may call it.
class command_format {
 public:
  // The members besides the leader.
  struct readers {
    // Of those that have answered and run this program. Empty text: a release that has none.
    std::map<node_id, std::string> descriptions;
    // All have answered, or the cluster is new; and it may begin to log what earlier releases
    // cannot read.
    bool may_upgrade = false;
  };
  // Returns what to log in place of the commands, one for each; nothing if they stay as they are.
  using filter = std::function<std::optional<frames>(frames_view commands)>;

  virtual ~command_format() = default;

  // Not empty, and equal at nodes with equal types.
  virtual const std::string& description() const = 0;
  // Whether a node with that description has no command in common with this one.
  virtual bool is_other_program(std::string_view description) const = 0;
  // Why this program could not read what such a node writes; empty: it could.
  virtual std::string why_unreadable(std::string_view description) const = 0;
  // The leader passes all proposed commands through it. It must not outlive this object.
  virtual filter filter_for(const readers& members) const = 0;
};

}  // namespace troupe
