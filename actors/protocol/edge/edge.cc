#include "actors/protocol/edge/edge.h"

#include <algorithm>

#include "actors/protocol/messages/end_after.h"
#include "actors/protocol/messages/patience.h"
#include "caf/sec.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

// The index of the first of `count` commands when the last one is at `last`.
uint64_t first_of(log_index last, size_t count) { return last.value + 1 - count; }

// Takes the commit callbacks of a load. The function that is returned calls them.
auto take_notices(edge_intake::load& load, const log_id& last) {
  return [notices = std::exchange(load.on_commit, {}), whole = static_cast<bool>(load.whole), last,
          first = first_of(last.index, load.callbacks.size())]() mutable {
    for (auto& [item, told] : notices)
      told(whole ? last : log_id{last.leader, log_index(first + item)});
  };
}

void answer_each(edge_intake::load& load, const outcome& o, bool consecutive) {
  answer a{o.code, o.leader, o.index, {}, o.under};
  const size_t count = load.callbacks.size();
  auto result = o.results.begin();
  // The outcome may come from another node, so its results may be anything.
  if (o.code == raft_errc::none && o.results.size() != count) a.code = raft_errc::outcome_unknown;
  const bool have_results = a.code == raft_errc::none;
  if (have_results && consecutive) a.index = log_index(first_of(o.index, count));
  for (auto& done : load.callbacks) {
    if (have_results) a.result = *result++;
    if (done) done(a);
    if (have_results && consecutive) a.index = a.index.next();
  }
}

}  // namespace

void answer_load(edge_intake::load& load, const outcome& o, bool consecutive) {
  // The load is committed, even if the notice of that never came.
  if (o.code == raft_errc::none) take_notices(load, {o.under, o.index})();
  if (load.whole)
    load.whole(o);
  else
    answer_each(load, o, consecutive);
}

// A request that no actor took did nothing, neither at this node nor at the leader. After the
// deadline its outcome is unknown.
raft_errc code_of_failure(const caf::error& e, const observed& board) {
  if (e != caf::sec::request_receiver_down) return code_of(e, raft_errc::outcome_unknown);
  return board.ended() ? board.why_ended() : raft_errc::not_leader;
}

edge::edge(handle::pointer self, options o) : self_(self), options_(std::move(o)) {
  end_after(self_, std::exchange(options_.outlives, {}));
}

edge::~edge() {
  const auto why = options_.board->why_ended();
  auto& from = *options_.from;
  const std::lock_guard lock(from.answering);
  for (auto* in : {&from.writes, &from.reads})
    for (auto& load : in->close()) answer_load(load, outcome{{}, why, {}, {}, {}}, false);
  std::unique_lock table(from.sending);
  auto sent = std::exchange(from.sent, {});
  table.unlock();
  for (auto& [id, load] : sent)
    answer_load(load, outcome{id, raft_errc::outcome_unknown, {}, {}, {}}, false);
}

request_id edge::next_id() { return request_id(options_.node.value << 48 | ++requests_); }

// Under the mutex, the watchdog finds a load either in its intake or among the sent ones.
void edge::on_wake() {
  // The destructor refuses what was not sent; of the rest it cannot tell whether it happened.
  if (options_.board->ended()) return;
  const std::lock_guard lock(options_.from->sending);
  send_writes();
  send_reads();
}

// With so many messages under way, the next load grows.
size_t edge::most_under_way() const { return options_.policy->share.edge_messages(); }

// The server would only pass a write on to this node's leader. But it samples traces, and a write
// must not overtake what is on its way through the server.
edge::proposal_actor edge::receiver_of_write() const {
  if (writes_ + reads_ > 0 || given_up_ || options_.board->tracing()) return options_.server;
  const auto leader = caf::actor_cast<proposal_actor>(options_.board->leader());
  return leader ? leader : proposal_actor(options_.server);
}

void edge::send_writes() {
  while (writes_ < most_under_way()) {
    auto load = options_.from->writes.take();
    if (!load) return;
    propose m{next_id(), std::move(load->items)};
    m.only_under = load->under.only_under;
    m.frees_space = load->under.frees_space;
    m.evaluate = load->under.evaluate;
    m.trace = load->trace;
    m.notify_commit = !load->on_commit.empty();
    const bool last = load->last;
    submit(receiver_of_write(), std::move(*load), writes_, std::move(m));
    if (last) return;
  }
}

void edge::send_reads() {
  while (reads_ < most_under_way()) {
    auto load = options_.from->reads.take();
    if (!load) return;
    read m{next_id(), std::move(load->items), load->under.mode};
    m.trace = load->trace;
    const bool last = load->last;
    submit(options_.server, std::move(*load), reads_, std::move(m));
    if (last) return;
  }
}

template <class Receiver, class Message>
void edge::submit(const Receiver& to, edge_intake::load load, size_t& in_flight, Message message) {
  const auto id = message.id;
  const auto now = self_->clock().now();
  const auto until = load.until.value_or(now + bounded(load.under.deadline));
  load.until = until;
  message.patience = bounded(until - now);
  options_.from->sent.emplace(id, std::move(load));
  ++in_flight;
  auto sent = self_->request(to, caf::infinite, std::move(message));
  deadlines_.add(self_, sent.id(), until);
  sent.then(
      [this, id, &in_flight, request = sent.id()](const outcome& o) {
        deadlines_.remove(request);
        if (id > given_up_) given_up_ = {};
        finish(in_flight, id, o);
      },
      [this, id, &in_flight, request = sent.id()](const caf::error& e) {
        deadlines_.remove(request);
        given_up_ = std::max(given_up_, id);
        finish(in_flight, id, outcome{id, code_of_failure(e, *options_.board), {}, {}, {}});
      });
}

// The notice comes from the leader before the machine's outcome, or not at all.
void edge::on_committed(const committed& m) {
  auto& from = *options_.from;
  const std::lock_guard lock(from.answering);
  std::unique_lock table(from.sending);
  const auto it = from.sent.find(m.id);
  if (it == from.sent.end()) return;
  auto notify = take_notices(it->second, m.at);
  table.unlock();
  notify();
}

void edge::finish(size_t& in_flight, request_id id, const outcome& o) {
  --in_flight;
  auto& from = *options_.from;
  // Clients often send their next request from the callback.
  from.writes.rouse();
  from.reads.rouse();
  {
    const std::lock_guard lock(from.answering);
    std::unique_lock table(from.sending);
    auto load = from.sent.extract(id);
    table.unlock();
    if (load) answer_load(load.mapped(), o, &in_flight == &writes_);
  }
  on_wake();
}

edge_actor::behavior_type edge::behavior() {
  return {
      [this](const wake&) { on_wake(); },
      [this](const committed& m) { on_committed(m); },
      [this](const tick& t) { deadlines_.on_tick(self_, t); },
  };
}

}  // namespace troupe
