#include "actors/types/inspect_check.h"

#include <algorithm>
#include <bit>
#include <cstdint>

#include "absl/strings/str_cat.h"

namespace troupe::codec {
namespace {

bool takes_no_bytes(const schema& in, const schema::type& t) {
  if (t.what == schema::kind::array && t.size == 0) return true;
  return (t.what == schema::kind::array || t.what == schema::kind::structure) &&
         std::ranges::all_of(
             t.parts, [&](const schema::part& p) { return takes_no_bytes(in, in.types[p.type]); });
}

}  // namespace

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

absl::Status check_elements(const schema& of) {
  for (const auto& t : of.types) {
    if (t.what != schema::kind::container) continue;
    const auto& element = of.types[t.parts.front().type];
    if (takes_no_bytes(of, element))
      return absl::InvalidArgumentError(
          absl::StrCat(element.cpp_name.empty() ? of.root().cpp_name : element.cpp_name,
                       ": a container's elements have no stored field: use a count instead"));
  }
  return absl::OkStatus();
}

}  // namespace troupe::codec
