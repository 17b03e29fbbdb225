// Writes, reads, and the end of a node. Metrics and waits are in raft_observe.cc, the rest in
// raft_admin.cc.
#include "actors/raft.h"

#include "actors/machine.h"
#include "actors/protocol/edge/ask.h"
#include "actors/protocol/edge/stopping.h"
#include "actors/protocol/messages/patience.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

callback fulfil(std::shared_ptr<std::promise<reply>> promise) {
  return [promise = std::move(promise)](const answer& a) {
    promise->set_value({a.code, a.leader, a.index, std::string(a.result), a.under});
  };
}

outcome_callback fulfil(std::shared_ptr<std::promise<outcome>> promise) {
  return [promise = std::move(promise)](const outcome& o) { promise->set_value(o); };
}

// Wakes edge and watchdog if necessary. Returns why nothing was taken, or `none`.
raft_errc settle(const node_parts& p, edge_intake::pushed how, duration deadline) {
  switch (how) {
    case edge_intake::pushed::first:
      caf::anon_send(p.edge, wake{});
      [[fallthrough]];
    case edge_intake::pushed::more:
      if (p.inputs->watch(bounded(deadline)))
        caf::anon_send(caf::actor_cast<watchdog_actor>(p.watchdog), wake{});
      return raft_errc::none;
    case edge_intake::pushed::full:
      return raft_errc::busy;
    case edge_intake::pushed::too_large:
      return raft_errc::too_large;
    case edge_intake::pushed::closed:
      break;
  }
  return p.board->why_ended();
}

void push_whole(const node_parts& p, edge_intake& in, edge_intake::load load) {
  const auto deadline = load.under.deadline;
  const auto why = settle(p, in.push(std::move(load)), deadline);
  if (why != raft_errc::none) answer_load(load, outcome{{}, why, {}, {}, {}}, false);
}

trace_context context_of(const node_parts& p, std::string_view traceparent) {
  const bool wanted = !traceparent.empty() && p.board->tracing() != nullptr;
  return wanted ? trace_context::parse(traceparent) : trace_context();
}

void push(const node_parts& p, edge_intake& in, std::string_view item,
          const edge_intake::terms& under, callback&& done, commit_callback&& on_commit,
          std::string_view traceparent) {
  // A message has one trace context, so a sampled item begins a load. Where many loads wait, the
  // trace is given up and not the batching.
  if (const auto trace = context_of(p, traceparent); trace.sampled && !in.is_crowded()) {
    edge_intake::load load{.under = under, .trace = trace};
    load.items.add(item);
    load.callbacks.push_back(std::move(done));
    if (on_commit) load.on_commit.emplace_back(0, std::move(on_commit));
    return push_whole(p, in, std::move(load));
  }
  const auto why =
      settle(p, in.push(item, under, std::move(done), std::move(on_commit)), under.deadline);
  if (why != raft_errc::none && done) done({why, {}, {}, {}});
}

edge_intake::terms terms_of(const write_options& how, bool has_future) {
  return {how.only_under, read_mode::linearizable, how.deadline,
          has_future,     how.frees_space,         how.evaluate};
}

void push_many(const node_parts& p, frames commands, outcome_callback done, write_options how,
               bool has_future) {
  edge_intake::load load{terms_of(how, has_future), std::move(commands), {}, std::move(done), {}};
  if (how.on_commit) load.on_commit.emplace_back(0, std::move(how.on_commit));
  load.trace = context_of(p, how.traceparent);
  push_whole(p, p.inputs->writes, std::move(load));
}

}  // namespace

raft make_handle(std::unique_ptr<node_parts> parts) {
  parts->asked = slots(raft::most_asked);
  return raft(std::move(parts));
}

node_id raft::id() const { return p_->id; }
const node_config& raft::config() const { return p_->config; }
const server_actor& raft::server() const { return p_->server; }

void* raft::find_extension(std::type_index type, absl::FunctionRef<std::shared_ptr<void>()> make) {
  return p_->program.get(type, make);
}

// -- writes ---------------------------------------------------------------------------------------
//
// A callback may run, and destroy this handle, before the call that brought it has returned. So
// each call that takes one works with its own reference to the parts.

std::future<reply> raft::write(std::string_view command, write_options how) {
  auto promise = std::make_shared<std::promise<reply>>();
  auto future = promise->get_future();
  const auto p = p_;
  push(*p, p->inputs->writes, command, terms_of(how, true), fulfil(std::move(promise)),
       std::move(how.on_commit), how.traceparent);
  return future;
}

void raft::write(std::string_view command, callback done, write_options how) {
  const auto p = p_;
  push(*p, p->inputs->writes, command, terms_of(how, false), std::move(done),
       std::move(how.on_commit), how.traceparent);
}

raft_errc raft::write_and_forget(std::string_view command) {
  const auto usual = terms_of({}, /*has_future=*/false);
  return settle(*p_, p_->inputs->writes.push(command, usual, {}, {}), usual.deadline);
}

std::future<outcome> raft::write_many(frames commands, write_options how) {
  auto promise = std::make_shared<std::promise<outcome>>();
  auto future = promise->get_future();
  const auto p = p_;
  push_many(*p, std::move(commands), fulfil(std::move(promise)), std::move(how), true);
  return future;
}

void raft::write_many(frames commands, outcome_callback done, write_options how) {
  const auto p = p_;
  push_many(*p, std::move(commands), std::move(done), std::move(how), false);
}

std::future<outcome> raft::write_blank(duration deadline) {
  return write_many({}, {.deadline = deadline});
}

// -- reads ----------------------------------------------------------------------------------------

std::future<reply> raft::read(std::string_view query, read_mode mode, duration deadline,
                              std::string_view traceparent) {
  auto promise = std::make_shared<std::promise<reply>>();
  auto future = promise->get_future();
  push(*p_, p_->inputs->reads, query, {{}, mode, deadline, true}, fulfil(std::move(promise)), {},
       traceparent);
  return future;
}

void raft::read(std::string_view query, callback done, read_mode mode, duration deadline,
                std::string_view traceparent) {
  const auto p = p_;  // as for writes
  push(*p, p->inputs->reads, query, {{}, mode, deadline}, std::move(done), {}, traceparent);
}

std::optional<log_index> raft::try_lease_read() const {
  const auto& leader = p_->facts->leader;
  if (!leader.lease.is_granted() || !leader.lease.holds(p_->clock.read(p_->system->clock().now())))
    return std::nullopt;
  const auto committed = leader.committed.load(), applied = p_->facts->machine.applied.load();
  return applied >= committed ? std::optional(applied) : std::nullopt;
}

// Sends an empty read. Its outcome names the index that includes every acknowledged write, and this
// node waits until its machine has applied as much.
std::future<result<log_index>> raft::ensure_linearizable(duration deadline, read_mode how) {
  auto promise = std::make_shared<std::promise<result<log_index>>>();
  auto future = promise->get_future();
  if (const auto index = how == read_mode::lease ? try_lease_read() : std::nullopt) {
    promise->set_value({raft_errc::none, *index});
    return future;
  }
  const bool valid = how == read_mode::linearizable || how == read_mode::lease;
  if (!valid || p_->board->ended()) {
    promise->set_value({valid ? p_->board->why_ended() : raft_errc::invalid, {}});
    return future;
  }
  const auto& clock = p_->system->clock();
  auto on_index = [promise, &clock, until = clock.now() + bounded(deadline),
                   board = p_->board](const outcome& o) {
    if (o.code != raft_errc::none) return promise->set_value({o.code, {}});
    const auto applied = [promise, board, index = o.index](waited end) {
      promise->set_value({code_of(end, *board), index});
    };
    board->fulfil_when(until::applied_at_least(o.index), until - clock.now(), applied);
  };
  push_whole(*p_, p_->inputs->reads, {{{}, how, deadline, true}, {}, {}, std::move(on_index), {}});
  return future;
}

namespace {

// For a call that has no effect unless it is answered. When the node ends, the watchdog may exit
// before it hears that the call was refused.
raft_errc why_unanswered(raft_errc why, const observed& board) {
  if (why != raft_errc::outcome_unknown) return why;
  return board.ended() ? board.why_ended() : raft_errc::busy;
}

// A call on the machine: either run or given up, never both.
struct look_once {
  std::function<void(const machine&)> look;
  std::promise<raft_errc> promise;
  std::atomic<bool> claimed = false;

  void run(const machine& m) {
    if (claimed.exchange(true)) return;
    try {
      look(m);
      promise.set_value(raft_errc::none);
    } catch (...) {
      promise.set_value(raft_errc::machine_failed);
    }
  }
  void give_up(raft_errc why) {
    if (!claimed.exchange(true)) promise.set_value(why);
  }
};

}  // namespace

std::future<raft_errc> raft::with_state_machine(std::function<void(const machine&)> look,
                                                duration deadline) {
  auto once = std::make_shared<look_once>();
  once->look = std::move(look);
  auto future = once->promise.get_future();
  ask<done>(
      *p_, caf::actor_cast<state_machine_actor>(p_->machine),
      visit{[once](const machine& m) { once->run(m); }}, deadline, [](const done&) {},
      // After the deadline the call is not run any more. CAF's other errors mean that it never was.
      [once, board = p_->board](raft_errc why) { once->give_up(why_unanswered(why, *board)); });
  return future;
}

// -- subscriptions --------------------------------------------------------------------------------

subscription raft::subscribe(log_index from) const { return {p_, from}; }

std::future<entry_slice> subscription::next(duration wait, byte_count most) {
  const log_index from = *position_;
  const auto move_on = [position = position_](const entry_slice& slice) {
    if (slice.code == raft_errc::none) *position = slice.next;
    return slice;
  };
  const auto stay = [from, board = node_->board](raft_errc why) {
    return entry_slice{why_unanswered(why, *board), {}, from};
  };
  return ask_server<entry_slice, entry_slice>(*node_, read_entries{from, wait, most},
                                              bounded(wait) + std::chrono::seconds(1), move_on,
                                              stay);
}

// -- the end --------------------------------------------------------------------------------------

// The server is linked to machine and store; edge and herald end after all of them.
void raft::stop() { caf::anon_send_exit(p_->server, caf::exit_reason::user_shutdown); }

bool raft::shutdown(duration patience) {
  const auto until = std::chrono::steady_clock::now() + bounded(patience);
  extension<shutdown_hook>().run(patience / 8);
  hand_over(patience / 2);
  if (!p_->board->ended() && compat::has_threads(*p_->system))
    take_last_snapshots({this, 1}, patience / 4);
  stop();
  return p_->exits.await(exit_timeout({this, 1}, until - std::chrono::steady_clock::now()));
}

}  // namespace troupe
