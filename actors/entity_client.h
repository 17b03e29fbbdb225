// Calls to entities from any thread or process, without CAF's API.
// tools/docs/reference/plain-structs.md is the manual.
//
//   const troupe::entity_client<counter> counters({"127.0.0.1:7201"});
//   std::expected<int64_t, troupe::call_error> sum = counters["k"].add(5).get();  // with reflect.h
//   sum = counters.call("k", add{5}).get();                              // with a message struct
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "entities/client/call_route.h"
#include "entity.h"

namespace troupe {

template <class W, class M>
struct start_and_send;

// Cheap to copy, and thread safe. Calls take effect exactly once, and those of a client and its
// copies for one key in their order. They wait for their shard and its leader.
template <class E>
class entity_client {
 public:
  // The client keeps the host running.
  explicit entity_client(const group_host& host) : route_(connect(host), host.request_timeout()) {}
  // In a process without a host. `addresses` are those of some hosts. If one is malformed, or an
  // option is wrong, each call says so.
  explicit entity_client(const std::vector<std::string>& addresses,
                         const client_options& options = {})
      : route_(connect(entity_detail::system_of_clients(), addresses, options),
               options.request_timeout) {}

  template <class M>
  auto call(std::string key, M message) const {
    static_assert(messages_of<E>::template has<M>, "list this type in `messages`");
    using request = entity_detail::request_to<E, M>;
    auto entry = entry_of(request{key, {}, std::move(message)});
    if (!is_readable<request>(entry)) entry.clear();
    using value = typename entity_detail::handler_of<E, M>::value;
    return pending_call<value>(route_.send(std::move(key), std::move(entry), typeid(value)));
  }
  // With reflect.h: an object that has the methods of `E`.
  [[nodiscard]] auto operator[](std::string key) const {
    return reflection_hooks::caller_of<E, messages_of<E>>(
        [self = *this, key = std::move(key)](auto m) { return self.call(key, std::move(m)); });
  }

  // These two are for a workflow. The object of the first has the messages that `may_start_run`.
  template <entity_detail::is_workflow Run = E>
  [[nodiscard]] auto start_and(std::string key, typename Run::workflow_input input) const {
    return reflection_hooks::caller_of<E, messages_of<E>>(
        [self = *this, key = std::move(key), input = std::move(input)]<class M>(M message) {
          using both = start_and_send<typename Run::workflow_input, M>;
          static_assert(messages_of<E>::template has<both>, "this message needs `may_start_run`");
          return self.call(key, both{input, std::move(message)});
        });
  }
  template <entity_detail::is_workflow Run = E>
  pending_call<run_page> list_runs(const troupe::list_runs& what = {}) const {
    return pending_call<run_page>(
        route_.send(what, entity_detail::query_for_runs(log_name_of<Run>(), what)));
  }

  // A client for one write. Within the `idempotency_window`, a write with the same key gets the
  // first one's result and has no effect, from whichever process it comes.
  [[nodiscard]] entity_client with_idempotency_key(std::string key) const {
    return entity_client(route_.with_idempotency_key(std::move(key)));
  }
  // A client for reads, which answers as soon as there is a result, such as that of a workflow.
  // After `timeout` it gives the last answer. The rest is as in waiting.h.
  [[nodiscard]] entity_client with_wait(duration timeout) const {
    return entity_client(route_.with_wait(
        timeout, [](const std::string&) { return true; }, typeid(void)));
  }
  // The same until `is_met(result)`. It names the type of its parameter, and runs in any thread.
  template <class Condition>
  [[nodiscard]] entity_client with_wait(duration timeout, Condition is_met) const {
    return wait_for(timeout, std::function(std::move(is_met)));
  }

 private:
  template <class... Es>
  friend class entity_world;

  template <class Parameter, class R = std::remove_cvref_t<Parameter>>
  entity_client wait_for(duration timeout, std::function<bool(Parameter)> is_met) const {
    return entity_client(route_.with_wait(
        timeout,
        [is_met = std::move(is_met)](const auto& bytes) {
          return is_met(codec::decode_stored<R>(bytes).value());
        },
        typeid(R)));
  }

  explicit entity_client(entity_detail::call_route route) : route_(std::move(route)) {}

  static absl::StatusOr<caf::actor> connect(auto&... where) {
    static const auto& description = describe(messages_of<E>());
    return entity_detail::connect_router(description, entity_detail::shard_count<E>(), where...);
  }

  template <class... Ms>
  [[gnu::cold]] static const actor_description& describe(types<Ms...> /*all*/) {
    description_builder b(entity_detail::kind_of_shards(entity_detail::shard_count<E>()));
    (add_request<Ms>(b), ...);
    if constexpr (entity_detail::is_workflow<E>) b.add_kind(entity_detail::run_listing_kind<E>());
    b.fields().logs_outcomes = true;
    return b.fields();
  }
  template <class M>
  static void add_request(description_builder& b) {
    using request = entity_detail::request_to<E, M>;
    using handler = entity_detail::handler_of<E, M>;
    b.add_request(described_type::of<request>(),
                  codec::description_of<typename handler::stored_value>(),
                  entity_detail::encoded_request_kind(handler::is_read, [](const auto& m) {
                    return entity_detail::type_of_request(m) == id_of<request>();
                  }));
  }

  entity_detail::call_route route_;
};

}  // namespace troupe
