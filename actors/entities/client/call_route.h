// An entity_client without its types. The caller encodes, so only strings pass through CAF, and no
// type of the program needs an id on CAF 1.x.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <typeinfo>
#include <vector>

#include <absl/status/statusor.h>
#include <caf/actor.hpp>

#include "../../programs/description_builder.h"
#include "../program/run_listing.h"
#include "pending_call.h"

namespace troupe::entity_detail {

// Thread safe.
class call_route {
 public:
  // It gets the bytes of a result, and returns whether the wait is over.
  using condition = std::function<bool(const std::string& result)>;

  // Each call of a route without a router fails with that reason.
  call_route(const absl::StatusOr<caf::actor>& router, duration request_timeout);

  // For an entity_world. It returns the result at once, so nothing waits.
  using local_target = std::function<std::string(
      const std::string& entry, const std::optional<std::string>& idempotency_key)>;
  explicit call_route(local_target run);

  // An empty `entry` stands for a message that could not be decoded again.
  std::shared_ptr<open_call> send(std::string key, std::string entry,
                                  const std::type_info& result) const;
  // `query` is the same for a shard.
  std::shared_ptr<open_call> send(const list_runs& what, const std::string& query) const;
  call_route with_idempotency_key(std::string key) const;
  // `result` is the type that the condition decodes; `void` if it takes any.
  call_route with_wait(duration timeout, condition is_met, const std::type_info& result) const;

 private:
  std::shared_ptr<open_call> new_call() const;
  std::optional<call_error> refusal_of_any_call() const;
  void send_to(const caf::actor& router, caf::message request,
               std::shared_ptr<open_call> call) const;

  local_target local_;  // in place of a router
  absl::StatusOr<caf::actor> router_ = caf::actor();
  caf::actor waiting_;  // the router behind a wait; null unless the route waits
  caf::strong_actor_ptr sender_;
  const std::type_info* awaited_ = &typeid(void);
  duration timeout_ = {}, wait_ = {};
  std::optional<std::string> idempotency_key_;
};

// The actor system of the clients that have no host. It lives until the process ends.
caf::actor_system& system_of_clients();

// For the description of a route's requests, which are `(key, entry)`.
type_hash type_of_request(const compat::content& m);
request_kind encoded_request_kind(bool is_read, bool (*matches)(const compat::content& m));

}  // namespace troupe::entity_detail
