#include "storage/env/cached_content.h"

#include <algorithm>
#include <utility>

#include "storage/env/memory_sector.h"
#include "storage/env/survival.h"

namespace troupe::storage {
namespace {

void put(std::string& content, uint64_t offset, std::string_view bytes) {
  if (content.size() < offset + bytes.size()) content.resize(offset + bytes.size());
  content.replace(offset, bytes.size(), bytes);
}

void for_each_sector(uint64_t offset, std::string_view bytes, const auto& visit) {
  for (uint64_t at = offset, end = offset + bytes.size(); at < end;) {
    const uint64_t next = std::min(end, sector_of(at) + memory_sector_size);
    visit(at, bytes.substr(at - offset, next - at));
    at = next;
  }
}

}  // namespace

void cached_content::change::apply_to(std::string& content) const {
  if (cuts)
    content.resize(offset);
  else
    put(content, offset, bytes);
}

void cached_content::write(uint64_t offset, std::string_view bytes) {
  put(live_, bytes.empty() ? 0 : offset, bytes);
  if (unwritten_.empty()) return unsynced_.push_back({false, offset, std::string(bytes)});
  for_each_sector(offset, bytes, [&](uint64_t at, std::string_view part) {
    if (!unwritten_.contains(sector_of(at))) unsynced_.push_back({false, at, std::string(part)});
  });
  unsynced_.push_back({true, live_.size(), {}});
}

void cached_content::truncate(uint64_t size) {
  live_.resize(size);
  unwritten_.erase(unwritten_.lower_bound(size), unwritten_.end());
  unsynced_.push_back({true, size, {}});
}

void cached_content::sync() {
  for (const auto& c : unsynced_) c.apply_to(durable_);
  unsynced_.clear();
}

void cached_content::fail_sync(uint64_t seed, bool lost_stays_unwritten) {
  survival fate(seed);
  for (const auto& c : std::exchange(unsynced_, {})) {
    if (c.cuts) unsynced_.push_back(c);
    for_each_sector(c.offset, c.bytes, [&](uint64_t at, std::string_view part) {
      if (fate.keeps())
        unsynced_.push_back({false, at, std::string(part)});
      else if (lost_stays_unwritten && at < live_.size())
        unwritten_.insert(sector_of(at));
    });
  }
  unsynced_.push_back({true, live_.size(), {}});
}

void cached_content::uncache(uint64_t begin, uint64_t end) {
  if (unwritten_.empty()) return;
  auto on_disk = durable_;
  for (const auto& c : unsynced_) c.apply_to(on_disk);
  on_disk.resize(live_.size());
  std::erase_if(unwritten_, [&](uint64_t at) {
    const bool is_dropped = begin < at + memory_sector_size && at < end;
    if (is_dropped) put(live_, at, std::string_view(on_disk).substr(at, memory_sector_size));
    return is_dropped;
  });
}

void cached_content::crash(const std::function<bool()>& keeps) {
  for (const auto& c : std::exchange(unsynced_, {})) {
    if (c.cuts && keeps()) durable_.resize(c.offset);
    for_each_sector(c.offset, c.bytes, [&](uint64_t at, std::string_view part) {
      if (keeps()) put(durable_, at, part);
    });
  }
  unwritten_.clear();
  live_ = durable_;
}

}  // namespace troupe::storage
