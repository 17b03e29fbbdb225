#include "actors/network/transport/inbox.h"

#include "caf/send.hpp"

namespace troupe {

void transport_inbox::add(uint64_t number, const caf::actor& receiver) {
  {
    const std::lock_guard lock(mutex_);
    receivers_[number] = receiver.address();
  }
  receiver->attach_functor([me = shared_from_this(), number] {
    const std::lock_guard lock(me->mutex_);
    me->receivers_.erase(number);
  });
}

caf::actor transport_inbox::find(uint64_t number) {
  const std::lock_guard lock(mutex_);
  auto it = receivers_.find(number);
  if (it == receivers_.end()) it = receivers_.find(acceptor);
  return it == receivers_.end() ? nullptr : caf::actor_cast<caf::actor>(it->second);
}

void transport_inbox::deliver(std::string_view bytes) {
  const size_t cost = bytes.size() + sizeof(envelope);
  const std::shared_ptr<void> counted(
      nullptr, [me = shared_from_this(), cost](void*) { me->bytes_ -= cost; });
  const size_t total = bytes_ += cost;
  auto e = total <= 2 * max_request_bytes ? unpack(bytes) : std::nullopt;
  if (!e || (e->head.kind() == proto::Envelope::REQUEST && total > max_request_bytes)) return;
  e->counted = counted;
  const auto receiver = find(e->head.to());
  caf::anon_send(receiver, *std::move(e));
}

}  // namespace troupe
