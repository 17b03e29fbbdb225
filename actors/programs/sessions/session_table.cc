#include "actors/programs/sessions/session_table.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include "proto/check.h"

namespace troupe {
namespace {

using saved_results = std::tuple<uint64_t, uint32_t, std::string>;

}  // namespace

session_table::decision session_table::admit(const bundle_header& h, log_index at) {
  if (!sessions_.contains(h.session)) {
    // Only the client's oldest pending bundle may open a session, since a header's `since` does not
    // tell whether earlier bundles were applied.
    if (h.number != h.oldest) return {{bundle_status::out_of_order}};
    // The session may have applied this bundle and then been evicted. Opening it again could apply
    // the bundle twice.
    if (h.since < evicted_up_to_) return {{bundle_status::expired}};
  }
  auto& s = sessions_[h.session];
  by_use_.erase(std::exchange(s.used_at, at.value));
  by_use_.emplace_hint(by_use_.end(), at.value, h.session);
  const auto evicted = evict();
  auto decided = decide(s, h, at);
  decided.evicted = evicted;
  return decided;
}

bool session_table::foresee(const bundle_header& h, std::map<uint64_t, uint64_t>& last) const {
  if (!last.contains(h.session)) {
    const auto known = sessions_.find(h.session);
    if (known == sessions_.end() && (h.number != h.oldest || h.since < evicted_up_to_))
      return false;
    last[h.session] = known == sessions_.end() ? 0 : known->second.last;
  }
  auto& newest = last[h.session];
  if (h.oldest > newest) newest = h.oldest - 1;
  if (h.number != newest + 1) return false;
  ++newest;
  return true;
}

session_table::decision session_table::decide(session& s, const bundle_header& h, log_index at) {
  // The client has given up the bundles before `oldest`, or has their results. They count as done,
  // so that this bundle does not wait for them, and a late attempt of one is not applied.
  if (h.oldest > s.last) {
    keep_newest(s, 0);
    s.last = h.oldest - 1;
  }
  if (h.number > s.last + 1) return {{bundle_status::out_of_order}};
  if (h.number == s.last + 1) {
    s.last = h.number;
    s.bundles.push_back(at.value);
    keep_newest(s, std::min<uint64_t>(max_bundles, h.number - h.oldest + 1));
    return {{bundle_status::applied, at.value}, /*is_new=*/true};
  }
  TROUPE_CHECK(h.number <= s.last, "a repeat is of a bundle that is done");
  // The bundle is a repeat, so it is not applied. It gets its first results if they are still kept.
  const auto age = s.last - h.number;
  const auto kept = age < s.bundles.size() ? results_.find(s.bundles[s.bundles.size() - 1 - age])
                                           : results_.end();
  if (kept == results_.end() || kept->second.size() != h.count)
    return {{bundle_status::results_lost}};
  return {{bundle_status::applied, kept->first}, /*is_new=*/false, &kept->second};
}

std::optional<uint64_t> session_table::evict() {
  if (sessions_.size() <= max_sessions) return std::nullopt;
  const auto oldest = by_use_.extract(by_use_.begin());
  TROUPE_CHECK(oldest, "each session has its last use");
  evicted_up_to_ = oldest.key();
  keep_newest(sessions_.extract(oldest.mapped()).mapped(), 0);
  return oldest.mapped();
}

void session_table::keep_newest(session& s, size_t bundles) {
  for (; s.bundles.size() > bundles; s.bundles.erase(s.bundles.begin()))
    drop_results(s.bundles.front());
}

void session_table::drop_results(uint64_t index) {
  if (const auto dropped = results_.extract(index))
    result_bytes_ -= dropped.mapped().bytes().size();
}

void session_table::keep(log_index header_at, frames results) {
  result_bytes_ += results.bytes().size();
  results_.emplace_hint(results_.end(), header_at.value, std::move(results));
  while (result_bytes_ > max_result_bytes) drop_results(results_.begin()->first);
}

std::string session_table::save() const {
  std::vector<saved_results> results;
  results.reserve(results_.size());
  for (const auto& [index, r] : results_) results.emplace_back(index, r.size(), r.bytes());
  return codec::encode(std::tie(sessions_, evicted_up_to_, results));
}

std::optional<session_table> session_table::load(std::string_view bytes) {
  session_table t;
  std::vector<saved_results> results;
  auto parts = std::tie(t.sessions_, t.evicted_up_to_, results);
  if (!codec::reader(bytes).get_all(parts)) return std::nullopt;
  for (const auto& [id, s] : t.sessions_) t.by_use_.emplace(s.used_at, id);
  for (auto& [index, count, kept] : results) {
    if (!frames_view::well_formed(kept, count)) return std::nullopt;
    t.keep(log_index(index), frames(std::move(kept), count));
  }
  return t;
}

std::vector<uint64_t> session_table::ids() const {
  std::vector<uint64_t> all;
  all.reserve(sessions_.size());
  for (const auto& [id, s] : sessions_) all.push_back(id);
  return all;
}

std::string session_table::record_of(uint64_t id) const {
  const auto found = sessions_.find(id);
  return found == sessions_.end() ? "" : codec::encode(found->second);
}

bool session_table::add_record(uint64_t id, std::string_view record) {
  auto s = codec::decode<session>(record);
  if (!s) return false;
  by_use_.emplace(s->used_at, id);
  sessions_[id] = *std::move(s);
  return true;
}

}  // namespace troupe
