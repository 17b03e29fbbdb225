// Clients of this node that wait for elements, as after BLPOP. The machine says when they are to
// ask again (kv/engine/lines.h), and this object when they have waited for long enough.
//
// Belongs to the gateway, which passes on what happens.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "caf/io/broker.hpp"
#include "proto/ids.h"
#include "tools/node/gateway/connection/blocking_command.h"
#include "tools/node/kv/engine/invitations.h"

namespace troupe::tools {

class client;

class waiting {
 public:
  // Names one time that a client waits; 0: none.
  using number = uint64_t;

  // Without `machine`, clients only wait until their time is over.
  waiting(caf::io::broker* self, node_id node, std::shared_ptr<kv::invitations> machine);
  ~waiting();

  number enter(client& who, redis::blocking_command::time longest);
  void leave(number wait) { all_.erase(wait); }
  size_t size() const { return all_.size(); }

  void on_timeout(number wait);

 private:
  caf::io::broker* self_;
  const std::shared_ptr<kv::invitations> machine_;
  number last_ = 0;
  std::map<number, client*> all_;
};

// Messages to the gateway: a client is invited, named by its kv::client_number, or its time is
// over.
using invited_atom = caf::wait_for_atom;
using timeout_atom = caf::timeout_atom;

}  // namespace troupe::tools
