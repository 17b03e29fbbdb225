#include "tools/node/kv/engine/guards.h"

#include <xxhash.h>

#include "tools/node/kv/engine/databases.h"
#include "tools/node/kv/store/collection.h"

namespace troupe::kv {
namespace {

// They are gone for commands, but only their removal is a change for watches.
bool has_overdue_fields(database& data, std::string_view key) {
  const auto value = data.has_schedule() ? data.find(key) : std::nullopt;
  const log_time first = value ? data.first_deadline(*value) : log_time();
  return first && first < data.time();
}

}  // namespace

std::string fingerprint_of(database& data, std::string_view key) {
  XXH128_hash_t hash{};
  if (const auto value = data.find(key)) {
    const auto whole = data.read(*value);
    const uint64_t seed = value->expires.value + 1 + (uint64_t(value->type) << 56);
    const auto bytes = value->type == value_type::string ? whole : mark_of(whole);
    hash = XXH3_128bits_withSeed(bytes.data(), bytes.size(), seed);
  }
  XXH128_canonical_t same_everywhere;
  XXH128_canonicalFromHash(&same_everywhere, hash);
  return {reinterpret_cast<const char*>(same_everywhere.digest), fingerprint_bytes};
}

std::string stamp_of(database& data, std::string_view key, log_index changed) {
  return encode_number(static_cast<int64_t>(changed.value)) + (data.find(key) ? '+' : '-');
}

bool hold(database& data, const watches& watched, std::string_view guards) {
  const auto holds = [&](std::string_view key, std::string_view token) {
    const bool names_database = token.size() == stamp_bytes + 1;
    if (token.size() != stamp_bytes && !names_database) return token == fingerprint_of(data, key);
    const selected_database selected(data,
                                     names_database ? token.back() & (database_count - 1) : 0);
    const auto* record = watched.find(database::hash_of(data.stored(key)));
    return record != nullptr && token.starts_with(stamp_of(data, key, record->changed)) &&
           !has_overdue_fields(data, key);
  };
  std::string_view key, token;
  for (arguments rest(guards); !rest.done();)
    if (!rest.next(key) || !rest.next(token) || !holds(key, token)) return false;
  return true;
}

}  // namespace troupe::kv
