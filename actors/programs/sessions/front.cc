#include "actors/programs/sessions/front.h"

#include <algorithm>
#include <random>
#include <utility>

#include "actors/programs/sessions/idempotent_message.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"
#include "proto/check.h"

namespace troupe {
namespace {

// Fills in what follows from the message.
void encode(const compat::content& message, encoded_request& request) try {
  if (request.kind->trace_of != nullptr) request.trace = request.kind->trace_of(message);
  std::string scratch;
  request.tag = request.kind->encode(message, scratch, request.items);
} catch (...) {  // a program's `inspect` has thrown, so the request has no tag
  request.items.clear();
}

void wake_front(const caf::actor_addr& address) {
  if (const auto running = caf::actor_cast<caf::strong_actor_ptr>(address))
    compat::enqueue(running, nullptr, caf::make_message_id(), wake{}, nullptr);
}

}  // namespace

caf::actor front::start(caf::actor_system& system, options o) {
  std::random_device rng;
  if (o.session == 0) o.session = uint64_t{rng()} << 32 | rng();
  auto spawned = o.is_quick ? system.spawn<compat::quick<front>>(std::move(o))
                            : system.spawn<front>(std::move(o));
  lifetime::stop_at_exit(spawned);
  return spawned;
}

front::front(caf::actor_config& config, options o)
    : base(config),
      kept_(std::move(o.kept)),
      waves_(o.waves ? std::move(o.waves) : make_shared_waves(o.groups.size()), o.groups.size(),
             compat::has_threads(home_system()), std::bind_front(wake_front, address())),
      options_(std::move(o)) {
  const front_session::owner self{this, options_, replies_, waves_, [this] { advance(); }};
  if (options_.groups.empty())
    sessions_.emplace_back(self, 0, server_rotation(options_.servers, options_.find_servers));
  for (const auto& servers : options_.groups)
    sessions_.emplace_back(self, sessions_.size(), servers);
}

caf::behavior front::make_behavior() {
  lifetime::manage(this);
  if (options_.partner) compat::monitor_owner(this, options_.partner);
  set_down_handler([this](const caf::down_msg& m) {
    if (m.source == options_.partner.address()) return quit(m.reason);
    advance();  // the client's last requests must still get its number
    for (auto& session : sessions_) session.on_down(m.source);
  });
  compat::set_default_handler(this, [](const compat::content& /*unknown*/) { return false; });
  // The response to an attempt that was given up has no handler any more.
  set_error_handler([](const caf::error&) {});
  return {
      [this](const wake&) { advance(); },
      [this](const tick& t) { on_tick(t); },
  };
}

void front::on_exit() {
  for (auto& session : sessions_) session.on_exit();
  replies_.deliver_all();
  intake_.close();
  for (auto& request : intake_.take())
    sessions_[request.group].refuse(request, raft_errc::shutting_down);
  kept_ = nullptr;
  if (options_.owns_partner) caf::anon_send_exit(options_.partner, caf::exit_reason::user_shutdown);
}

// Runs one slice of the actor. Returning `resume_later` puts the front behind the callers that its
// replies have woken, so that their next requests gather in its intake.
caf::resumable::resume_result front::resume(compat::context* where, size_t max_messages) {
  if (options_.has_notices) return base::resume(where, max_messages);
  context(where);
  replies_.begin_slice(clock().now());
  const auto result = base::resume(where, max_messages);
  // Once the mailbox is blocked, a sender may schedule the next slice; then `try_unblock` fails.
  const bool goes_on =
      result == awaiting_message && replies_.wants_slice() && mailbox().try_unblock();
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
  if (options_.group_of != nullptr) request.group = options_.group_of(message, sessions_.size());
  TROUPE_CHECK(request.group < sessions_.size(), "each request is for one of the front's groups");
  encode(message, request);
  if (keyed != nullptr && !kind->is_read) request.key = mail.content().get_as<std::string>(1);
  const auto pushed = intake_.push(request);
  if (waves_.on_request() || pushed == request_intake::pushed::wakes_front)
    compat::enqueue(ctrl(), nullptr, caf::make_message_id(), wake{}, where);
  if (pushed == request_intake::pushed::full)
    sessions_[request.group].refuse(request, raft_errc::busy);
  return pushed != request_intake::pushed::closed;
}

void front::on_tick(const tick& t) {
  bool has_work = wave_end_.on_tick(this, t);
  for (auto& session : sessions_) has_work |= session.on_tick(t);
  if (has_work) advance();
}

// The pace is the same for all sessions, so the bundles of one wave leave together. They also share
// the wake-up of the thread that takes them.
void front::advance() {
  const runtime::wakeups::deferral deferral(deferred_);
  const auto now = clock().now();
  take_requests(now);
  // A session that leaves a wave may have been the last that the others waited for.
  for (;;) {
    const auto how = waves_.paces_at(now);
    if (std::ranges::contains(how, pace::release))
      take_requests(now);  // which the wave has counted
    for (auto& session : sessions_) session.send_bundles(how, now);
    if (const auto rest = waves_.rest_after(how, now)) return sleep(*rest);
  }
}

void front::take_requests(instant now) {
  for (auto& request : intake_.take()) sessions_[request.group].add(std::move(request));
  for (auto& session : sessions_) session.respond(now);
}

void front::sleep(wave_share::rest rest) {
  bundle_pacer::awaited awaited;
  if (rest.holds_writes)
    awaited.calls = bundle_pacer::many_calls;
  else if (sessions_.size() == 1)
    awaited = sessions_.front().awaited();
  awaited.until = std::min(awaited.until, rest.until);
  awaited.holds_reads = rest.holds_reads;
  if (rest.until != instant::max())
    wave_end_.set(this, rest.until);
  else
    wave_end_.cancel();
  if (!intake_.sleep(awaited)) send(this, wake{});
}

}  // namespace troupe
