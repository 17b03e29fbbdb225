// The function or actor that carries out one type of task, without that type. ../../tasks.h is for
// programs.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <caf/event_based_actor.hpp>

#include "../../programs/handler.h"
#include "../program/shard_messages.h"

namespace troupe {

struct task_options {
  duration timeout = std::chrono::seconds(30);  // of one attempt, from when its work begins
  // The pause after a failed attempt doubles from the first to the longest, and varies by a
  // quarter.
  duration first_backoff = std::chrono::seconds(1), longest_backoff = std::chrono::minutes(1);
  uint64_t max_attempts = 0;  // the error of the last one is the response; 0: there is no last one
  size_t max_running = 16;    // in each shard, for each type of entity
  size_t threads = 16;        // on which this host runs a function
  duration stop_timeout = std::chrono::seconds(20);  // for the attempts of a host that stops
};

// A task's function may take this as its second parameter. It is valid during that call.
class task_context {
 public:
  // Both references must outlive it.
  task_context(const std::string& id, uint64_t attempt, const std::atomic<bool>& should_stop)
      : id_(id), attempt_(attempt), should_stop_(should_stop) {}

  // A UUID, which is the same in all attempts.
  const std::string& id() const { return id_; }
  // One more than the attempts that have failed.
  uint64_t attempt() const { return attempt_; }
  // The attempt has timed out, the task is cancelled or has its result, or the host waits no more.
  bool should_stop() const { return should_stop_; }

 private:
  const std::string& id_;
  uint64_t attempt_;
  const std::atomic<bool>& should_stop_;
};

namespace entity_detail {

template <class Function, class T>
concept task_function =
    std::invocable<const Function&, T, const task_context&> || std::invocable<const Function&, T>;

// For codec::refuse.
template <class T, class Function>
void wrong_task_function() {
  static_assert(sizeof(T) + sizeof(Function*) == 0,
                "a worker is an actor, or a function that takes the task and perhaps a "
                "`const troupe::task_context&`; threads share it, so it cannot be `mutable`");
}
template <class T, class Returned>
void wrong_task_result() {
  static_assert(sizeof(T) + sizeof(Returned*) == 0,
                "the function must return what its task declares as `result`, or nothing if it "
                "declares none; either may be in a `caf::expected`");
}

// Calls `work`, and encodes what it returns as the result of a `T`.
template <class T, class Work>
std::string result_of_work(const Work& work) {
  using wanted = typename task_result<T>::type;
  using returned = std::remove_cvref_t<decltype(work())>;
  constexpr bool has_none = std::same_as<wanted, std::monostate>;
  if constexpr (has_none && std::is_void_v<returned>) {
    work();
    return {value_follows};
  } else if constexpr (has_none && std::is_void_v<typename value_in<returned>::type>) {
    const auto done = work();
    return done ? std::string{value_follows} : error_result(error_of_expected(done));
  } else if constexpr (codec::is_a<returned, std::expected>) {
    auto result = work();
    if (!result) return error_result(error_of_expected(result));
    return result_of_work<T>([&] { return *std::move(result); });
  } else if constexpr (has_none && std::derived_from<returned, caf::error>) {
    const auto why = work();
    return why ? error_result(why) : std::string{value_follows};
  } else if constexpr (std::is_convertible_v<returned, caf::expected<wanted>>) {
    const caf::expected<wanted> result = work();
    return result ? result_with(*result) : error_result(result.error());
  } else {
    static_assert(codec::refuse<wrong_task_result<T, returned>>);
    return {};
  }
}

// As a status code or a text that becomes `true`.
template <class From, class To>
concept loses_meaning =
    std::is_scalar_v<From> && !std::same_as<From, To> &&
    (std::same_as<To, bool> || (std::integral<To> && std::floating_point<From>));

template <class T, task_function<T> Function>
std::string call_task_function(const Function& function, std::string_view body,
                               const task_context& context) try {
  const auto work = [&] {
    auto task = codec::decode_stored<T>(body).value();
    if constexpr (std::invocable<const Function&, T, const task_context&>)
      return std::invoke(function, std::move(task), context);
    else
      return std::invoke(function, std::move(task));
  };
  if constexpr (loses_meaning<decltype(work()), typename task_result<T>::type>)
    static_assert(codec::refuse<wrong_task_result<T, decltype(work())>>);
  return result_of_work<T>(work);
} catch (...) {
  return error_result(error_of_exception());
}

// It has either `function`, or `actor` and `ask`.
struct task_worker {
  using on_result = std::function<void(std::string result)>;

  template <class T>
  static task_worker of(caf::actor actor, const task_options& options) {
    return {id_of<T>(), options, std::move(actor), ask_for<T>};
  }
  template <class T, class Function>
  static task_worker of_function(Function function, const task_options& options) {
    auto call = [shared = std::make_shared<const Function>(std::move(function))](
                    std::string_view body, const task_context& context) {
      return call_task_function<T>(*shared, body, context);
    };
    return {.type = id_of<T>(), .options = options, .function = std::move(call)};
  }

  // Returns the id of the request, which has no timeout yet; nothing if the task cannot be decoded.
  template <class T, class Result = typename task_result<T>::type>
  static std::optional<caf::message_id> ask_for(caf::event_based_actor* self,
                                                const caf::actor& worker, const std::string& id,
                                                std::string_view body, const on_result& then) {
    static_assert(codec::note_as_sent<T, Result>);
    auto task = codec::decode_stored<T>(body);
    if (!task) return std::nullopt;
    const auto fail = [then](const caf::error& why) { then(error_result(why)); };
    auto sent = self->request(worker, caf::infinite, id, *std::move(task));
    if constexpr (std::same_as<Result, std::monostate>)
      sent.then([then] { then({value_follows}); }, fail);
    else
      sent.then([then](const Result& result) { then(result_with(result)); }, fail);
    return sent.id();
  }

  type_hash type = 0;
  task_options options;
  caf::actor actor = nullptr;
  std::optional<caf::message_id> (*ask)(caf::event_based_actor*, const caf::actor&,
                                        const std::string&, std::string_view,
                                        const on_result&) = nullptr;
  std::function<std::string(std::string_view body, const task_context&)> function = {};
};

}  // namespace entity_detail

}  // namespace troupe
