// All of entities: what entity.h and tasks.h have, the steps of spawn_entities for a host that has
// other groups too, and the parts for the test kit. It also includes all of replicated.h.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <absl/status/status.h>

#include "entities/local_shard.h"
#include "entities/tasks/worker_tasks.h"
#include "entity.h"
#include "entity_client.h"
#include "replicated.h"
#include "tasks.h"

namespace troupe {
namespace entity_detail {

group_kind kind_of(const actor_description& shard);
absl::Status create_shards(const group_host& host, const actor_description& what, size_t shards);

}  // namespace entity_detail

// For start_group_host. A later release of the program may append types to `Es`.
template <class... Es>
group_kind entity_kind() {
  return entity_detail::kind_of(entity_detail::shard_description<Es...>());
}

// Creates the shards that do not exist, and blocks like spawn_replicated.
// Each host may call it at each start. kAlreadyExists if the cluster has another number of shards.
template <class... Es>
absl::Status create_entity_shards(const group_host& host) {
  return entity_detail::create_shards(host, entity_detail::shard_description<Es...>(),
                                      entity_detail::shard<Es...>::count);
}

// -- for tests of the library ---------------------------------------------------------------------

// One shard that takes all keys, without sessions. Nothing delivers its calls.
template <class... Es>
std::shared_ptr<machine> machine_of_entities() {
  return entity_detail::machine_of_all_keys(entity_detail::shard_description<Es...>());
}

// A command or query of that machine.
template <class E, class M>
std::string entry_for_entity(std::string key, M message) {
  static_assert(messages_of<E>::template has<M>, "list this type in `messages`");
  return entry_of(entity_detail::request_to<E, M>{std::move(key), {}, std::move(message)});
}

// Entities for a unit test: in the caller's thread, without an actor system, and in virtual time.
// The handlers run as at a leader, with the same limits.
template <class... Es>
class entity_world {
 public:
  explicit entity_world(std::chrono::sys_time<timer_delay::exact_ms> start =
                            std::chrono::sys_seconds(std::chrono::seconds(1'800'000'000)))
      : shard_(entity_detail::shard_description<Es...>(),
               log_time(timer_delay::of(start.time_since_epoch()).ms)) {}

  // Returns the handler's value or error, after all calls and responses that follow are handled.
  // Throws std::runtime_error if those never end.
  template <class E, class M, class Handler = entity_detail::handler_of<E, M>>
  caf::expected<typename Handler::stored_value> ask(std::string key, M message) {
    static_assert(types<Es...>::template has<E>, "this type is none of the world's entities");
    const auto entry = entry_for_entity<E>(std::move(key), std::move(message));
    const auto result = shard_.ask(entry);
    if (auto value = value_in_result<typename Handler::stored_value>(result))
      return *std::move(value);
    return error_in(result);
  }

  // With reflect.h: `world.ask<counter>("k").add(5)`, which returns what a client's `get()` does.
  template <class E>
  [[nodiscard]] auto ask(std::string key) {
    return reflection_hooks::caller_of<E, messages_of<E>>(
        [to = client<E>(), key = std::move(key)](auto m) {
          return to.call(key, std::move(m)).get();
        });
  }

  // For a worker that calls entities. Each call is answered at once, also one that would wait.
  template <class E>
  entity_client<E> client() {
    static_assert(types<Es...>::template has<E>, "this type is none of the world's entities");
    return entity_client<E>(entity_detail::call_route(
        [this](const auto& entry, const auto& key) { return shard_.ask(entry, key); }));
  }

  // Lets time pass, at least a millisecond. Each timer fires at its time, and its calls are handled
  // then.
  template <class Rep, class Period>
  void advance(std::chrono::duration<Rep, Period> by) {
    shard_.advance_to(now() + timer_delay::of(by).ms);
  }
  // Gives the pending tasks of this type to `work`, and returns their number. That is a function as
  // for serve_tasks, or one of `(id, task)`. Its error counts as the last attempt's.
  template <class T, class Work>
  size_t run_tasks(Work work) {
    return shard_.run_tasks(id_of<T>(), [&](const std::string& id, std::string_view bytes) {
      if constexpr (std::invocable<Work&, const std::string&, const T&>) {
        const auto task = codec::decode_stored<T>(bytes).value();
        return entity_detail::result_of_work<T>([&] { return work(id, task); });
      } else {
        const std::atomic<bool> should_stop = false;
        return entity_detail::call_task_function<T>(std::ref(work), bytes, {id, 1, should_stop});
      }
    });
  }

  // The same for all tasks that `worker` takes, which is one as for `serve`.
  template <class Worker>
  size_t run_tasks(Worker worker) {
    size_t count = 0;
    entity_detail::for_each_task_of<Es...>(std::move(worker), [&]<class T>(types<T>, auto work) {
      count += this->run_tasks<T>(std::move(work));
    });
    return count;
  }

  // What `ctl failures` would list: the timers, responses and calls that keep failing.
  std::vector<std::string> failures() { return shard_.failures(); }
  log_time now() const { return shard_.now(); }

 private:
  entity_detail::local_shard shard_;
};

}  // namespace troupe
