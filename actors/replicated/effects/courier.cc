#include "actors/replicated/effects/courier.h"

#include "actors/messages/lifetime.h"
#include "actors/replicated/sessions/front.h"
#include "proto/trace.h"

namespace troupe {

courier::courier(caf::actor_config& config, raft node, const actor_description& program,
                 duration pause_between_polls, duration pause_after_failure)
    : compat::event_actor(config),
      node_(std::move(node)),
      program_(program),
      loop_({.pause_between_polls = pause_between_polls,
             .pause_after_failure = pause_after_failure,
             .min_timeout = front::attempt_timeout(node_.config().timing),
             .max_timeout = 16 * front::attempt_timeout(node_.config().timing)}) {}

caf::behavior courier::make_behavior() {
  lifetime::manage(this);
  advance();
  return {[this](const tick& t) {
    if (alarm_.on_tick(this, t)) advance();
  }};
}

void courier::on_exit() {
  if (shows_stall_) node_.report_problem("");
}

void courier::advance() {
  const auto now = clock().now();
  loop_.end_pauses(now);
  if (const auto at = loop_.next_end_of_pause()) alarm_.set_by(this, *at);
  if (!has_free_destination()) return;
  if (const auto p = loop_.begin_poll(now)) poll(*p);
  if (const auto at = loop_.next_poll()) alarm_.set_by(this, *at);
}

// What this node has applied is committed, so a stale read is enough.
void courier::poll(const delivery_loop::poll& p) {
  read m{{}, query(), read_mode::stale};
  m.min_applied = p.min_applied;
  const auto on_outcome = [this, p](const outcome& o) {
    if (!o.results.empty() && deliver(*o.results.begin()))
      loop_.on_polled(p, o.index, clock().now());
    else
      loop_.on_poll_failed(p);
    advance();
  };
  request(node_.server(), 2 * m.patience, m).then(on_outcome, [on_outcome](const caf::error&) {
    on_outcome({});
  });
}

void courier::write(const peer_actor& server, const std::string& to, frames command,
                    on_result then) {
  propose m{{}, std::move(command)};
  m.patience = loop_.begin_attempt(to, clock().now());
  request(server, m.patience, m)
      .then(
          [this, to, then = std::move(then)](const outcome& o) {
            if (o.results.empty()) return fail(to, std::string(to_string(o.code)));
            then(*o.results.begin());
          },
          [this, to](const caf::error& e) { fail(to, to_text(e)); });
}

void courier::on_progress(const std::string& to) {
  loop_.on_progress(to);
  show_stall();
}

void courier::finish(const std::string& to) {
  loop_.on_acknowledged(to);
  show_stall();
  advance();
}

void courier::fail(const std::string& to, const std::string& why) {
  if (loop_.on_failure(to, why, clock().now()))
    TROUPE_EVENT(warn) << "node " << node_.id() << ": " << text_of({to, why});
  on_failed(to);
  show_stall();
  advance();
}

// A node shows one problem, and may have two couriers. So each repeats its stall while that lasts.
void courier::show_stall() {
  const auto stall = loop_.any_stall();
  if (stall || shows_stall_) node_.report_problem(stall ? text_of(*stall) : "");
  shows_stall_ = stall.has_value();
}

std::string courier::text_of(const delivery_loop::stall& s) const {
  return describe(s.to) + " are not delivered: " + s.why;
}

}  // namespace troupe
