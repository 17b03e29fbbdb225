#include "actors/replicated/types/inspect_check.h"

#include <bit>
#include <cstdint>

namespace troupe::codec {

member_tally::member_tally(const void* object, size_t size) : object_(object), size_(size) {}
member_tally::~member_tally() = default;

void member_tally::add(const void* field, size_t members) {
  if (members != 0) shown_.emplace(field, members);
}

void member_tally::ignore(const void* field) { shown_[field] = 0; }

bool member_tally::has_fewer_than(size_t members) const {
  size_t sum = 0;
  for (const auto& [field, count] : shown_) {
    if (count == 0) continue;
    // A local variable may stand for any number of members.
    if (std::bit_cast<uintptr_t>(field) - std::bit_cast<uintptr_t>(object_) >= size_) return false;
    sum += count;
  }
  return sum < members;
}

}  // namespace troupe::codec
