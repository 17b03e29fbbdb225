#include "actors/core/result_history.h"

#include <algorithm>
#include <bit>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/mix_hash.h"

namespace troupe::core {
namespace {

constexpr size_t series_slot = 0, snapshot_slots = 1, level_slots = 3;

uint32_t seal_of(const result_mark& m) {
  return mix_hash(m.at.value ^ m.batch, m.sum + m.series) | 1;
}

size_t slot_of_batch(log_index before, log_index last) {
  const auto level =
      std::min<size_t>(std::bit_width(before.value ^ last.value), mark_table::levels) - 1;
  // Below the top level, the even multiples belong to a higher one.
  const auto turn = last.value >> std::min(level + 1, mark_table::levels - 1);
  return level_slots + level * mark_table::per_level + turn % mark_table::per_level;
}

const result_mark* same_batch_in(std::span<const result_mark> marks, const result_mark& m) {
  const auto found = std::ranges::lower_bound(marks, m.at, {}, &result_mark::at);
  return found != marks.end() && found->at == m.at && found->batch == m.batch ? &*found : nullptr;
}

}  // namespace

std::string entry_range::text() const {
  return first == last ? absl::StrCat("entry ", first.value)
                       : absl::StrCat("entries ", first.value, " to ", last.value);
}

std::vector<result_mark> mark_table::sorted() const {
  std::vector<result_mark> valid;
  std::ranges::copy_if(slots, std::back_inserter(valid),
                       [](const auto& m) { return m.seal == seal_of(m); });
  std::ranges::sort(valid, {}, &result_mark::at);
  return valid;
}

void mark_table::erase_after(log_index last) {
  for (auto& m : slots)
    if (m.at > last) m = {};
}

result_history::result_history(mark_table& table, std::vector<result_mark> expected)
    : table_(table),
      expected_(std::move(expected)),
      replay_end_(expected_.empty() ? log_index() : expected_.back().at) {
  jump_to({});
}

void result_history::jump_to(const log_tail& end) {
  now_ = {end.last.index, end.checksum};
  verified_ = now_.at;
  if (const auto* known = expected_here())
    now_ = *known;
  else if (!is_replaying())
    begin_series();
}

// A replay that begins between two marks has no series until it reaches the next one.
std::optional<entry_range> result_history::add(const log_tail& end, uint64_t checksum) {
  const auto before = std::exchange(now_.at, end.last.index);
  now_.batch = end.checksum;
  if (checksum != 0) now_.sum += mix_hash(end.checksum, checksum);
  if (now_.at > replay_end_) {
    if (!expected_.empty()) expected_ = std::vector<result_mark>();
    store(slot_of_batch(before, now_.at));
  } else if (const auto* known = expected_here()) {
    const bool differs = known->series == now_.series && known->sum != now_.sum;
    now_ = *known;
    const entry_range compared{std::exchange(verified_, now_.at).next(), now_.at};
    if (differs) return compared;
  }
  return std::nullopt;
}

void result_history::begin_series() {
  table_.erase_after({});
  replay_end_ = {};
  expected_.clear();
  now_.series = mix_hash(now_.batch, now_.sum) | 1;
  store(series_slot);
}

void result_history::mark_snapshot(log_index newest) {
  store(snapshot_slots + (table_.slots[snapshot_slots].at == newest ? 1 : 0));
}

const result_mark* result_history::expected_here() const { return same_batch_in(expected_, now_); }

void result_history::store(size_t slot) {
  now_.seal = seal_of(now_);
  table_.slots[slot] = now_;
}

result_comparison compare_results(std::span<const result_mark> own,
                                  std::span<const result_mark> other, log_index after) {
  result_comparison found{after};
  const result_mark *own_before = nullptr, *other_before = nullptr;
  for (const auto& ours : own) {
    const auto* theirs = same_batch_in(other, ours);
    if (theirs == nullptr) continue;
    const bool is_comparable = own_before != nullptr && ours.at > after &&
                               own_before->series == ours.series &&
                               other_before->series == theirs->series;
    if (is_comparable && !found.difference &&
        ours.sum - own_before->sum != theirs->sum - other_before->sum)
      found.difference = {own_before->at.next(), ours.at};
    found.reached = std::max(found.reached, ours.at);
    own_before = &ours;
    other_before = theirs;
  }
  return found;
}

}  // namespace troupe::core
