#include "actors/replicated/effects/call_table.h"

#include "actors/messages/errors.h"
#include "storage/try.h"

namespace troupe {

std::string call_table::lost_result() {
  return error_result(make_error(raft_errc::outcome_unknown));
}

void call_table::add(const std::string& target, uint64_t id, std::string entry) {
  bytes_ += cost_of(entry);
  auto& calls = pending_[target];
  calls.emplace_hint(calls.end(), id, std::move(entry));
}

call_table::batches call_table::oldest(const std::set<std::string>& except) const {
  constexpr size_t full_batch = 256 << 10, full_answer = 4 << 20;
  batches found{identity_, 0, {}};
  size_t total = 0;
  for (const auto& [target, calls] : pending_) {
    if (except.contains(target) || total >= full_answer) continue;
    const auto limit = total + full_batch;
    for (auto it = calls.begin(); it != calls.end() && total < limit; ++it) {
      found.of_target[target].emplace_back(*it);
      total += cost_of(it->second);
    }
  }
  return found;
}

bool call_table::finish(const std::string& target, uint64_t id) {
  const auto found = pending_.find(target);
  if (found == pending_.end() || found->second.begin()->first != id) return false;
  bytes_ -= cost_of(found->second.extract(id).mapped());
  if (found->second.empty()) pending_.erase(found);
  return true;
}

void call_table::begin_batch(uint64_t caller, uint64_t oldest) {
  auto& results = callers_[caller].results;
  results.erase(results.begin(), results.lower_bound(oldest));
}

// A result is dropped once the caller has received it. Only a caller that was restored from a
// backup asks for it again, and gets lost_result().
std::optional<std::string> call_table::earlier_result(uint64_t caller, uint64_t id) const {
  const auto& record = callers_.at(caller);
  if (id > record.last) return std::nullopt;
  const auto kept = record.results.find(id);
  return kept != record.results.end() ? kept->second.second : lost_result();
}

void call_table::keep_result(uint64_t caller, uint64_t id, type_hash type, std::string result) {
  auto& record = callers_.at(caller);
  record.last = id;
  record.results.emplace_hint(record.results.end(), id, std::pair(type, std::move(result)));
}

std::string call_table::outline() const {
  auto bytes = codec::encode(identity_);
  for (const auto& [target, calls] : pending_)
    codec::append(bytes, std::tuple(target, calls.begin()->first, calls.size()));
  for (const auto& [caller, record] : callers_)
    codec::append(bytes, std::pair(caller, record.last));
  return bytes;
}

absl::Status call_table::adopt(const translator& messages, const translator& results) {
  std::erase_if(pending_, [](const auto& of_target) { return of_target.second.empty(); });
  bytes_ = 0;
  for (auto& [target, calls] : pending_) {
    for (auto& [id, entry] : calls) {
      TROUPE_TRY_LET(entry, messages.convert_entry(entry));
      bytes_ += cost_of(entry);
    }
  }
  for (auto& [caller, record] : callers_) {
    for (auto& [id, kept] : record.results) {
      TROUPE_TRY_LET(kept.second, results.convert_result(kept.first, kept.second));
    }
  }
  return absl::OkStatus();
}

}  // namespace troupe
