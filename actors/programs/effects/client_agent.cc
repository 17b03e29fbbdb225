#include "actors/programs/effects/client_agent.h"

#include <algorithm>
#include <utility>

#include "actors/programs/description/own_request.h"
#include "caf/send.hpp"
#include "proto/check.h"

namespace troupe {
namespace {

constexpr char the_clients[] = "clients";  // the only destination
constexpr duration pause_without_news = std::chrono::milliseconds(20);

}  // namespace

client_agent::client_agent(caf::event_based_actor* self, const actor_description& program,
                           uint64_t session, server_rotation servers, duration attempt_timeout)
    : self_(self),
      program_(program),
      servers_(std::move(servers)),
      attempt_timeout_(std::min(attempt_timeout, program.client_timeout / 5)),
      // A longer timeout would let the lease end before a report is repeated.
      loop_({.pause_after_failure = news_poller::pause_after_failure,
             .min_timeout = attempt_timeout_,
             .max_timeout = program.client_timeout / 5}),
      next_{session} {}

uint64_t client_agent::number_of(const caf::strong_actor_ptr& sender) {
  if (!sender) return 0;
  const auto address = caf::actor_cast<caf::actor_addr>(sender);
  const auto [known, is_new] = numbers_.emplace(address, last_number_ + 1);
  if (!is_new) return known->second;
  alive_[++last_number_] = address;
  TROUPE_CHECK(alive_.size() == numbers_.size(), "each client has exactly one number");
  self_->monitor(caf::actor_cast<caf::actor>(sender));
  advance();
  return last_number_;
}

void client_agent::on_down(const caf::actor_addr& sender) {
  if (const auto known = numbers_.find(sender); known != numbers_.end()) forget(known->second);
  advance();
}

void client_agent::on_written(log_index at, uint64_t life, const std::vector<uint64_t>& senders) {
  // A restored actor may repeat an answer that it has stored in its previous life.
  if (life != previous_life_) note_life(life);
  for (const auto number : senders)
    if (const auto client = alive_.find(number); client != alive_.end())
      held_[number] = {caf::actor_cast<caf::strong_actor_ptr>(client->second), at};
  written_ = std::max(written_, at);
  advance();
}

void client_agent::on_exit() {
  while (!alive_.empty()) forget(alive_.begin()->first);
  held_.clear();
}

void client_agent::on_tick(const tick& t) {
  if (alarm_.on_tick(self_, t)) advance();
}

void client_agent::forget(uint64_t number) {
  if (const auto client = alive_.extract(number)) {
    numbers_.erase(client.mapped());
    if (const auto running = caf::actor_cast<caf::actor>(client.mapped()))
      self_->demonitor(running);
  }
  if (monitored_.contains(number)) next_.gone.insert(number);
  held_.erase(number);
}

// Tells a client that the cluster counts it as gone, and forgets its number. If the same actor
// sends another request, it becomes a new client.
void client_agent::give_up(uint64_t number) {
  if (const auto client = alive_.find(number); client != alive_.end())
    caf::anon_send(caf::actor_cast<caf::actor>(client->second),
                   make_error(raft_errc::unreachable, "the cluster counts this client as gone"));
  forget(number);
}

bool client_agent::is_other_life(uint64_t life) const {
  return life != 0 && life_ != 0 && life != life_;
}

// `life` comes from the answer to a write, so it is the actor's present life. If that is a new one,
// the clients that the old life knew are given up, and the agent starts afresh.
void client_agent::note_life(uint64_t life) {
  if (life_ == 0) life_ = life;
  if (!is_other_life(life)) return;
  previous_life_ = std::exchange(life_, life);
  for (const auto number : monitored_) give_up(number);
  while (!held_.empty()) give_up(held_.begin()->first);
  monitored_.clear();
  next_ = {next_.session};
  written_ = {};
  poller_.restart();
}

void client_agent::advance() {
  watch_lease();
  loop_.end_pauses(now());
  if (const auto at = loop_.next_end_of_pause()) alarm_.set_by(self_, *at);

  const bool needs_renewal = !monitored_.empty() && now() >= renew_at_;
  if (has_to_report_ || !next_.gone.empty() || needs_renewal) {
    if (loop_.begin_delivery(the_clients)) report();
  } else if (!monitored_.empty()) {
    alarm_.set_by(self_, renew_at_);
  }

  if (alive_.empty() && poller_.polled() >= written_) return;
  if (poller_.begin_poll(now())) poll();
  if (const auto at = poller_.next_poll()) alarm_.set_by(self_, *at);
}

void client_agent::watch_lease() {
  const bool has_clients = monitored_.size() > next_.gone.size();
  if (!has_clients) return;
  if (now() < lease_until_) return alarm_.set_by(self_, lease_until_);
  for (const auto number : monitored_) give_up(number);
}

template <class Request, class Then>
void client_agent::ask(Request m, Then then) {
  const auto on_outcome = [this, then, server = servers_.position()](const outcome& o) {
    const auto news =
        o.results.empty() ? std::nullopt : value_in_result<client_news>(*o.results.begin());
    if (!news) servers_.on_failure(server);
    then(news, o.index);
    advance();
  };
  const auto timeout = m.patience;
  self_->request(servers_.current(), timeout, std::move(m))
      .then(on_outcome, [on_outcome](const caf::error&) { on_outcome({}); });
}

// Fetches the news with a stale read. That is safe, since whatever a member has applied is
// committed, and the versions keep the news in order.
void client_agent::poll() {
  const client_report asking{next_.session, next_.seen, next_.delivered};
  read m{{}, only({own_request::news{}, codec::encode(asking)}), read_mode::stale};
  m.min_applied = std::max(poller_.polled().next(), written_);
  m.patience = attempt_timeout_;
  ask(std::move(m), [this, about = life_](const std::optional<client_news>& news, log_index at) {
    // If the life has changed since the poll was sent, its answer is discarded: the poll carried
    // the versions of the old life, to which a new life wrongly answers that nothing has changed.
    if (!news || is_other_life(about)) return poller_.on_failure();
    // A replica of an old life may still answer, so only a report tells which life is the present.
    if (is_other_life(news->life())) {
      has_to_report_ = true;
      servers_.on_failure(servers_.position());
      return poller_.on_failure();
    }
    const bool concerns_us = !news->monitored.empty() || !news->notices.empty();
    poller_.on_polled(at, now(),
                      concerns_us ? news_poller::pause_between_polls : pause_without_news);
    const bool has_lease = now() < lease_until_;
    if (has_lease) apply_news(*news);
    if (has_lease || !concerns_us) return release_clients(*news, at);
    has_to_report_ = true;
    // Without a lease, only the notices that a client counts as gone are delivered. They need no
    // lease, and must not wait for a report, which may never succeed.
    for (const auto& [id, n] : news->notices)
      if (n.entry.empty()) give_up(n.to);
  });
}

// Sends a report, which renews the lease. The lease lasts 3/4 of the timeout from the sending, so
// it ends before the session: the cluster counts the whole timeout from a later moment, though by a
// clock that may be a little faster.
void client_agent::report() {
  has_to_report_ = false;
  propose m{{}, only({own_request::report{life_}, codec::encode(next_)})};
  m.patience = loop_.begin_attempt(the_clients, now());
  ask(m, [this, sent = now(), about = life_](const std::optional<client_news>& news, log_index at) {
    // If the lease has ended meanwhile, its clients are given up before a new lease begins.
    watch_lease();
    if (!news) {
      has_to_report_ = true;
      loop_.on_failure(the_clients, "the report was not applied", now());
      return;
    }
    loop_.on_acknowledged(the_clients);
    lease_until_ = sent + program_.client_timeout * 3 / 4;
    renew_at_ = sent + program_.client_timeout / 5;
    // The answer to a write may have shown the next life meanwhile.
    const auto life = news->life();
    if (about != life_ && is_other_life(life)) return;
    note_life(life);
    apply_news(*news);
    release_clients(*news, at);
  });
}

// Drops the references to the clients that have written up to `at` and are not monitored. News
// without a life releases none: it may come from a restored actor that has not named its life yet,
// and the clients that it omits must stay held so that note_life tells them that they are gone.
void client_agent::release_clients(const client_news& news, log_index at) {
  if (news.is_full() || (news.life() == 0 && life_ != 0)) return;
  std::erase_if(held_, [&](const auto& client) {
    return client.second.written <= at && !monitored_.contains(client.first);
  });
}

void client_agent::apply_news(const client_news& news) {
  if (news.version < next_.seen || !news.has_changed) return;
  next_.seen = news.version;
  monitored_ = news.monitored;
  next_.gone.clear();
  for (const auto number : monitored_)
    if (!alive_.contains(number)) next_.gone.insert(number);
  if (news.notices.empty()) return;
  const translator to_own(news.types, program_.types, translator::part::notice);
  for (const auto& [id, n] : news.notices) {
    if (id <= next_.delivered) continue;
    next_.delivered = id;
    has_to_report_ = true;
    deliver(n, to_own);
  }
}

void client_agent::deliver(const notice& n, const translator& to_own) {
  if (n.entry.empty()) return give_up(n.to);
  if (!alive_.contains(n.to)) return;
  const auto bytes = to_own.convert_entry(n.entry);
  const auto entry = bytes.ok() ? parse_entry(*bytes) : std::nullopt;
  auto message = entry ? program_.decode_notice(*entry) : caf::message();
  if (message.empty())
    message = caf::make_message(
        make_error(raft_errc::invalid, bytes.ok() ? "a notice of an unknown type"
                                                  : std::string(bytes.status().message())));
  caf::anon_send(caf::actor_cast<caf::actor>(alive_.at(n.to)), std::move(message));
}

}  // namespace troupe
