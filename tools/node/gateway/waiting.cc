#include "tools/node/gateway/waiting.h"

#include <utility>

#include "caf/send.hpp"
#include "tools/node/gateway/client.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::tools {

waiting::waiting(caf::io::broker* self, node_id node, std::shared_ptr<kv::invitations> machine)
    : self_(self), machine_(std::move(machine)) {
  if (!machine_) return;
  machine_->tell([to = caf::actor_cast<caf::weak_actor_ptr>(self), node](uint64_t who) {
    const bool own = kv::node_part(who) == kv::client_number(node, 0);
    if (!own && who != kv::invitations::everybody) return;
    if (const auto gateway = caf::actor_cast<caf::actor>(to))
      caf::anon_send(gateway, invited_atom(), who);
  });
}

waiting::~waiting() {
  if (machine_) machine_->tell(nullptr);
}

waiting::number waiting::enter(client& who, redis::blocking_command::time longest) {
  all_[++last_] = &who;
  if (longest.count() > 0) self_->delayed_send(self_, longest, timeout_atom(), last_);
  return last_;
}

void waiting::on_timeout(number wait) {
  if (const auto found = all_.find(wait); found != all_.end()) found->second->on_timeout();
}

}  // namespace troupe::tools
