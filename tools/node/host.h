// One node of this process with all that it needs: actor system, disk, network and Redis gateway.
#pragma once

#include <functional>
#include <memory>

#include "absl/status/statusor.h"
#include "actors/raft.h"
#include "tools/node/options.h"

namespace troupe::tools {

class host {
 public:
  // Called from any thread.
  struct events {
    std::function<void()> failed;  // the node ended by itself: its disk failed
    std::function<void()> joined;  // the node is a member of the cluster that it joins (join.h)
  };

  // The node serves when this returns. After an error the data directory may exist and hold its
  // first membership. kAborted: the node had started and then ended by itself, as it may at any
  // time.
  static absl::StatusOr<std::unique_ptr<host>> start(const node_flags& flags, events on);
  // Why the node could not start with its data directory. Changes nothing, and opens no database.
  static absl::Status check(const node_flags& flags);
  // Whether the node is still joining a cluster. `joined` is called when it is a member.
  virtual bool joining() const = 0;
  // Whether the node knows the leader right now.
  virtual bool leader_known() = 0;
  // Whether the node answers within `patience`.
  virtual bool answers(duration patience) = 0;
  // Prepares the node to end: transfers the leadership if it leads, then answers what its clients
  // have asked. Each of the two steps takes two election timeouts at most.
  virtual void retire() = 0;
  // Ends the node; its files are flushed and closed.
  virtual ~host() = default;
};

}  // namespace troupe::tools
