#include "actors/programs/effects/call_table.h"

#include <tuple>

#include "proto/check.h"
#include "storage/try.h"

namespace troupe {

void call_table::add(const std::string& target, uint64_t id, std::string entry, uint64_t now) {
  bytes_ += cost_(entry);
  auto& calls = pending_[target];
  if (calls.empty()) waiting_since_[target] = now;
  TROUPE_CHECK(calls.empty() || calls.rbegin()->first < id,
               "the ids of the calls to a target rise, by which it recognizes a repeat");
  calls.emplace_hint(calls.end(), id, std::move(entry));
}

// Returns the id by which the target knows this caller. A target treats every call up to the last
// one that it has handled for that id as a repeat, so each sequence of calls needs an id of its
// own:
// - The id depends on the target's name, because two names may stand for one target.
// - The id changes when calls are abandoned. Otherwise a later call would make the target count the
//   abandoned ones as handled, although a restored caller may send them again.
uint64_t call_table::caller_for(const std::string& target, uint64_t identity) const {
  auto bytes = codec::encode(std::pair(identity, target));
  if (abandoned_.contains(target)) codec::append(bytes, abandoned_.at(target));
  return codec::hash_of(bytes);
}

uint64_t call_table::waiting_since(const std::string& target) const {
  const auto found = waiting_since_.find(target);
  return found != waiting_since_.end() ? found->second : 0;
}

// A batch ends where the calls of the next life begin, because it carries one caller id, and that
// id depends on the life.
call_batches call_table::oldest(const wanted_calls& asked, const life_table& lives,
                                uint64_t now) const {
  constexpr size_t full_batch = 256 << 10, full_answer = 4 << 20;
  call_batches found;
  for (const auto& target : asked.failing)
    if (!pending_.contains(target)) found.idle.insert(target);
  size_t total = 0;
  for (const auto& [target, calls] : pending_) {
    if (asked.busy.contains(target) || total >= full_answer) continue;
    TROUPE_CHECK(!calls.empty(), "a target is listed only while a call to it is pending");
    const auto identity = lives.identity_of(calls.begin()->first);
    auto& batch = found.of_target[target] = {caller_for(target, identity), waiting_since(target)};
    const auto limit = total + full_batch;
    for (const auto& [id, entry] : calls) {
      if (total >= limit || lives.identity_of(id) != identity) break;
      batch.calls.emplace_back(id, entry);
      total += cost_of(entry);
    }
  }
  if (!found.of_target.empty()) found.unnamed = lives.request(now);
  return found;
}

bool call_table::finish(const std::string& target, uint64_t id) {
  const auto found = pending_.find(target);
  if (found == pending_.end() || found->second.begin()->first != id) return false;
  bytes_ -= cost_(found->second.extract(id).mapped());
  if (!found->second.empty()) return true;
  waiting_since_.erase(target);
  pending_.erase(found);
  TROUPE_CHECK(!pending_.empty() || bytes_ == 0, "a call frees the bytes that it took");
  return true;
}

std::map<uint64_t, std::string> call_table::abandon(const std::string& target) {
  auto found = pending_.extract(target);
  if (!found) return {};
  for (const auto& [id, entry] : found.mapped()) bytes_ -= cost_(entry);
  TROUPE_CHECK(!pending_.empty() || bytes_ == 0, "a call frees the bytes that it took");
  abandoned_[target] = found.mapped().rbegin()->first;
  waiting_since_.erase(target);
  return std::move(found.mapped());
}

size_t call_table::count(const std::string& target) const {
  const auto found = pending_.find(target);
  return found != pending_.end() ? found->second.size() : 0;
}

call_backlogs call_table::backlogs(uint64_t now) const {
  call_backlogs all;
  for (const auto& [target, calls] : pending_) {
    const auto since = waiting_since(target);
    auto& backlog = all[target] = {calls.size(), 0, since != 0 ? now - since : 0};
    for (const auto& [id, entry] : calls) backlog.bytes += cost_of(entry);
  }
  return all;
}

std::set<type_hash> call_table::types() const {
  std::set<type_hash> found;
  for (const auto& [target, calls] : pending_)
    for (const auto& [id, entry] : calls) found.insert(type_of_entry(entry));
  return found;
}

std::string call_table::outline() const {
  std::string bytes;
  for (const auto& [target, calls] : pending_)
    codec::append(bytes, std::tuple(target, calls.begin()->first, calls.size()));
  return bytes;
}

std::string call_table::save_targets() const {
  return codec::encode(std::tie(waiting_since_, abandoned_));
}

bool call_table::load_targets(std::string_view bytes) {
  auto parts = std::tie(waiting_since_, abandoned_);
  return codec::reader(bytes).get_all(parts);
}

absl::Status call_table::adopt(const translator& messages) {
  std::erase_if(pending_, [](const auto& of_target) { return of_target.second.empty(); });
  bytes_ = 0;
  for (auto& [target, calls] : pending_) {
    for (auto& [id, entry] : calls) {
      TROUPE_TRY_LET(entry, messages.convert_entry(entry));
      bytes_ += cost_(entry);
    }
  }
  return absl::OkStatus();
}

void call_table::count_by(const entry_cost& cost) {
  cost_ = cost;
  bytes_ = 0;
  for (const auto& [target, calls] : pending_)
    for (const auto& [id, entry] : calls) bytes_ += cost_(entry);
}

}  // namespace troupe
