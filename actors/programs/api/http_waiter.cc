#include "actors/programs/api/http_waiter.h"

#include <utility>

namespace troupe {
namespace {

bool is_unfinished(const http::reply& r) {
  return r.content.status == 304 || r.content.status == 202;
}

// Turns each answer of a read into a reply to one request.
struct http_waiter {
  void operator()(watched_answer& answer) {
    if (!answer.rendered)
      answer.rendered =
          std::make_shared<tagged_reply>(message->reply_to_waiter(answer.code, answer.result));
    const auto& tagged = *static_cast<const tagged_reply*>(answer.rendered.get());
    const auto& reply = tagged.reply;
    if (has_started_run) return respond(reply_to_starter(reply));
    if (reply.content.status >= 500) return respond(reply);
    if (caller.wants_stream) {
      respond(as_event(tagged, caller));
      return caller.known_tags.clear();  // the stream may come back to that answer
    }
    respond(provisional_if_unfinished(unless_known(tagged, caller)));
  }

  static http::reply provisional_if_unfinished(http::reply made) {
    if (is_unfinished(made)) made.what = http::reply::part::provisional;
    return made;
  }
  // A 503 would say that the request has had no effect.
  static http::reply reply_to_starter(const http::reply& made) {
    return made.content.status == 503 ? json_message::open_run_reply()
                                      : provisional_if_unfinished(made);
  }

  std::shared_ptr<const json_message> message;
  wait_headers caller;
  http::responder respond;
  bool has_started_run = false;
};

// A start does not fail for lack of room, and only gets its 202 at once.
api_call start_and_wait(const api_target& target, std::string entry, const api_request& request,
                        http_waiter waiter) {
  constexpr std::chrono::seconds default_wait(25);
  const auto job = std::make_shared<std::shared_ptr<void>>();
  const watched_read result{topic_of_key(request.key),
                            waiter.message->awaited_entry(target.prefix)};
  waiter.has_started_run = true;
  auto then = [=, weak = std::weak_ptr(job)](raft_errc code, const std::string& started) {
    if (code != raft_errc::none || !started.starts_with(value_follows))
      return waiter.respond(waiter.message->reply_for(code, started));
    if (const auto waiting = weak.lock()) *waiting = target.front.watch(result, waiter);
  };
  return {[target, entry = std::move(entry), key = request.idempotency_key, then] {
            target.front.ask(entry, key, then);
          },
          {.job = job,
           .hold = request.port->can_hold() ? request.waiting.wait.value_or(default_wait)
                                            : duration()}};
}

}  // namespace

api_call call_with_entry(std::shared_ptr<const json_message> message, api_target target,
                         std::string entry, const api_request& request, http::responder respond) {
  const auto& caller = request.waiting;
  if (message->awaits_run() && !message->is_read())
    return start_and_wait(target, std::move(entry), request,
                          {std::move(message), caller, std::move(respond)});
  const bool waits =
      caller.wait > duration() && (!caller.known_tags.empty() || message->awaits_run());
  const bool wants_hold = waits || caller.wants_stream;
  if (wants_hold && request.port->can_hold()) {
    const auto hold =
        caller.wants_stream ? wait_headers::max_wait : caller.wait.value_or(duration());
    return {nullptr,
            {.job = target.front.watch({topic_of_key(request.key), std::move(entry)},
                                       http_waiter{std::move(message), caller, std::move(respond)}),
             .hold = hold}};
  }
  auto then = [message = std::move(message), caller = caller, wants_hold, to = std::move(respond)](
                  raft_errc code, std::string result) mutable {
    std::move(to).later(
        [=, message = std::move(message), caller = std::move(caller), result = std::move(result)] {
          auto made = message->reply_for(code, result);
          if (message->is_read()) made = unless_known(tagged_reply(std::move(made)), caller);
          const bool would_wait = wants_hold && (caller.wants_stream || is_unfinished(made));
          return would_wait ? too_many_waiters() : std::move(made);
        });
  };
  return {
      [front = std::move(target.front), bytes = std::move(entry), key = request.idempotency_key,
       then = std::move(then)]() mutable { front.ask(std::move(bytes), key, std::move(then)); }};
}

}  // namespace troupe
