#include "actors/entities/handle/page_merger.h"

#include <algorithm>
#include <iterator>

namespace troupe::entity_detail {

page_merger::page_merger(list_entities wanted, size_t shards)
    : wanted_(std::move(wanted)),
      next_limit_(std::min<size_t>(wanted_.limit, 8 + size_t{3} * wanted_.limit / 2 / shards)),
      goes_on_after_(shards, wanted_.after) {}

std::vector<std::pair<uint64_t, list_entities>> page_merger::next_requests() {
  const auto limit = std::exchange(next_limit_, wanted_.limit);
  const bool is_full = merged_.keys.size() == wanted_.limit;
  std::vector<std::pair<uint64_t, list_entities>> requests;
  for (uint64_t shard = 0; shard < goes_on_after_.size(); ++shard)
    if (const auto& after = goes_on_after_[shard];
        after && (!is_full || *after < merged_.keys.back()))
      requests.emplace_back(shard, list_entities{wanted_.prefix, *after, limit});
  return requests;
}

void page_merger::add(uint64_t shard, entity_keys part) {
  goes_on_after_.at(shard) = part.has_more ? std::optional(part.keys.back()) : std::nullopt;
  auto& keys = merged_.keys;
  const auto added = keys.insert(keys.end(), std::make_move_iterator(part.keys.begin()),
                                 std::make_move_iterator(part.keys.end()));
  std::ranges::inplace_merge(keys, added);
  merged_.has_more |= keys.size() > wanted_.limit;
  keys.resize(std::min<size_t>(keys.size(), wanted_.limit));
}

entity_keys page_merger::page() && {
  merged_.has_more |= std::ranges::any_of(goes_on_after_, &std::optional<std::string>::has_value);
  return std::move(merged_);
}

}  // namespace troupe::entity_detail
