// How the handle asks an actor of its node for an ordinary thread.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <utility>

#include "actors/protocol/edge/edge.h"
#include "actors/protocol/edge/node_parts.h"
#include "actors/protocol/edge/watchdog.h"
#include "actors/protocol/messages/patience.h"
#include "caf/send.hpp"

namespace troupe {

// Calls `told` with the reply or `failed` with the reason, once; from the destructor if the
// watchdog has exited. Both run on the watchdog's thread, so they only fulfil futures.
template <class Reply, class To, class Request>
class question final : public errand,
                       public std::enable_shared_from_this<question<Reply, To, Request>> {
 public:
  struct terms {
    To to;
    Request request;
    duration deadline;
    std::function<void(const Reply&)> told;
    std::function<void(raft_errc)> failed;
    std::shared_ptr<void> slot;
    std::shared_ptr<const observed> board;
  };

  explicit question(terms t) : t_(std::move(t)) {}
  ~question() override {
    if (!answered_) t_.failed(sent_ ? raft_errc::outcome_unknown : t_.board->why_ended());
  }

  void run(watchdog_actor::pointer self) override {
    // The watchdog may exit before it hears that the request was not taken.
    if (t_.board->ended()) return answer().failed(t_.board->why_ended());
    sent_ = true;
    const auto me = this->shared_from_this();
    self->request(t_.to, bounded(t_.deadline), t_.request)
        .then(
            [me](const Reply& r) { me->answer().told(r); },
            [me](const caf::error& e) { me->answer().failed(code_of_failure(e, *me->t_.board)); });
  }

 private:
  terms& answer() {
    answered_ = true;
    return t_;
  }

  terms t_;
  bool sent_ = false, answered_ = false;
};

// `failed` gets `busy`, at once, when too many questions are pending.
template <class Reply, class To, class Request, class Told, class Failed>
void ask(const node_parts& p, const To& to, Request request, duration deadline, Told told,
         Failed failed) {
  const auto watchdog = caf::actor_cast<watchdog_actor>(p.watchdog);
  if (!watchdog || !to) return failed(p.board->why_ended());
  auto slot = p.asked.take();
  if (!slot) return failed(raft_errc::busy);
  using type = question<Reply, To, Request>;
  caf::anon_send(watchdog, errand_ptr(std::make_shared<type>(typename type::terms{
                               to, std::move(request), deadline, std::move(told), std::move(failed),
                               std::move(slot), p.board})));
}

// Asks the server. The future gets what `told` makes of the reply, or `failed` of the reason.
template <class Reply, class Result, class Request, class Told, class Failed>
std::future<Result> ask_server(const node_parts& p, Request request, duration deadline, Told told,
                               Failed failed) {
  const auto promise = std::make_shared<std::promise<Result>>();
  auto future = promise->get_future();
  ask<Reply>(
      p, p.server, std::move(request), deadline,
      [=](const Reply& r) { promise->set_value(told(r)); },
      [=](raft_errc why) { promise->set_value(failed(why)); });
  return future;
}

}  // namespace troupe
