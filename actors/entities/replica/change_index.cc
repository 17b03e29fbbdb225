#include "actors/entities/replica/change_index.h"

#include "actors/replicated/types/entries.h"

namespace troupe::entity_detail {
namespace {

size_t size_in_order(const std::string& key) { return key.size() + 56; }

}  // namespace

void change_index::add_stored(uint64_t number, const std::string& key) {
  if (!has_begun() || number == 0) return;
  stored_.emplace_hint(stored_.end(), number, key);
  stored_bytes_ += size_in_order(key);
}

void change_index::remove_stored(uint64_t number, const std::string& key) {
  if (stored_.erase(number) != 0) stored_bytes_ -= size_in_order(key);
}

void change_index::add_erased(const std::string& key, log_time now) {
  if (!has_begun() && erased_.empty()) {
    forgotten_up_to_ = take_number();
    return;
  }
  erased_[take_number()] = {now.value, key};
  erased_bytes_ += cost_of(key);
  expire(now);
}

void change_index::expire(log_time now) {
  for (int left = 256; left > 0 && !erased_.empty(); --left) {
    const auto& [number, oldest] = *erased_.begin();
    if (oldest.first + retention_ms_ > now.value && erased_bytes_ <= max_erasure_bytes) return;
    forgotten_up_to_ = number;
    erased_bytes_ -= cost_of(oldest.second);
    erased_.erase(number);
  }
}

}  // namespace troupe::entity_detail
