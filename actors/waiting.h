// Reads that wait for another answer, at entities and at replicated actors.
// tools/docs/reference/waiting.md is the manual.
//
//   const auto until_paid = troupe::with_wait(orders, 20s, [](const status& s) { return s.paid; });
//   self->request(until_paid, caf::infinite, "ann-1", view{}).then(...);
//
// Each answer is linearizable, and none is older than the one before. `handle` comes from a
// `spawn_` or `connect` function of this process.
#pragma once

#include <functional>
#include <type_traits>
#include <utility>

#include "programs/waiting/waiters.h"
#include "replicated_actor.h"

namespace troupe {
namespace untyped {

template <class Parameter>
wait_condition condition_of(std::function<bool(Parameter)> is_met) {
  using result = std::remove_cvref_t<Parameter>;
  return [is_met = std::move(is_met)](const caf::message& m) -> caf::expected<bool> {
    if (m.match_elements<result>()) return is_met(m.get_as<result>(0));
    return make_error(raft_errc::invalid, "the condition takes another type than this result");
  };
}

}  // namespace untyped

// A handle for reads, which responds as soon as `is_met(result)` is true, and otherwise after
// `timeout` with the last answer. An error ends the wait, unless it equals raft_errc::not_ready or
// has the HTTP status 404. `is_met` names the type of its parameter, and runs in any thread.
template <class... Signatures, class Condition>
caf::typed_actor<Signatures...> with_wait(const caf::typed_actor<Signatures...>& handle,
                                          duration timeout, Condition is_met) {
  return caf::actor_cast<caf::typed_actor<Signatures...>>(
      untyped::with_wait(caf::actor_cast<caf::actor>(handle), timeout,
                         untyped::condition_of(std::function(std::move(is_met)))));
}

// The same for any result, such as that of a workflow.
template <class... Signatures>
caf::typed_actor<Signatures...> with_wait(const caf::typed_actor<Signatures...>& handle,
                                          duration timeout) {
  return caf::actor_cast<caf::typed_actor<Signatures...>>(
      untyped::with_wait(caf::actor_cast<caf::actor>(handle), timeout,
                         [](const caf::message& /*any*/) -> caf::expected<bool> { return true; }));
}

// `receiver` gets `(request..., result)` or `(request..., caf::error)`: now, and whenever the
// answer to that read differs. It gets the next one when it has handled the last, so it may skip
// some. The watch ends when `receiver` exits, or the returned actor gets an exit message.
template <class... Signatures, class Receiver, class... Request>
caf::actor watch_read(const caf::typed_actor<Signatures...>& handle, const Receiver& receiver,
                      Request&&... request) {
  return untyped::watch_read(caf::actor_cast<caf::actor>(handle),
                             caf::actor_cast<caf::actor>(receiver),
                             caf::make_message(std::forward<Request>(request)...));
}

}  // namespace troupe
