#include "actors/entities/replica/change_index.h"

#include "actors/programs/description/entries.h"

namespace troupe::entity_detail {
namespace {

size_t size_in_order(const std::string& key) { return key.size() + 56; }

std::string to_big_endian(uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
  return bytes;
}

uint64_t from_big_endian(std::string_view bytes) {
  uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

}  // namespace

void change_index::begin(uint64_t retention_ms, record_store& records) {
  retention_ms_ = retention_ms;
  if (records.is_on_disk()) stored_on_disk_ = records.make_map();
}

void change_index::add_stored(uint64_t number, const std::string& key) {
  if (!has_begun() || number == 0) return;
  if (stored_on_disk_)
    stored_on_disk_->add(to_big_endian(number), key);
  else
    stored_.emplace_hint(stored_.end(), number, key);
  stored_bytes_ += size_in_order(key);
}

void change_index::remove_stored(uint64_t number, const std::string& key) {
  if (!has_begun() || number == 0) return;
  if (stored_on_disk_)
    stored_on_disk_->remove(to_big_endian(number));
  else
    stored_.erase(number);
  stored_bytes_ -= size_in_order(key);
}

void change_index::scan_stored(
    uint64_t after, absl::FunctionRef<bool(uint64_t number, const std::string& key)> visit) const {
  if (after >= last_) return;
  if (stored_on_disk_)
    return stored_on_disk_->scan({to_big_endian(after + 1)}, [&](auto number, auto key) {
      return visit(from_big_endian(number), std::string(key));
    });
  for (auto next = stored_.upper_bound(after); next != stored_.end(); ++next)
    if (!visit(next->first, next->second)) return;
}

void change_index::add_erased(const std::string& key, served_time now) {
  if (!has_begun() && erased_.empty()) {
    forgotten_up_to_ = take_number();
    return;
  }
  erased_[take_number()] = {now.value, key};
  erased_bytes_ += cost_of(key);
  expire(now);
}

void change_index::expire(served_time now) {
  for (int left = 256; left > 0 && !erased_.empty(); --left) {
    const auto& [number, oldest] = *erased_.begin();
    if (oldest.first + retention_ms_ > now.value && erased_bytes_ <= max_erasure_bytes) return;
    forgotten_up_to_ = number;
    erased_bytes_ -= cost_of(oldest.second);
    erased_.erase(number);
  }
}

}  // namespace troupe::entity_detail
