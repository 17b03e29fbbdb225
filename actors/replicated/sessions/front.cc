#include "actors/replicated/sessions/front.h"

#include <algorithm>
#include <random>
#include <utility>

#include "actors/protocol/messages/lifetime.h"
#include "actors/replicated/sessions/idempotent_message.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"

namespace troupe {
namespace {

constexpr std::chrono::seconds deadline_check_interval(1);

// Returns the commands or queries of the message, and fills in what follows from it.
frames encode(const compat::content& message, encoded_request& request) try {
  if (request.kind->trace_of != nullptr) request.trace = request.kind->trace_of(message);
  std::string scratch;
  frames items;
  request.tag = request.kind->encode(message, scratch, items);
  request.count = items.size();
  return items;
} catch (...) {  // a program's `inspect` has thrown, so the request has no tag
  return {};
}

}  // namespace

caf::actor front::start(caf::actor_system& system, options o) {
  std::random_device rng;
  if (o.session == 0) o.session = uint64_t{rng()} << 32 | rng();
  auto spawned = system.spawn<front>(std::move(o));
  lifetime::stop_at_exit(spawned);
  return spawned;
}

void front::share_rounds(const std::vector<caf::actor>& fronts) {
  const auto shares = shared_rounds::among(fronts);
  for (size_t i = 0; i < fronts.size(); ++i)
    dynamic_cast<front&>(*caf::actor_cast<caf::abstract_actor*>(fronts[i])).queue_.rounds() =
        shares[i];
}

front::front(caf::actor_config& config, options o)
    : base(config),
      kept_(std::move(o.kept)),
      options_(std::move(o)),
      queue_(options_.timeout, options_.session, options_.repeats_postponed, options_.on_response) {
}

caf::behavior front::make_behavior() {
  lifetime::manage(this);
  if (options_.partner) compat::monitor_owner(this, options_.partner);
  set_down_handler([this](const caf::down_msg& m) {
    if (m.source == options_.partner.address()) return quit(m.reason);
    advance(clock().now());  // the client's last requests must still get its number
    if (wrapper_) wrapper_->on_down(m.source);
  });
  compat::set_default_handler(this, [](const compat::content& /*unknown*/) { return false; });
  // The response to an attempt that was given up has no handler any more.
  set_error_handler([](const caf::error&) {});
  return {
      [this](const wake&) { advance(clock().now()); },
      [this](const tick& t) { on_tick(t); },
  };
}

void front::on_exit() {
  queue_.abandon();
  intake_.close();
  for (auto& request : intake_.take().requests) queue_.refuse(request, raft_errc::shutting_down);
  if (wrapper_) wrapper_->on_exit();
  kept_ = nullptr;
  if (options_.owns_partner) caf::anon_send_exit(options_.partner, caf::exit_reason::user_shutdown);
}

// Runs one slice of the actor. Returning `resume_later` puts the front behind the callers that its
// replies have woken, so that their next requests gather in its intake.
caf::resumable::resume_result front::resume(compat::context* where, size_t max_messages) {
  if (options_.has_notices) return base::resume(where, max_messages);
  context(where);
  queue_.replies().begin_slice(clock().now());
  const auto result = base::resume(where, max_messages);
  // Once the mailbox is blocked, a sender may schedule the next slice; then `try_unblock` fails.
  const bool goes_on =
      result == awaiting_message && queue_.replies().wants_slice() && mailbox().try_unblock();
  return goes_on ? resume_later : result;
}

const request_kind* front::kind_of(const compat::content& message) const {
  const auto found = std::ranges::find_if(
      options_.kinds, [&](const auto& k) { return options_.is_of_kind(message, k); });
  return found != options_.kinds.end() ? &*found : nullptr;
}

// Runs in the sender's thread, so it uses only what is constant or thread safe.
bool front::intercept(const compat::mail& mail, compat::context* where) {
  if (mail.mid.is_response()) return false;
  const auto* keyed = options_.make_wrapper ? request_in(mail.content()) : nullptr;
  const auto& message = keyed != nullptr ? compat::content_of(*keyed) : mail.content();
  const auto* kind = kind_of(message);
  if (kind == nullptr) return false;
  encoded_request request{{*this, mail}, kind, clock().now()};
  const auto items = encode(message, request);
  if (keyed != nullptr && !kind->is_read) request.key = mail.content().get_as<std::string>(1);
  const auto pushed = intake_.push(request, items, queue_.rounds());
  if (pushed == request_intake::pushed::wakes_front)
    compat::enqueue(ctrl(), nullptr, caf::make_message_id(), wake{}, where);
  if (pushed == request_intake::pushed::full) queue_.refuse(request, raft_errc::busy);
  return pushed != request_intake::pushed::closed;
}

void front::take_requests() {
  auto taken = intake_.take();
  frames_view rest = taken.items;
  for (auto& request : taken.requests) {
    auto items = take_front(rest, request.count);
    frames keyed;
    if (request.key && request.tag) {
      if (const auto command = wrapper_->with_key(*items.begin(), *request.key))
        keyed.add(*command);
      else
        request.tag.reset();
      items = keyed;
    }
    const auto sender =
        wrapper_ && !request.kind->is_read ? wrapper_->number_of(request.from.sender()) : 0;
    queue_.add(std::move(request), items, sender);
  }
}

void front::on_tick(const tick& t) {
  attempts_.on_tick(this, t);
  if (wrapper_) wrapper_->on_tick(t);
  if (auto& reads = queue_.bundles(lane::reads); read_again_.on_tick(this, t) && !reads.empty()) {
    reads.oldest().phase = retry_phase::waiting;
    servers_.on_failure(servers_.position());
    advance(clock().now());
  }
  if (pause_.on_tick(this, t) || deadline_check_.on_tick(this, t) || hold_.on_tick(this, t) ||
      round_end_.on_tick(this, t))
    advance(clock().now());
}

void front::advance(instant now) {
  take_requests();
  queue_.respond(now);
  // Deadlines are checked at intervals instead of with one long timer, since a pending tick
  // keeps this actor alive after its last handle is gone.
  if (queue_.has_callers())
    deadline_check_.set_by(this,
                           std::min(queue_.next_deadline(now), now + deadline_check_interval));
  for (const auto l : {lane::writes, lane::reads}) {
    while (auto* r = queue_.next(l, now)) {
      queue_.bundles(l).begin_attempt(*r);
      if (l == lane::writes)
        send_writes(*r);
      else
        send_reads(*r);
    }
    if (const auto until = queue_.bundles(l).paused_until(); until && now < *until)
      pause_.set_by(this, *until);
  }
  if (const auto& rounds = queue_.rounds())
    if (const auto end = rounds->advance(this, now)) round_end_.set(this, *end);
  const auto held = queue_.held_until(now);
  if (held)
    hold_.set(this, *held);
  else
    hold_.cancel();
  if (!intake_.sleep(held ? queue_.awaited() : bundle_pacer::awaited())) send(this, wake{});
}

// Sends `m` to the current server, and returns the id of the CAF request. `then` is called with
// that id and the outcome; a CAF error counts as `outcome_unknown`.
template <class Message, class Then>
caf::message_id front::send_attempt(bundle& r, Message m, instant deadline, Then then) {
  r.closed = true;
  m.id = request_id(options_.session + r.number);
  m.patience = deadline - clock().now();
  m.trace = r.trace;
  auto sent = request(servers_.current(), caf::infinite, std::move(m));
  attempts_.add(this, sent.id(), deadline);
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
void front::send_writes(bundle& r) {
  const auto timeout = options_.attempt_timeout * (1 << std::clamp(r.timeouts - 1, 0, 2));
  const uint32_t count = r.items.size() + (has_envelope(r) ? 1 : 0);
  propose m;
  m.commands.add(queue_.bundles(lane::writes).header_for(r, count));
  if (has_envelope(r)) m.commands.add(wrapper_->envelope_for(r.calls));
  m.commands.add_all(r.items);
  const auto began = clock().now();
  const auto then = [=, this, number = r.number, server = servers_.position()](caf::message_id,
                                                                               const outcome& o) {
    // A server that forwards gives up a little before the timeout.
    const bool is_late =
        o.code == raft_errc::outcome_unknown && clock().now() > began + timeout / 2;
    if (auto* sent = queue_.bundles(lane::writes).find(number); sent != nullptr && is_late)
      ++sent->timeouts;
    on_write_outcome(number, server, o);
  };
  send_attempt(r, std::move(m), began + timeout, then);
}

void front::on_write_outcome(uint64_t number, size_t server, const outcome& o) {
  auto& writes = queue_.bundles(lane::writes);
  writes.note_index(o.index);
  if (o.code != raft_errc::none) servers_.on_failure(server);
  auto* r = writes.find(number);
  if (r == nullptr) return;
  const auto now = clock().now();
  const auto results = writes.on_outcome(*r, o, now);
  if (wrapper_ && o.code == raft_errc::none) wrapper_->on_written(o.index, r->calls, results);
  if (r->code == raft_errc::none)
    r->results = has_envelope(*r) ? wrapper_->results_of(r->calls, results) : frames(results);
  advance(now);
}

// -- reads ----------------------------------------------------------------------------------------

// A read may take long. So when an answer is late, the front sends another attempt, but still
// accepts the answer to the earlier one.
void front::send_reads(bundle& r) {
  frames_view unanswered = r.items;
  take_front(unanswered, r.results.size());
  read m{{}, {}, options_.reads};
  if (wrapper_) m.queries.add(wrapper_->envelope_for(std::span(r.calls).subspan(r.results.size())));
  m.queries.add_all(unanswered);
  m.most = byte_count(max_waiting_bytes);
  const auto again = clock().now() + options_.attempt_timeout;
  const read_attempt attempt{r.number, ++r.attempt, servers_.position(), r.results.size()};
  const auto then = [this, attempt](caf::message_id id, const outcome& o) {
    std::erase(open_reads_, id);
    on_read_outcome(attempt, o);
  };
  open_reads_.push_back(send_attempt(r, std::move(m), std::max(r.deadline, again), then));
  read_again_.set(this, again);
}

void front::on_read_outcome(const read_attempt& attempt, const outcome& o) {
  queue_.bundles(lane::writes).note_index(o.index);
  auto& reads = queue_.bundles(lane::reads);
  auto* r = reads.find(attempt.bundle);
  // Several attempts may be open. If another one has added results since this one was sent, this
  // one's results would be matched with the wrong queries.
  if (r == nullptr || r->is_finished() || r->results.size() != attempt.answered) return;
  // The failure of an older attempt is ignored, since the newest one may still succeed.
  const bool is_outdated_failure = o.code != raft_errc::none && attempt.attempt != r->attempt;
  if (is_outdated_failure) return;
  const auto now = clock().now();
  reads.on_outcome(*r, o, now);
  read_again_.cancel();
  if (o.code == raft_errc::none) {
    add_read_results(*r, o);
    for (const auto id : std::exchange(open_reads_, {})) give_up(this, id);
  } else {
    servers_.on_failure(attempt.server);
  }
  advance(now);
}

// A server may answer only the first queries of a bundle, and the rest are then sent again. If it
// has answered none, the bundle fails with `too_large`, since it would otherwise be repeated
// without progress.
void front::add_read_results(bundle& r, const outcome& o) {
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
