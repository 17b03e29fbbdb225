// What a handler of a replicated actor may ask for besides its result. A handler runs on every node
// and again at each restart, so it must not send messages or read a clock itself.
#pragma once

#include <concepts>
#include <utility>

#include "actors/replicated/agenda.h"
#include "actors/replicated/entries.h"

namespace troupe {

template <class... Ts>
struct types {
  template <class T>
  static constexpr bool has = (std::same_as<T, Ts> || ...);
};

// The optional lists of a replicated struct.
template <class T>
constexpr auto timers_of() {
  if constexpr (requires { typename T::timers; })
    return typename T::timers();
  else
    return types<>();
}
template <class T>
constexpr auto outputs_of() {
  if constexpr (requires { typename T::outputs; })
    return typename T::outputs();
  else
    return types<>();
}

// `T` is the replicated struct. `send` and `after` return 0, and do nothing, for a message that
// could not be decoded again (is_readable).
template <class T>
class effects {
 public:
  effects(agenda& of, machine_version version) : agenda_(of), version_(version) {}

  // The machine version whose rules apply to this message.
  uint64_t version() const { return version_.value; }

  // Milliseconds of log time (machine::set_time): the same on every node, and never going back.
  log_time now() const { return agenda_.now(); }

  // After the commit, the leader sends `(id, output)` to its receiver, and repeats that until the
  // receiver has responded. Ids grow, so a receiver can tell a repeat.
  template <class M>
  uint64_t send(const M& output) {
    static_assert(decltype(outputs_of<T>())::template has<M>, "list this type in `outputs`");
    auto entry = entry_of(output);
    return is_readable<M>(entry) ? agenda_.add_output(std::move(entry)) : 0;
  }

  // Calls the handler of `message` when `delay` has passed in log time, once on every node. Returns
  // the timer's id.
  template <class M>
  uint64_t after(duration delay, const M& message) {
    static_assert(decltype(timers_of<T>())::template has<M>, "list this type in `timers`");
    auto entry = entry_of(message);
    return is_readable<M>(entry) ? agenda_.add_timer(delay, std::move(entry)) : 0;
  }
  // False when the timer has fired or was cancelled.
  bool cancel(uint64_t timer) { return agenda_.cancel_timer(timer); }

 private:
  agenda& agenda_;
  machine_version version_;
};

}  // namespace troupe
