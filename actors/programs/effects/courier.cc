#include "actors/programs/effects/courier.h"

#include <algorithm>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/sessions/front.h"
#include "actors/protocol/messages/lifetime.h"
#include "proto/trace.h"
#include "proto/trace_subject.h"

namespace troupe {
namespace {

delivery_loop::options loop_options(duration pause_after_failure, const core::timing& timing) {
  const auto timeout = front::attempt_timeout(timing);
  return {pause_after_failure, timeout, 16 * timeout};
}

}  // namespace

courier::courier(caf::actor_config& config, raft node, const actor_description& program,
                 duration pause_after_failure)
    : compat::event_actor(config),
      node_(std::move(node)),
      program_(program),
      loop_(loop_options(pause_after_failure, node_.config().timing)) {}

caf::behavior courier::make_behavior() {
  start();
  return {[this](const wake&) { ask_for_work(); }, [this](const tick& t) { on_tick(t); }};
}

void courier::start() {
  lifetime::manage(this);
  advance();
}

void courier::on_tick(const tick& t) {
  if (alarm_.on_tick(this, t)) advance();
}

void courier::on_exit() {
  problem_.set("");
  count_stalls(0);
}

// All couriers of the node share this metric, so each adds the change of its own count instead of
// setting the value.
void courier::count_stalls(size_t count) {
  node_.board()->measured().stalled_deliveries += count - std::exchange(counted_stalls_, count);
}

// Deliveries often end together, so the query waits for the messages that are in the mailbox.
void courier::advance() {
  loop_.end_pauses(clock().now());
  resume_deliveries();
  if (const auto at = loop_.next_end_of_pause()) alarm_.set_by(this, *at);
  if (!std::exchange(is_about_to_ask_, true)) send(this, wake{});
}

// The wait needs no deadline: a courier does not outlive its leadership for long.
void courier::ask_for_work() {
  is_about_to_ask_ = false;
  if (clock().now() < next_query_) return alarm_.set_by(this, next_query_);
  auto next = wanted();
  if (!next || next == standing_) return;
  request(node_.server(), caf::infinite, standing_query{name(), next->query, next->idle_result})
      .then([this, number = ++asked_](const outcome& o) { on_answer(number, o); },
            [](const caf::error&) { /* the node has stopped */ });
  standing_ = std::move(next);
}

// The answer to an older query may name work that has begun since, which `deliver` leaves out.
void courier::on_answer(uint64_t number, const outcome& o) {
  constexpr std::chrono::milliseconds pause_after_bad_answer(200);
  if (number == asked_) standing_.reset();
  const bool is_good = o.results.empty() ? number != asked_ : deliver(*o.results.begin());
  if (!is_good) next_query_ = clock().now() + pause_after_bad_answer;
  show_stalls();
  advance();
}

void courier::write(const peer_actor& server, const std::string& to, frames command,
                    on_result then) {
  propose m{{}, std::move(command)};
  m.patience = loop_.begin_attempt(to, clock().now());
  request(server, m.patience, m)
      .then(
          [this, to, then = std::move(then)](const outcome& o) {
            if (o.code == raft_errc::not_leader) return fail(to, "no leader is reached");
            if (o.results.empty()) return fail(to, std::string(to_string(o.code)));
            then(*o.results.begin());
          },
          [this, to](const caf::error& e) { fail(to, to_text(e)); });
}

void courier::write_checked(const peer_actor& server, const std::string& to, frames command,
                            on_result then) {
  write(server, to, std::move(command),
        [this, to, then = std::move(then)](std::string_view result) {
          if (result.starts_with(value_follows)) return then(result);
          if (result == postponed_result()) return finish(to);  // other work has had its turn
          fail(to, result.empty() ? "the command was skipped" : to_text(error_in(result)));
        });
}

// The identity must differ from that of every other life. It is a hash of the cluster's id and
// founding id, and of the log time in case there is no founding id. Its lowest bit is set, since 0
// means that a life has no identity. The first life is named by an empty `responses` entry, which
// needs a lower cluster version than `name_life`.
void courier::store_identity(const std::string& to, const identity_request& wanted) {
  const auto m = node_.metrics();
  const auto unique = std::tuple(m.cluster, m.members.founding().value, wanted.now);
  const auto identity = codec::hash_of(codec::encode(unique)) | 1;
  auto command = wanted.after_id
                     ? only({own_request::name_life{identity}, codec::encode(*wanted.after_id)})
                     : only({own_request::responses{}, codec::encode(types_envelope{identity})});
  write_checked(node_.server(), to, std::move(command),
                [this, to](std::string_view) { finish(to); });
}

void courier::on_progress(const std::string& to) {
  loop_.on_progress(to);
  show_stalls();
}

void courier::finish(const std::string& to) {
  loop_.on_acknowledged(to);
  show_stalls();
  advance();
}

void courier::fail(const std::string& to, const std::string& why) {
  const trace::subject of(node_.board()->group_name());
  if (loop_.on_failure(to, why, clock().now()))
    TROUPE_EVENT(warn) << "node " << node_.id() << ": " << text_of({to, why});
  on_failed(to);
  show_stalls();
  advance();
}

void courier::show_stalls() {
  constexpr size_t max_shown = 3;
  const auto stalls = loop_.stalls();
  if (stalls.size() != counted_stalls_) count_stalls(stalls.size());
  std::string text;
  for (size_t i = 0; i < std::min(stalls.size(), max_shown); ++i)
    absl::StrAppend(&text, i == 0 ? "" : "; ", text_of(stalls[i]));
  if (stalls.size() > max_shown)
    absl::StrAppend(&text, "; and those to ", stalls.size() - max_shown, " more");
  problem_.set(std::move(text));
}

std::string courier::text_of(const delivery_loop::stall& s) const {
  return describe(s.to) + " are not delivered: " + s.why;
}

}  // namespace troupe
