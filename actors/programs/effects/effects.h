// What a handler of a program may ask for besides its result. A handler runs on every node
// and again at each restart, so it must not send messages or read a clock itself.
#pragma once

#include <string>
#include <utility>

#include "../description/entries.h"
#include "../description/struct_options.h"
#include "agenda.h"

namespace troupe {

// `T` is the replicated struct. The functions that take a message return 0 or false, and do
// nothing, for one that could not be decoded again (is_readable).
template <class T>
class effects {
 public:
  effects(agenda& of, machine_version version, client sender = {})
      : agenda_(of), version_(version), sender_(sender) {}

  // The machine version whose rules apply to this message.
  uint64_t version() const { return version_.value; }

  // Milliseconds of log time (machine::set_time): the same on every node, and never going back.
  log_time now() const { return agenda_.now(); }

  // After the commit, the leader sends `(id, output)` to its receiver, and repeats that until the
  // receiver has responded. Ids grow within one life of the actor, so a receiver can tell a
  // repeat.
  template <class M>
  uint64_t send(const M& output) {
    static_assert(decltype(outputs_of<T>())::template has<M>, "list this type in `outputs`");
    auto entry = entry_of(output);
    if (!is_readable<M>(entry)) return 0;
    note(effect::output, 0, entry);
    return agenda_.add_output(std::move(entry));
  }

  // Calls the handler of `message` when `delay` has passed in log time, once on every node. Returns
  // the timer's id.
  template <class M>
  uint64_t after(duration delay, const M& message) {
    return after<M, duration::rep, duration::period>(delay, message);
  }
  template <class M, class Rep, class Period>
  uint64_t after(std::chrono::duration<Rep, Period> delay, const M& message) {
    static_assert(decltype(timers_of<T>())::template has<M>, "list this type in `timers`");
    auto entry = entry_of(message);
    if (!is_readable<M>(entry)) return 0;
    const auto ms = agenda_.ms_of(timer_delay::of(delay));
    note(effect::timer, ms, entry);
    return agenda_.add_timer(agenda_.now() + ms, std::move(entry));
  }
  // Cancels a timer. Returns false if it has already fired or was cancelled.
  bool cancel(uint64_t timer) {
    const bool was_pending = agenda_.cancel_timer(timer);
    if (was_pending) note(effect::cancel, timer);
    return was_pending;
  }

  // -- other replicated actors --

  // The actor named `target` handles the request exactly once, after the earlier ones from this
  // actor. Then this one handles a `response<M, Result>` with the id that is returned here.
  // Returns 0 also for a request of more than 8 MiB.
  template <class M>
  uint64_t call(const std::string& target, const M& request) {
    static_assert(count_responses<M>(responses_of<T>()) == 1,
                  "list one troupe::response for this type in `responses`");
    auto entry = entry_of(request);
    if (!is_readable<M>(entry) || agenda_.is_too_large_for_call(entry)) return 0;
    note(effect::call, codec::hash_of(target), entry);
    return agenda_.add_call(target, std::move(entry));
  }

  // -- clients --

  client sender() const {
    static_assert(has_clients<T>, "declare `notices`, as an empty list if there are none");
    return sender_;
  }
  // The handler of client_down is called once when `who` is gone. Returns false if `who` is no
  // client, as with the sender of a timer or of an anonymous message.
  bool monitor(client who) {
    static_assert(monitors_clients<T>, "declare `notices`, and a handler for troupe::client_down");
    if (!who) return false;
    note(effect::monitor, who.session + who.number);
    agenda_.clients().monitor(who, now());
    return true;
  }
  // Stops monitoring `who`. Returns false if that client was not monitored.
  bool demonitor(client who) {
    const bool was_monitored = agenda_.clients().demonitor(who);
    if (was_monitored) note(effect::demonitor, who.session + who.number);
    return was_monitored;
  }
  // After the commit the client gets the message, once and in order, unless it is gone.
  template <class M>
  bool send(client to, const M& message) {
    static_assert(decltype(notices_of<T>())::template has<M>, "list this type in `notices`");
    auto entry = entry_of(message);
    if (!to || !is_readable<M>(entry)) return false;
    note(effect::notice, to.session + to.number, entry);
    agenda_.clients().add_notice(to, std::move(entry), now());
    return true;
  }

 private:
  using effect = handler_checksum::effect;

  void note(effect what, uint64_t detail, std::string_view entry = {}) {
    agenda_.checksum().add_effect(what, detail, entry);
  }
  template <class M, class... Responses>
  static constexpr int count_responses(types<Responses...> /*all*/) {
    return (0 + ... + (std::same_as<M, typename Responses::response_to> ? 1 : 0));
  }

  agenda& agenda_;
  machine_version version_;
  client sender_;
};

}  // namespace troupe
