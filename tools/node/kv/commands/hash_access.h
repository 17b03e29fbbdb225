// call::open() and call::keep() for hashes, whose fields may have expired.
#pragma once

#include <optional>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/hash.h"

namespace troupe::kv {

// The key is the first word behind the command.
inline std::optional<hash> open_hash(call& c) {
  auto fields = c.open<hash>(c[1]);
  if (fields) fields->set_time(c.data().time());
  return fields;
}

inline void show(call& c, const std::optional<std::string_view>& value) {
  if (value)
    c.reply.bulk(*value);
  else
    c.reply.nil();
}

inline void keep_hash(call& c, const hash& fields) {
  if (fields.has_replaced_overdue()) c.events.insert(c.events.begin(), "hexpired");
  c.keep(c[1], fields);
  // To the client this is a new hash, which must not end at the deadline of the old key.
  if (!fields.had_expired()) return;
  if (const auto kept = c.find(c[1]); kept && kept->expires) c.data().set_expiry(c[1], {});
}

}  // namespace troupe::kv
