#include "actors/replicated/front.h"

#include <algorithm>
#include <random>
#include <ranges>
#include <utility>

#include "actors/messages/lifetime.h"
#include "actors/replicated/run.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"

namespace troupe {
namespace {

// Rounds in flight. A second read could see an older state than the one before it.
constexpr size_t max_writes = 4, max_reads = 1;
constexpr std::chrono::milliseconds deadline_check_interval(40);

}  // namespace

caf::actor front::start(caf::actor_system& system, options o) {
  std::random_device rng;
  if (o.session == 0) o.session = uint64_t{rng()} << 32 | rng();
  auto spawned = system.spawn<front>(std::move(o));
  lifetime::stop_at_exit(spawned);
  return spawned;
}

front::front(caf::actor_config& config, options o)
    : base(config), options_(std::move(o)), queue_(options_.timeout) {}

caf::behavior front::make_behavior() {
  lifetime::manage(this);
  if (options_.partner) monitor(options_.partner);
  set_down_handler([this](const caf::down_msg& m) { quit(m.reason); });
  compat::set_default_handler(this, [this](const compat::content& m) { return on_request(m); });
  // The response to an attempt that was given up has no handler any more.
  set_error_handler([](const caf::error&) {});
  return {
      [this](const wake&) {
        woken_.reset();
        advance();
      },
      [this](const tick& t) { on_tick(t); },
  };
}

void front::on_exit() {
  queue_.abandon();
  if (options_.owns_partner) caf::anon_send_exit(options_.partner, caf::exit_reason::user_shutdown);
}

// The requests that are in the mailbox now come before `wake`, and so share a round.
bool front::on_request(const compat::content& message) {
  const auto kind =
      std::ranges::find_if(options_.kinds, [&](const auto& k) { return k.matches(message); });
  if (kind == options_.kinds.end()) return false;
  if (!woken_) {
    woken_ = clock().now();
    send(this, wake{});
  }
  queue_.add(*kind, message, make_response_promise(), *woken_);
  return true;
}

void front::on_tick(const tick& t) {
  attempts_.on_tick(this, t);
  if (pause_.on_tick(this, t) || late_.on_tick(this, t)) advance();
}

void front::advance() {
  queue_.respond(clock().now());
  // In short steps, since a pending tick keeps this actor alive after its last handle is gone.
  if (queue_.has_callers()) late_.set_by(this, clock().now() + deadline_check_interval);
  if (pause_.armed()) return;
  for (const auto l : {lane::writes, lane::reads}) {
    for (auto& r :
         queue_.rounds(l) | std::views::take(l == lane::writes ? max_writes : max_reads)) {
      if (!queue_.may_send(l, r)) break;
      if (r.in_flight || r.answered) continue;
      l == lane::writes ? send_round(l, r, proposal_of(r)) : send_round(l, r, read_of(r));
    }
  }
}

propose front::proposal_of(round& r) {
  if (!r.since) r.since = seen_;
  const auto oldest = queue_.rounds(lane::writes).front().number;
  propose m;
  m.commands.add(
      header_entry({options_.session, r.number, oldest, r.since->value, r.items.size()}));
  m.commands.add_all(r.items);
  return m;
}

read front::read_of(const round& r) {
  frames_view unanswered = r.items;
  take_front(unanswered, r.results.size());
  read m{{}, frames(unanswered)};
  m.most = byte_count(request_queue::max_bytes);
  return m;
}

template <class Message>
void front::send_round(lane l, round& r, Message m) {
  r.closed = r.in_flight = true;
  m.id = request_id(options_.session + r.number);
  m.patience = options_.attempt_timeout;
  m.trace = r.trace;
  auto sent = request(servers_[server_], caf::infinite, std::move(m));
  attempts_.add(this, sent.id(), clock().now() + options_.attempt_timeout);
  const auto land = [this, l, number = r.number, server = server_,
                     id = sent.id()](const outcome& o) {
    attempts_.remove(id);
    on_outcome(l, number, server, o);
  };
  sent.then([land](const outcome& o) { land(o); },
            [land](const caf::error&) {
              land({{}, raft_errc::outcome_unknown, {}, {}, {}});
            });
}

void front::on_outcome(lane l, uint64_t number, size_t server, const outcome& o) {
  seen_ = std::max(seen_, o.index);
  if (o.code != raft_errc::none && server == server_) {
    server_ = (server + 1) % servers_.size();
    if (server_ == 0 && options_.find_servers) servers_ = options_.find_servers();
  }
  auto* r = queue_.find(l, number);
  if (r == nullptr) return;
  r->in_flight = false;
  if (l == lane::writes ? take_write(*r, o) : take_read(*r, o))
    backoff_.reset();
  else if (!pause_.armed())
    pause_.set(this, clock().now() + backoff_.next());
  advance();
}

// These two return false when the attempt has failed.
bool front::take_read(round& r, const outcome& o) {
  if (o.code != raft_errc::none) return false;
  r.results.add_all(o.results);
  if (r.results.size() == r.items.size())
    r.answered = {raft_errc::none, o.index, std::move(r.results)};
  else if (o.results.empty())
    r.answered = {raft_errc::too_large, {}, {}};
  return true;
}

bool front::take_write(round& r, const outcome& o) {
  r.may_be_applied |= o.code == raft_errc::outcome_unknown;
  if (o.code != raft_errc::none) return false;
  frames_view results = o.results;
  const auto step = r.on_applied(o.index, results, r.items.size());
  if (step == round::step::applied) r.answered = {raft_errc::none, r.header_at, frames(results)};
  if (step == round::step::unknown) r.answered = {raft_errc::outcome_unknown, {}, {}};
  return step != round::step::again;
}

}  // namespace troupe
