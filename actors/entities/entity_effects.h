// What a handler of an entity may ask for besides its result. None of it happens if the handler
// throws or returns an error.
#pragma once

#include <string>
#include <utility>

#include "../programs/handler.h"
#include "replica/entity_write.h"
#include "rows.h"

namespace troupe {

template <class E>
class entity_effects;
class entity_context;

namespace entity_detail {
inline const entity_write& write_of(const entity_context& context);
}

// A `const` handler may take this as its second parameter.
class entity_context {
 public:
  explicit entity_context(const entity_detail::entity_write& of) : write_(of) {}

  const std::string& key() const { return write_.self().key; }
  // Cluster time, as the replica that answers estimates it.
  log_time now() const { return write_.now(); }
  uint64_t type_version() const { return write_.type_version(); }
  uint64_t version() const { return write_.version(); }
  template <class R>
  row_reader<R> rows() const {
    return row_reader<R>(write_.rows());
  }

 private:
  friend const entity_detail::entity_write& entity_detail::write_of(const entity_context& context);

  const entity_detail::entity_write& write_;
};

namespace entity_detail {

template <class E>
entity_write& write_of(const entity_effects<E>& fx) {
  return fx.write_;
}

inline const entity_write& write_of(const entity_context& context) { return context.write_; }

// The braces rule out a handler that takes its effects as `auto&`.
template <class E, class M>
concept reads_with_context = !overloads::own<E, M, entity_effects<E>> &&
                             requires(const E& state, const M& m, const entity_context& context) {
  state.on(m, {context});
};

// Makes such a handler look like any other that reads.
template <class E, class M>
struct with_context {
  using messages = types<M>;
  const E& state;
  entity_context context;

  auto on(const M& m) const { return state.on(m, context); }
};

template <class E, class M, bool IsEvent = false>
using handler_of =
    overloads::chosen<std::conditional_t<reads_with_context<E, M>, with_context<E, M>, E>, M,
                      entity_effects<E>, IsEvent>;

}  // namespace entity_detail

// `E` is the entity's struct. A timer or call that is past a limit fails the whole write.
template <class E>
class entity_effects {
 public:
  explicit entity_effects(entity_detail::entity_write& of) : write_(of) {}

  const std::string& key() const { return write_.self().key; }
  // The key of the entity that has sent this call or response; empty for a client and a timer.
  // In the response to a task, it is the id that the worker has got.
  const std::string& sender() const { return write_.sender(); }
  // The version of this type of entity, which rises when all members support the next one.
  uint64_t type_version() const { return write_.type_version(); }
  // The same, until the type has its newest version. From then on the greatest of any type.
  uint64_t version() const { return write_.version(); }
  // As in effects<T>.
  log_time now() const { return write_.now(); }

  template <class R>
  row_writer<R> rows() {
    static_assert(decltype(entity_detail::rows_of<E>())::template has<R>,
                  "list this type in `rows`");
    static_assert(!decltype(retired_of<E>())::template has<R>, "this type of row is retired");
    return row_writer<R>(write_.rows());
  }

  // This entity handles `message` when `delay` has passed in log time. Returns the timer's id.
  template <class M>
  uint64_t after(duration delay, M message) {
    return after<M, duration::rep, duration::period>(delay, std::move(message));
  }
  // The same at a date. One in the past fires at once.
  template <class M, class Duration>
  uint64_t at(std::chrono::time_point<std::chrono::system_clock, Duration> when, M message) {
    return after(timer_delay::exact_ms(when.time_since_epoch()) - write_.calendar_time(),
                 std::move(message));
  }
  // A delay may have any unit and size.
  template <class M, class Rep, class Period>
  uint64_t after(std::chrono::duration<Rep, Period> delay, M message) {
    static_assert(decltype(timers_of<E>())::template has<M>, "list this type in `timers`");
    using timer = entity_detail::timer_of<E, M>;
    auto entry = entry_of(timer{key(), write_.next_id(), std::move(message)});
    const bool is_valid = is_readable<timer>(entry);
    return write_.add_timer(timer_delay::of(delay), std::move(entry), is_valid);
  }
  // Cancels a timer or a task. Returns false unless this entity has such a pending one. A task gets
  // no further attempt, and its response says whether it may have run.
  bool cancel(uint64_t id) { return write_.cancel(id); }
  // The same for all tasks that this entity has run so far. Returns their number.
  size_t cancel_tasks() { return write_.cancel_tasks(); }

  // The entity `to` of the type `Target` handles the request exactly once, after the earlier ones
  // from this entity. If this entity has a handler for `response<M, Result>`, it then gets that,
  // with the id that is returned here. Otherwise a refused call is kept and tried again.
  template <class Target = E, class M>
  uint64_t call(const std::string& to, M request) {
    check_response<Target, M>(responses_of<E>());
    return send<Target>(to, write_.self(), std::move(request));
  }
  // The same, but this entity gets no response, and a refusal is dropped.
  template <class Target = E, class M>
  void notify(const std::string& to, M message) {
    send<Target>(to, write_.notifier(), std::move(message));
  }

  // After the commit, the worker of this type (tasks.h) gets the task, at least once. If this
  // entity has a handler for `response<T, T::result>`, it then gets exactly one, with the id that
  // is returned here. Otherwise the failure of its last attempt is kept for an operator.
  template <class T>
  uint64_t run(T task) {
    static_assert(decltype(tasks_of<E>())::template has<T>,
                  "list this type in `tasks`, or its worker in `workers`");
    using wrapper = entity_detail::task_of<E, T>;
    auto entry = entry_of(wrapper{write_.next_task_id(), write_.self(), std::move(task)});
    const bool is_valid = is_readable<wrapper>(entry);
    return write_.add_task(std::move(entry), is_valid);
  }

  // With reflect.h, each of those may leave out its message, and name a method instead:
  // `fx.call<account>(key).debit(100)`, `fx.after(10s).renew()`, `fx.run<mailer>().send(text)`.
  template <class Rep, class Period>
  [[nodiscard]] auto after(std::chrono::duration<Rep, Period> delay) {
    return reflection_hooks::caller_of<E, decltype(timers_of<E>()), reflection_hooks::use::timer>(
        [this, delay](auto m) { return this->after(delay, std::move(m)); });
  }
  template <class Duration>
  [[nodiscard]] auto at(std::chrono::time_point<std::chrono::system_clock, Duration> when) {
    return reflection_hooks::caller_of<E, decltype(timers_of<E>()), reflection_hooks::use::timer>(
        [this, when](auto m) { return this->at(when, std::move(m)); });
  }
  // At the beginning of that day in UTC.
  [[nodiscard]] auto at(std::chrono::year_month_day day) { return at(std::chrono::sys_days(day)); }
  template <class Target = E>
  [[nodiscard]] auto call(std::string to) {
    return reflection_hooks::caller_of<Target, messages_of<Target>>(
        [this, to = std::move(to)](auto m) { return this->call<Target>(to, std::move(m)); });
  }
  template <class Target = E>
  [[nodiscard]] auto notify(std::string to) {
    return reflection_hooks::caller_of<Target, messages_of<Target>>(
        [this, to = std::move(to)](auto m) { this->notify<Target>(to, std::move(m)); });
  }
  template <class Worker>
  [[nodiscard]] auto run() {
    return reflection_hooks::caller_of<Worker, decltype(tasks_of<E>()),
                                       reflection_hooks::use::task>(
        [this](auto task) { return this->run(std::move(task)); });
  }

  // When the handler returns, the entity's state, rows and timers are gone. Its calls, and the
  // tasks that it has not cancelled, go on. Their responses are `is_for_earlier_entity`.
  void erase() { write_.erase(); }

 private:
  friend entity_detail::entity_write& entity_detail::write_of<>(const entity_effects& fx);

  template <class Target, class M>
  uint64_t send(const std::string& to, entity_detail::entity_id from, M message) {
    static_assert(messages_of<Target>::template has<M>,
                  "list this type in the target's `messages`");
    using call = entity_detail::request_to<Target, M>;
    auto entry = entry_of(call{to, std::move(from), std::move(message)});
    const bool is_valid = is_readable<call>(entry);
    return write_.add_call({id_of<Target>(), to}, std::move(entry), is_valid);
  }

  template <class Target, class M, class... Responses>
  static constexpr void check_response(types<Responses...> /*all*/) {
    if constexpr ((std::same_as<M, typename Responses::response_to> || ...)) {
      using result = typename entity_detail::handler_of<Target, M>::stored_value;
      static_assert(types<Responses...>::template has<response<M, result>>,
                    "the response must have the result of the target's handler");
    }
  }

  entity_detail::entity_write& write_;
};

}  // namespace troupe
