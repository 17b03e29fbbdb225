#include "actors/entities/program/keys.h"

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/messages/type_ids.h"

namespace troupe::entity_detail {

static_assert(compat::first_type_id + message_types::size <= compat::first_test_type_id - 11);

// The top bits of the hash choose the shard. So doubling the number of shards would split each
// shard into two, and move no key elsewhere.
size_t shard_of(std::string_view key, size_t shards) {
  return (codec::hash_of(key) >> 56) * shards / max_shards;
}

const std::string& group_of_shard(size_t shard) {
  // Never destroyed, since actors may still run while the process exits.
  static const auto* const names = [] {
    auto* all = new std::vector<std::string>();
    while (all->size() < max_shards) all->push_back(absl::StrCat("entities-", all->size()));
    return all;
  }();
  return names->at(shard);
}

std::string kind_of_shards(size_t shards) { return absl::StrCat("troupe::entities<", shards, ">"); }

size_t shards_of_kind(std::string_view kind) {
  for (size_t shards = 1; shards <= max_shards; shards *= 2)
    if (kind == kind_of_shards(shards)) return shards;
  return 0;
}

caf::error check_key(std::string_view key) {
  if (!key.empty() && key.size() <= entity_limits::key_bytes) return {};
  return make_error(key.empty() ? raft_errc::invalid : raft_errc::too_large,
                    absl::StrCat("the key of an entity has 1 to ", entity_limits::key_bytes,
                                 " bytes, not ", key.size()));
}

caf::error check_listing(const list_entities& m) {
  if (m.limit == 0 || m.limit > entity_limits::listed_keys)
    return make_error(raft_errc::invalid,
                      absl::StrCat("the limit of a listing is 1 to ", entity_limits::listed_keys,
                                   ", not ", m.limit));
  const auto& longer = m.prefix.size() > m.after.size() ? m.prefix : m.after;
  return longer.empty() ? caf::error() : check_key(longer);
}

caf::error check_own_key(std::string_view key, std::string_view group, size_t shards) {
  if (auto why = check_key(key)) return why;
  if (group.empty()) return {};
  const auto& owner = group_of_shard(shard_of(key, shards));
  if (owner == group) return {};
  return make_error(raft_errc::invalid,
                    absl::StrCat("the key belongs to ", owner, ", since shard_count is ", shards));
}

}  // namespace troupe::entity_detail
