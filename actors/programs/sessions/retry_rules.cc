#include "actors/programs/sessions/retry_rules.h"

#include <utility>

#include "actors/programs/sessions/bundle.h"

namespace troupe {
namespace {

bool leaves_outcome_unknown(raft_errc code) {
  return code == raft_errc::outcome_unknown || code == raft_errc::dropped;
}

// Whether the next attempt would most likely get the same refusal.
bool is_lasting(raft_errc code, const retry_options& options) {
  return code == raft_errc::read_only || code == raft_errc::too_large ||
         code == raft_errc::invalid ||
         (code == raft_errc::storage_failed && !options.has_other_servers);
}

bool settle_error(retry_state& r, const retry_options& options) {
  if (r.kind != retry_kind::read && leaves_outcome_unknown(r.code)) r.may_be_applied = true;
  if (r.kind == retry_kind::once) return true;
  // The first exception may be that node's own, as from its disk.
  if (r.kind == retry_kind::read && r.code == raft_errc::machine_failed)
    return std::exchange(r.has_failed_machine, true);
  // A plain write could be applied twice. The other kinds go on until they know their outcome.
  if (r.may_be_applied) return r.kind == retry_kind::plain_write;
  return is_lasting(r.code, options);
}

// A machine that is no deduplicator gives no verdict, so nothing is known about the bundle.
bundle_verdict take_verdict(frames_view& results) {
  const bundle_verdict unknown{bundle_status::results_lost};
  if (results.empty()) return unknown;
  return codec::decode<bundle_verdict>(*take_front(results, 1).begin()).value_or(unknown);
}

bool settle_bundle(retry_state& r, frames_view& results) {
  const auto verdict = take_verdict(results);
  const auto status = verdict.status;
  // A session that was evicted has forgotten what it applied. Opening it anew for a bundle that an
  // earlier attempt may have applied would apply that bundle twice.
  const bool may_open_anew = status == bundle_status::expired && !r.may_be_applied;
  if (may_open_anew) r.since = r.index;
  if (may_open_anew || status == bundle_status::out_of_order) {
    r.code = raft_errc::busy;
    return false;
  }
  if (status == bundle_status::applied && results.size() == r.count)
    r.index = log_index(verdict.index);
  else
    r.code = raft_errc::outcome_unknown;
  return true;
}

}  // namespace

bool settle_attempt(retry_state& r, frames_view& results, const retry_options& options) {
  if (r.code != raft_errc::none) return settle_error(r, options);
  return r.kind != retry_kind::bundle || settle_bundle(r, results);
}

}  // namespace troupe
