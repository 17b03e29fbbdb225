#include "tools/node/gateway/connection/read_tracker.h"

#include <utility>

#include "tools/node/gateway/connection/transaction.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {

void read_tracker::on_command(words command, const request& r, client& who) {
  const bool reads = r.kind == request_kind::read || r.is_script;
  // A longer transaction is refused.
  if (reads && who.tracking.remembers_keys() && keys_.size() <= transaction::max_bytes)
    add_keys(command);
  if (who.in_transaction) return;
  const std::string keys = std::exchange(keys_, {});
  for (kv::arguments rest(keys); !rest.done();) who.shared->tracked.add_reader(rest.take(), who.id);
  if (!same_word(command[0], "client")) who.tracking.caching = false;
}

void read_tracker::add_keys(words command) {
  command = command.subspan(find_permission(command)->is.inner);
  kv::each_key(*find_permission(command), command, [&](size_t at, key_use) {
    kv::append_arguments(command.subspan(at, 1), keys_);
    return true;
  });
}

}  // namespace troupe::redis
