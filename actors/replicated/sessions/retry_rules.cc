#include "actors/replicated/sessions/retry_rules.h"

#include "actors/replicated/sessions/round.h"

namespace troupe {
namespace {

bool judge_error(retry_state& r, const retry_terms& terms) {
  const bool is_uncertain = r.code == raft_errc::outcome_unknown || r.code == raft_errc::dropped;
  r.may_be_applied |= is_uncertain && r.kind != retry_kind::read;
  if (r.kind == retry_kind::once) return true;
  if (r.may_be_applied) return r.kind == retry_kind::plain_write;
  return r.code == raft_errc::read_only || r.code == raft_errc::too_large ||
         r.code == raft_errc::invalid ||
         (r.code == raft_errc::storage_failed && !terms.has_other_servers);
}

bool judge_verdict(retry_state& r, frames_view& results) {
  // Without a verdict, the machine is no deduplicator.
  std::optional<round_verdict> verdict;
  if (!results.empty()) verdict = codec::decode<round_verdict>(*take_front(results, 1).begin());
  const auto status = verdict ? verdict->status : round_status::results_lost;
  const bool may_open_anew = status == round_status::expired && !r.may_be_applied;
  if (may_open_anew) r.since = r.index;
  if (may_open_anew || status == round_status::out_of_order) {
    r.code = raft_errc::busy;
    return false;
  }
  if (status == round_status::applied && results.size() == r.count)
    r.index = log_index(verdict->index);
  else
    r.code = raft_errc::outcome_unknown;
  return true;
}

}  // namespace

bool judge_outcome(retry_state& r, frames_view& results, const retry_terms& terms) {
  if (r.code != raft_errc::none) return judge_error(r, terms);
  return r.kind != retry_kind::round || judge_verdict(r, results);
}

}  // namespace troupe
