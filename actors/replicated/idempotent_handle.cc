// A handle that adds an idempotency key to each request.
#include <utility>

#include "actors/programs/sessions/idempotent_message.h"
#include "actors/replicated_actor.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/actor_cast.hpp"

namespace troupe {
namespace {

class idempotent_handle final : public compat::proxy {
 public:
  idempotent_handle(caf::actor_config& config, caf::strong_actor_ptr to, std::string key)
      : proxy(config), to_(std::move(to)), key_(std::move(key)) {}

 private:
  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override {
    compat::enqueue(to_, std::move(sender), id, idempotent_message(std::move(m), key_), where);
  }

  const caf::strong_actor_ptr to_;
  const std::string key_;
};

}  // namespace

caf::actor untyped::with_idempotency_key(const caf::actor& handle, std::string key) {
  if (!handle) return handle;
  return caf::actor_cast<caf::actor>(compat::make_proxy<idempotent_handle>(
      handle.home_system(), caf::actor_cast<caf::strong_actor_ptr>(handle), std::move(key)));
}

}  // namespace troupe
