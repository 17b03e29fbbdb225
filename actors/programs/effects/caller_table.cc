#include "actors/programs/effects/caller_table.h"

#include <algorithm>
#include <tuple>

#include "actors/programs/description/response.h"
#include "actors/protocol/messages/errors.h"
#include "proto/check.h"

namespace troupe {

std::string caller_table::lost_result() {
  return error_result(make_error(raft_errc::outcome_unknown));
}

std::string caller_table::lost_value() {
  return error_result(
      make_error(raft_errc::outcome_unknown, codec::bare_text_of_error(call_result_lost)));
}

// An earlier snapshot may lack the times of use, so the replicas may disagree about them. They
// are all reset here, since the replicas would otherwise forget different callers.
void caller_table::begin_forgetting(uint64_t now) {
  if (std::exchange(forgets_, true)) return;
  for (auto& [caller, r] : callers_) r.used_at = now;
}

caller_table::admission caller_table::begin_batch(uint64_t caller, uint64_t oldest, uint64_t since,
                                                  uint64_t now) {
  if (!callers_.contains(caller))
    if (const auto verdict = admit_new(since, now); verdict != admission::admitted) return verdict;
  begin_admitted_batch(caller, oldest, now);
  return admission::admitted;
}

void caller_table::begin_admitted_batch(uint64_t caller, uint64_t oldest, uint64_t now) {
  auto& r = callers_[caller];
  r.used_at = now;
  drop_results(r, oldest);
}

// An unknown caller may be one that was forgotten, and admitting it could handle its calls twice.
// It is safe only if its calls were made after the last use of every forgotten caller. `since`
// comes from another cluster's clock, which is allowed to be ahead by half of `min_idle_ms`.
caller_table::admission caller_table::admit_new(uint64_t since, uint64_t now) {
  if (!forgets_) return admission::admitted;
  const bool may_have_been_forgotten =
      forgotten_up_to_ != 0 && since <= forgotten_up_to_ + min_idle_ms / 2;
  if (may_have_been_forgotten) return admission::forgotten;
  if (callers_.size() < max_callers) return admission::admitted;
  for (auto it = callers_.begin(); it != callers_.end();) {
    if (it->second.used_at + min_idle_ms > now) {
      ++it;
      continue;
    }
    forgotten_up_to_ = std::max(forgotten_up_to_, it->second.used_at);
    drop_results(it->second);
    it = callers_.erase(it);
  }
  return callers_.size() < max_callers ? admission::admitted : admission::full;
}

// A caller that was restored from a backup may repeat a call whose result was dropped. The call
// must not be handled again, so it gets lost_result().
std::optional<std::string> caller_table::earlier_result(uint64_t caller, uint64_t id) const {
  if (!callers_.contains(caller)) return std::nullopt;
  const auto& r = callers_.at(caller);
  if (id > r.last) return std::nullopt;
  const auto kept = r.results.find(id);
  return kept != r.results.end() ? kept->second.second : lost_result();
}

void caller_table::keep_result(uint64_t caller, uint64_t id, type_hash type, std::string result) {
  auto& r = callers_.at(caller);
  r.last = id;
  result_bytes_ += cost_of(result);
  r.results.emplace_hint(r.results.end(), id, std::pair(type, std::move(result)));
  if (result_bytes_ > max_result_bytes) drop_oldest_results(caller);
}

void caller_table::drop_results(record& of, uint64_t before_id) {
  while (!of.results.empty() && of.results.begin()->first < before_id) {
    const auto bytes = cost_of(of.results.extract(of.results.begin()).mapped().second);
    TROUPE_CHECK(bytes <= result_bytes_, "each kept result is counted");
    result_bytes_ -= bytes;
  }
}

// Drops the results of the least recently used callers first, and those of the caller `newest`
// last. It frees half of the space, so that this scan of all callers is seldom needed.
void caller_table::drop_oldest_results(uint64_t newest) {
  std::multimap<uint64_t, record*> by_use;
  for (auto& [caller, r] : callers_)
    if (caller != newest && !r.results.empty()) by_use.emplace(r.used_at, &r);
  by_use.emplace(UINT64_MAX, &callers_.at(newest));
  for (const auto& [used_at, r] : by_use)
    if (result_bytes_ > max_result_bytes / 2) drop_results(*r);
}

std::string caller_table::outline() const {
  std::string bytes;
  for (const auto& [caller, r] : callers_) codec::append(bytes, std::pair(caller, r.last));
  return bytes;
}

std::string caller_table::save_uses() const {
  std::map<uint64_t, uint64_t> used_at;
  for (const auto& [caller, r] : callers_) used_at.emplace_hint(used_at.end(), caller, r.used_at);
  return codec::encode(std::tie(forgets_, forgotten_up_to_, used_at));
}

bool caller_table::load_uses(std::string_view bytes) {
  std::map<uint64_t, uint64_t> used_at;
  auto parts = std::tie(forgets_, forgotten_up_to_, used_at);
  if (!codec::reader(bytes).get_all(parts)) return false;
  for (auto& [caller, r] : callers_) r.used_at = used_at[caller];
  return true;
}

void caller_table::adopt(const translator& results) {
  for (auto& [caller, r] : callers_) {
    for (auto& [id, kept] : r.results) {
      kept.second = results.convert_result(kept.first, kept.second).value_or(lost_value());
      result_bytes_ += cost_of(kept.second);
    }
  }
}

}  // namespace troupe
