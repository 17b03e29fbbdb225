#include "storage/groups/overlay.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/env/bad_blocks.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

uint64_t end_of(const std::pair<const uint64_t, std::string>& extent) {
  return extent.first + extent.second.size();
}

}  // namespace

void overlay::write(uint64_t offset, std::string_view bytes) {
  if (bytes.empty()) return;
  const uint64_t end = offset + bytes.size();
  end_ = std::max(end_, end);
  auto next = extents_.upper_bound(offset);
  const bool joins = next != extents_.begin() && end_of(*std::prev(next)) >= offset;
  auto& [begin, held] = joins ? *std::prev(next) : *extents_.emplace_hint(next, offset, "");
  bytes_ -= held.size();
  held.replace(offset - begin, bytes.size(), bytes);
  while (next != extents_.end() && next->first < end) {
    if (end_of(*next) > end) held.append(next->second, end - next->first);
    bytes_ -= next->second.size();
    next = extents_.erase(next);
  }
  bytes_ += held.size();
}

void overlay::truncate(uint64_t size) {
  cut_ = std::min(cut_.value_or(size), size);
  end_ = size;
  while (!extents_.empty() && end_of(*extents_.rbegin()) > size) {
    auto& [begin, held] = *extents_.rbegin();
    const uint64_t kept = size - std::min(size, begin);
    bytes_ -= held.size() - kept;
    held.resize(kept);
    if (kept == 0) extents_.erase(std::prev(extents_.end()));
  }
}

void overlay::absorb(overlay later) {
  if (empty()) {
    *this = std::move(later);
    return;
  }
  if (later.cut_) truncate(*later.cut_);
  for (const auto& [begin, held] : later.extents_) write(begin, held);
  end_ = std::max(end_, later.end_);
}

overlay::extents::const_iterator overlay::first_ending_after(uint64_t offset) const {
  const auto next = extents_.upper_bound(offset);
  return next != extents_.begin() && end_of(*std::prev(next)) > offset ? std::prev(next) : next;
}

overlay overlay::slice(uint64_t begin, uint64_t end) const {
  overlay part;
  for (auto at = first_ending_after(begin); at != extents_.end() && at->first < end; ++at) {
    const uint64_t from = std::max(begin, at->first);
    part.write(from, std::string_view(at->second).substr(from - at->first, end - from));
  }
  part.cut_ = cut_;
  part.end_ = end_;
  return part;
}

uint64_t overlay::size_over(uint64_t size) const { return cut_ ? end_ : std::max(size, end_); }

bool overlay::hides(uint64_t begin, uint64_t end) const {
  if (cut_ && *cut_ <= begin) return true;
  const auto at = first_ending_after(begin);
  return at != extents_.end() && at->first <= begin && end_of(*at) >= end;
}

void overlay::paint(uint64_t offset, std::string& bytes) const {
  const uint64_t end = offset + bytes.size();
  if (cut_ && *cut_ < end) {
    bytes.resize(*cut_ - std::min(*cut_, offset));
    bytes.resize(end - offset);
  }
  for (auto at = first_ending_after(offset); at != extents_.end() && at->first < end; ++at) {
    const uint64_t from = std::max(offset, at->first);
    at->second.copy(bytes.data() + (from - offset), end - from, from - at->first);
  }
}

absl::Status overlay::write_to(file& to) const {
  if (cut_) TROUPE_TRY(truncate_in_bad_block(to, *cut_));
  for (const auto& [begin, held] : extents_) TROUPE_TRY(write_over_bad_blocks(to, begin, held));
  const uint64_t written = extents_.empty() ? 0 : end_of(*extents_.rbegin());
  return end_ > std::max(cut_.value_or(0), written) ? truncate_in_bad_block(to, end_)
                                                    : absl::OkStatus();
}

}  // namespace troupe::storage
