#include "tools/kv/engine/hit_counts.h"

#include <optional>

#include "tools/kv/engine/databases.h"

namespace troupe::kv {

void hit_counts::add(store& data, const context& c, const invocation& read,
                     const reply_builder& reply) {
  if (reply.status() != errc::none) return;
  // The most frequent command needs no second lookup.
  if (read.what->name == "get") return void(++(reply.is_nil() ? misses : hits));
  std::optional<selected_database> selected;
  if (c.version >= version_1) selected.emplace(data, c.db);
  each_key(*read.what, read.args,
           [&](size_t at, key_use) { return ++(data.find(read.args[at]) ? hits : misses), true; });
}

}  // namespace troupe::kv
