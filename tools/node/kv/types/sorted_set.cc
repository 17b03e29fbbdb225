#include "tools/node/kv/types/sorted_set.h"

#include <bit>

#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/types/numbered_key.h"

namespace troupe::kv {
namespace {

constexpr uint64_t sign = uint64_t{1} << 63;
constexpr size_t score_bytes = sizeof(uint64_t);

// A number in the order of the scores; -0 is 0.
uint64_t order_of(double score) {
  const auto bits = std::bit_cast<uint64_t>(score == 0 ? 0 : score);
  return (bits & sign) != 0 ? ~bits : bits | sign;
}

using scored_key = numbered_key<score_bytes>;

// The key of a member whose value in the dictionary this is.
scored_key key_of(std::string_view value, std::string_view member) {
  return scored_key(big_endian_at(value, score_bytes), member);
}

// The score that a key or such a value begins with.
double score_at(std::string_view key) {
  const uint64_t order = big_endian_at(key, score_bytes);
  return std::bit_cast<double>((order & sign) != 0 ? order ^ sign : ~order);
}

sorted_set::entry entry_in(std::string_view key) {
  return {key.substr(score_bytes), score_at(key)};
}

}  // namespace

void sorted_set::append_to(std::string& roots) const {
  members_.append_to(roots);
  ordered_.append_to(roots);
}

double sorted_set::score_in(std::string_view value) { return value.empty() ? 1 : score_at(value); }

std::optional<double> sorted_set::score_of(std::string_view member) const {
  const auto value = members_.find(member);
  return value ? std::optional(score_at(*value)) : std::nullopt;
}

std::optional<uint64_t> sorted_set::rank_of(std::string_view member) const {
  const auto value = members_.find(member);
  if (!value) return std::nullopt;
  return ordered_.find(key_of(*value, member)).rank;
}

sorted_set::entry sorted_set::at(uint64_t rank) const { return entry_in(ordered_.at(rank).key); }

uint64_t sorted_set::count_below(double score, bool equal_too) const {
  return ordered_.find(scored_key(order_of(score) + (equal_too ? 1 : 0))).rank;
}

uint64_t sorted_set::count_below(std::string_view member, bool equal_too) const {
  if (size() == 0) return 0;
  std::string key(scored_key(order_of(at(0).score), member));
  if (equal_too) key.push_back('\0');  // no key is between these two
  return ordered_.find(key).rank;
}

uint64_t sorted_set::count_in_order(std::string_view member, bool equal_too) const {
  if (size() == 0) return 0;
  if (const double lowest = at(0).score; lowest == at(size() - 1).score)
    return count_below(member, equal_too);
  uint64_t below = 0;
  for (uint64_t end = size(); below < end;) {
    const uint64_t middle = below + (end - below) / 2;
    const auto found = at(middle).member;
    if (found < member || (equal_too && found == member))
      below = middle + 1;
    else
      end = middle;
  }
  return below;
}

void sorted_set::walk(range r, direction d, absl::FunctionRef<bool(entry)> visit) const {
  uint64_t left = r.size();
  if (left == 0) return;
  const auto visit_some = [&](tree::entry e) { return visit(entry_in(e.key)) && --left > 0; };
  if (d == direction::up)
    ordered_.walk(r.first, visit_some);
  else
    ordered_.walk_back(r.end - 1, visit_some);
}

bool sorted_set::put(std::string_view member, double score) {
  const scored_key value(order_of(score));
  const auto old = members_.find(member);
  if (old == std::string_view(value)) return false;
  const bool is_new = !old;
  if (old) ordered_.erase(ordered_.find(key_of(*old, member)).rank);
  members_.put(member, value);
  const scored_key key(order_of(score), member);
  ordered_.insert(ordered_.find(key).rank, {key, {}});
  return is_new;
}

bool sorted_set::erase(std::string_view member) {
  const auto rank = rank_of(member);
  if (!rank) return false;
  ordered_.erase(*rank);
  members_.erase(member);
  return true;
}

void sorted_set::erase(range r) {
  walk(r, direction::up, [&](entry e) { return members_.erase(e.member); });
  ordered_.erase(r.first, r.size());
}

}  // namespace troupe::kv
