#include "actors/programs/sessions/front_session.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"

namespace troupe {

front_session::front_session(const owner& of, size_t group, server_rotation servers)
    : self_(of.self),
      options_(of.options),
      advance_(of.advance),
      queue_({options_.timeout, options_.session, options_.repeats_postponed, options_.on_response},
             of.replies, of.waves, group),
      servers_(std::move(servers)) {}

void front_session::add(encoded_request request) {
  has_changed_ = true;
  if (request.key && request.tag) {
    const auto command = wrapper_->with_key(*request.items.begin(), *request.key);
    request.items.clear();
    if (command)
      request.items.add(*command);
    else
      request.tag.reset();
  }
  const auto sender =
      wrapper_ && !request.kind->is_read ? wrapper_->number_of(request.from.sender()) : 0;
  queue_.add(std::move(request), sender);
}

void front_session::on_change() {
  has_changed_ = true;
  advance_();
}

bool front_session::on_tick(const tick& t) {
  attempts_.on_tick(self_, t);
  if (wrapper_) wrapper_->on_tick(t);
  if (auto& reads = queue_.bundles(lane::reads); read_again_.on_tick(self_, t) && !reads.empty()) {
    reads.oldest().phase = retry_phase::waiting;
    servers_.on_failure(servers_.position());
    has_changed_ = true;
  }
  has_changed_ |=
      pause_.on_tick(self_, t) || deadline_check_.on_tick(self_, t) || hold_.on_tick(self_, t);
  return has_changed_;
}

void front_session::on_down(const caf::actor_addr& sender) {
  if (wrapper_) wrapper_->on_down(sender);
}

void front_session::on_exit() {
  queue_.abandon();
  if (wrapper_) wrapper_->on_exit();
}

// Deadlines are checked at intervals instead of with one long timer, since a pending tick keeps the
// front alive after its last handle is gone.
void front_session::respond(instant now) {
  constexpr std::chrono::seconds check_interval(1);
  if (!has_changed_) return;
  queue_.respond(now);
  if (queue_.has_callers())
    deadline_check_.set_by(self_, std::min(queue_.next_deadline(now), now + check_interval));
}

void front_session::send_bundles(wave_share::paces how, instant now) {
  const auto is_released = [&](lane l) { return awaits_wave_[l] && how[l] != pace::hold; };
  if (!std::exchange(has_changed_, false) && !is_released(lane::writes) &&
      !is_released(lane::reads))
    return;
  for (const auto l : {lane::writes, lane::reads}) {
    awaits_wave_[l] = how[l] == pace::hold;
    while (auto* r = queue_.next(l, how[l], now)) {
      queue_.bundles(l).begin_attempt(*r);
      if (l == lane::writes)
        send_writes(*r);
      else
        send_reads(*r);
    }
    if (const auto until = queue_.bundles(l).paused_until(); until && now < *until)
      pause_.set_by(self_, *until);
  }
  if (const auto held = queue_.held_until(how[lane::writes], now))
    hold_.set(self_, *held);
  else
    hold_.cancel();
}

// Sends `m` to the current server, and returns the id of the CAF request. `then` is called with
// that id and the outcome; a CAF error counts as `outcome_unknown`.
template <class Message, class Then>
caf::message_id front_session::send_attempt(bundle& r, Message m, instant deadline, Then then) {
  r.closed = true;
  m.id = request_id(options_.session + r.number);
  m.patience = deadline - now();
  m.trace = r.trace;
  auto sent = self_->request(servers_.current(), caf::infinite, std::move(m));
  attempts_.add(self_, sent.id(), deadline);
  const auto end_attempt = [this, id = sent.id(), then](const outcome& o) {
    attempts_.remove(id);
    then(id, o);
  };
  sent.then(end_attempt, [end_attempt](const caf::error&) {
    end_attempt({{}, raft_errc::outcome_unknown, {}, {}, {}});
  });
  return sent.id();
}

// -- writes ---------------------------------------------------------------------------------------

// A timeout usually means a lost leader. But behind slow handlers every answer may be late, so from
// the third attempt on the timeout grows.
void front_session::send_writes(bundle& r) {
  const auto timeout = options_.attempt_timeout * (1 << std::clamp(r.timeouts - 1, 0, 2));
  const uint32_t count = r.items.size() + (has_envelope(r) ? 1 : 0);
  propose m;
  m.commands.add(queue_.bundles(lane::writes).header_for(r, count));
  if (has_envelope(r)) m.commands.add(wrapper_->envelope_for(r.calls));
  m.commands.add_all(r.items);
  const auto began = now();
  const auto then = [=, this, number = r.number, server = servers_.position()](caf::message_id,
                                                                               const outcome& o) {
    // A server that forwards gives up a little before the timeout.
    const bool is_late = o.code == raft_errc::outcome_unknown && now() > began + timeout / 2;
    if (auto* sent = queue_.bundles(lane::writes).find(number); sent != nullptr && is_late)
      ++sent->timeouts;
    on_write_outcome(number, server, o);
  };
  send_attempt(r, std::move(m), began + timeout, then);
}

void front_session::on_write_outcome(uint64_t number, size_t server, const outcome& o) {
  auto& writes = queue_.bundles(lane::writes);
  writes.note_index(o.index);
  if (o.code != raft_errc::none) servers_.on_failure(server);
  auto* r = writes.find(number);
  if (r == nullptr) return;
  TROUPE_CHECK(r->phase == retry_phase::in_flight, "a bundle of writes has one attempt at a time");
  const auto results = writes.on_outcome(*r, o, now());
  if (wrapper_ && o.code == raft_errc::none) wrapper_->on_written(o.index, r->calls, results);
  if (r->code == raft_errc::none)
    r->results = has_envelope(*r) ? wrapper_->results_of(r->calls, results) : frames(results);
  on_change();
}

// -- reads ----------------------------------------------------------------------------------------

// A read may take long. So when an answer is late, the front sends another attempt, but still
// accepts the answer to the earlier one.
void front_session::send_reads(bundle& r) {
  frames_view unanswered = r.items;
  take_front(unanswered, r.results.size());
  read m{{}, {}, options_.reads};
  if (wrapper_) m.queries.add(wrapper_->envelope_for(std::span(r.calls).subspan(r.results.size())));
  m.queries.add_all(unanswered);
  m.most = byte_count(max_waiting_bytes);
  const auto again = now() + options_.attempt_timeout;
  const read_attempt attempt{r.number, ++r.attempt, servers_.position(), r.results.size()};
  const auto then = [this, attempt](caf::message_id id, const outcome& o) {
    std::erase(open_reads_, id);
    on_read_outcome(attempt, o);
  };
  open_reads_.push_back(send_attempt(r, std::move(m), std::max(r.deadline, again), then));
  read_again_.set(self_, again);
}

void front_session::on_read_outcome(const read_attempt& attempt, const outcome& o) {
  queue_.bundles(lane::writes).note_index(o.index);
  auto& reads = queue_.bundles(lane::reads);
  auto* r = reads.find(attempt.bundle);
  // Several attempts may be open. If another one has added results since this one was sent, this
  // one's results would be matched with the wrong queries.
  if (r == nullptr || r->is_finished() || r->results.size() != attempt.answered) return;
  // The failure of an older attempt is ignored, since the newest one may still succeed.
  const bool is_outdated_failure = o.code != raft_errc::none && attempt.attempt != r->attempt;
  if (is_outdated_failure) return;
  reads.on_outcome(*r, o, now());
  read_again_.cancel();
  if (o.code == raft_errc::none) {
    add_read_results(*r, o);
    for (const auto id : std::exchange(open_reads_, {})) give_up(self_, id);
  } else {
    servers_.on_failure(attempt.server);
  }
  on_change();
}

// A server may answer only the first queries of a bundle, and the rest are then sent again. If it
// has answered none, the bundle fails with `too_large`, since it would otherwise be repeated
// without progress.
void front_session::add_read_results(bundle& r, const outcome& o) {
  const auto before = r.results.size();
  if (wrapper_)
    r.results.add_all(wrapper_->results_of(std::span(r.calls).subspan(before), o.results));
  else
    r.results.add_all(o.results);
  if (r.results.size() == r.items.size()) return;
  if (r.results.size() == before)
    r.code = raft_errc::too_large;
  else
    r.phase = retry_phase::waiting;  // for the remaining queries
}

}  // namespace troupe
