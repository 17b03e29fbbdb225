#include "actors/hosts/routing.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <xxhash.h>

#include "actors/protocol/messages/addressing.h"
#include "actors/protocol/messages/lifetime.h"
#include "caf/actor_cast.hpp"

namespace troupe {
namespace {

// Calls `visit` with the request in `m`, if it has one.
template <class Visit, class... Exchange>
void visit_request(caf::message& m, exchange_list<Exchange...> /*all*/, Visit visit) {
  static_cast<void>(((m.match_elements<typename Exchange::request>() &&
                      (visit(m.get_mutable_as<typename Exchange::request>(0)), true)) ||
                     ...));
}

template <class Request>
bool is_for_other_cluster(const Request& m, const cluster_identity& own) {
  if constexpr (names_cluster_map<Request>) return own.is_foreign(m.directory_id);
  return false;
}

template <class Request>
auto refusal_of_other_cluster(const Request& m) {
  auto refusal = no_replica(m);
  if constexpr (std::is_same_v<Request, admin_request>)
    refusal.why = "it belongs to another cluster";
  return refusal;
}

class group_proxy final : public compat::proxy {
 public:
  group_proxy(caf::actor_config& config, group_id group, caf::strong_actor_ptr host,
              std::shared_ptr<void> keep, std::shared_ptr<const cluster_identity> cluster)
      : proxy(config),
        group_(group),
        host_(std::move(host)),
        keep_(std::move(keep)),
        cluster_(std::move(cluster)) {}

 private:
  // An exit message is for this group's use of the link, and must not end it for the others.
  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override {
    bool is_request = false;
    visit_request(m, exchanges(), [&](auto& request) {
      address(request);
      is_request = true;
    });
    if (is_request) compat::enqueue(host_, std::move(sender), id, std::move(m), where);
  }

  template <class Request>
  void address(Request& m) const {
    if (group_) m.group = group_;
    if constexpr (names_cluster_map<Request>)
      if (cluster_) m.directory_id = cluster_->cluster_map_id();
  }

  const group_id group_;
  const caf::strong_actor_ptr host_;
  const std::shared_ptr<void> keep_;
  const std::shared_ptr<const cluster_identity> cluster_;
};

}  // namespace

group_id id_of_group(std::string_view name) {
  return group_id(std::max<uint64_t>(XXH3_64bits(name.data(), name.size()), 1));
}

uint64_t identity_of_group(std::string_view name, uint64_t generation) {
  return XXH3_64bits_withSeed(name.data(), name.size(), generation);
}

peer_actor addressed_to(group_id group, const peer_actor& host, std::shared_ptr<void> keep,
                        std::shared_ptr<const cluster_identity> cluster) {
  const auto target = caf::actor_cast<caf::strong_actor_ptr>(host);
  return caf::actor_cast<peer_actor>(compat::make_proxy<group_proxy>(
      *target->home_system, group, target, std::move(keep), std::move(cluster)));
}

server_actor router::make(caf::actor_system& system,
                          std::shared_ptr<const cluster_identity> cluster) {
  return caf::actor_cast<server_actor>(compat::make_proxy<router>(system, std::move(cluster)));
}

router& router::of(const server_actor& handle) {
  return *static_cast<router*>(caf::actor_cast<caf::abstract_actor*>(handle));
}

void router::open(const caf::strong_actor_ptr& coordinator, const caf::strong_actor_ptr& registry) {
  const std::lock_guard lock(mutex_);
  coordinator_ = coordinator;
  registry_ = registry;
}

void router::set_server(group_id group, const server_actor& server) {
  auto other = caf::actor_cast<caf::strong_actor_ptr>(server);
  auto& [mutex, servers] = stripe_of(group);
  const std::lock_guard lock(mutex);
  servers[group.value].swap(other);
  if (!server) servers.erase(group.value);
}

// The last handle of an actor runs its destructor, so they are dropped without the lock.
void router::close() {
  std::vector<decltype(stripe::servers)> dropped_servers;
  for (auto& [mutex, servers] : stripes_) {
    const std::lock_guard lock(mutex);
    dropped_servers.push_back(std::exchange(servers, {}));
  }
  std::unique_lock lock(mutex_);
  const auto dropped =
      std::pair(std::exchange(coordinator_, nullptr), std::exchange(registry_, nullptr));
  lock.unlock();
  kill_proxy(nullptr, caf::exit_reason::user_shutdown);
}

template <class Request>
caf::strong_actor_ptr router::receiver_of(const Request& m) {
  if constexpr (std::is_same_v<Request, admin_request>)
    if (const auto* command = std::get_if<host_command>(&m.command)) {
      const std::lock_guard lock(mutex_);
      return command->is_pulse ? coordinator_ : registry_;
    }
  auto& [mutex, servers] = stripe_of(m.group);
  const std::lock_guard lock(mutex);
  const auto found = servers.find(m.group.value);
  return found == servers.end() ? nullptr : found->second;
}

void router::forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
                     compat::context* where) {
  caf::strong_actor_ptr receiver;
  // A link or the listener has failed (lifetime::escalate), and the host exits with its registry.
  if (m.match_elements<caf::exit_msg>() &&
      lifetime::is_exception(m.get_as<caf::exit_msg>(0).reason)) {
    const std::lock_guard lock(mutex_);
    receiver = registry_;
  }
  const auto refuse = [&](auto refusal) {
    // An actor exits on an error that answers no request.
    if (sender && (id.is_request() || !std::is_same_v<decltype(refusal), caf::error>))
      compat::enqueue(sender, nullptr, id.response_id(), std::move(refusal), where);
  };
  visit_request(m, exchanges(), [&](const auto& request) {
    if (is_for_other_cluster(request, *cluster_)) return refuse(refusal_of_other_cluster(request));
    receiver = receiver_of(request);
    if (!receiver) refuse(no_replica(request));
  });
  if (receiver) compat::enqueue(receiver, std::move(sender), id, std::move(m), where);
}

}  // namespace troupe
