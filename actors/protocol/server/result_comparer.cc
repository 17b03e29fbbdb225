#include "actors/protocol/server/result_comparer.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/core/result_history.h"
#include "proto/trace.h"

namespace troupe {

// The checks that the members order because of the difference do not end the report.
void result_comparer::on_equal_states() {
  if (!differed_at_ || now() < *differed_at_ + 5 * node_.policy->share.comparison_interval())
    return;
  differed_at_.reset();
  show("");
}

void result_comparer::on_news(const machine_news& m) {
  after_ = m.results_after;
  if (std::exchange(up_to_, m.results_up_to) == m.results_up_to) return;
  backoff_.reset();
  begin_comparison();
}

void result_comparer::on_tick(const tick& t) {
  if (next_comparison_.on_tick(self_, t)) begin_comparison();
  if (next_order_.on_tick(self_, t)) order_check();
}

// The bound is for a machine that hangs.
caf::result<log_hash> result_comparer::on_question(const hash_log& m) {
  constexpr size_t max_questions = 32;
  if (questions_ >= max_questions) return make_error(raft_errc::busy);
  ++questions_;
  const auto to = route::of_current(self_, raft_errc::shutting_down);
  self_->request(machine_, caf::infinite, m)
      .then(
          [this, to](log_hash& marks) {
            --questions_;
            to.deliver(self_, std::move(marks));
          },
          [](const caf::error&) { /* the route answers */ });
  return caf::delegated<log_hash>{};
}

log_index result_comparer::compared_with(node_id id) const {
  return compared_.contains(id) ? std::max(after_, compared_.at(id)) : after_;
}

// A member that is down or behind is asked again.
void result_comparer::begin_comparison() {
  std::erase_if(compared_, [this](const auto& c) { return !members().contains(c.first); });
  std::vector<node_id> open;
  for (const auto& [id, member] : members().nodes())
    if (id != node_.id && compared_with(id) < up_to_) open.push_back(id);
  if (open.empty()) return;
  next_comparison_.set(self_, now() + backoff_.next() + node_.policy->share.comparison_interval());
  ask_peer(
      server_actor{self_}, hash_log{.results_after = log_index()},
      [this, open](const log_hash& own) {
        for (const auto id : open) ask(id, own.results);
      },
      answer_timeout);
}

void result_comparer::ask(node_id id, const std::vector<core::result_mark>& own) {
  const auto peer = peers_.find(id);
  const auto& pulses = node_.policy->pulses;
  if (!peer || (pulses && !pulses->is_up(id))) return;
  ask_peer(
      peer, hash_log{.results_after = compared_with(id)},
      [this, id, own](const log_hash& other) {
        const auto [reached, difference] =
            core::compare_results(own, other.results, compared_with(id));
        compared_[id] = other.results.empty() ? up_to_ : reached;
        if (difference)
          on_difference(absl::StrCat("the results or effects of ", difference->text(),
                                     " differ from those at node ", id.value));
      },
      answer_timeout);
}

void result_comparer::on_difference(const std::string& text) {
  if (std::exchange(differed_at_, now())) return;
  TROUPE_EVENT(error)
      << "node " << node_.id << ": " << text
      << "; a handler is not deterministic, or a rule has changed without a machine version";
  show(text + "; run `ctl check`");
  if (node_.config.check_interval > duration()) order_check();
}

void result_comparer::show(const std::string& difference) {
  problem_.set(difference);
  node_.board->post([&](metrics& m) { m.results_differ = !difference.empty(); });
}

// It is repeated until a leader takes it, and so must not end the report.
void result_comparer::order_check() {
  differed_at_ = now();
  next_order_.set(self_, now() + 2 * answer_timeout);
  ask_peer(
      server_actor{self_}, admin_request{.command = check_states{}},
      [this](const admin_reply& r) {
        if (r.code == raft_errc::none) next_order_.cancel();
      },
      answer_timeout);
}

}  // namespace troupe
