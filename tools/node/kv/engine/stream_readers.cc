#include "tools/node/kv/engine/stream_readers.h"

#include <utility>
#include <vector>

#include "tools/node/kv/engine/call.h"

namespace troupe::kv {

void stream_readers::add(uint64_t client, uint8_t db, std::string_view words) {
  if (feed_ != nullptr && node_part(client) == feed_->own_clients)
    reads_[client] = {db, std::string(words)};
}

void stream_readers::note(lines::key_in_database key) {
  if (!reads_.empty()) noted_.insert(lines::name_of(value_type::stream, key));
}

void stream_readers::note_all(const lines& waiting) {
  for (const auto& [client, place] : waiting.all())
    if (reads_.contains(client)) noted_.insert(place.names.front());
}

void stream_readers::serve(const lines& waiting, const context& now) {
  if (noted_.empty()) return;
  std::set<uint64_t> clients;
  for (const auto& name : std::exchange(noted_, {}))
    waiting.each_in(name, [&](uint64_t client) {
      if (reads_.contains(client)) clients.insert(client);
    });
  for (const uint64_t client : clients)
    if (feed_->takes_replies()) serve(client, waiting, now);
}

// It bypasses the executor, whose count of work must be the same on all nodes.
void stream_readers::serve(uint64_t client, const lines& waiting, const context& now) {
  const read& own = reads_.at(client);
  std::vector<std::string_view> args;
  for (arguments rest(own.words); !rest.done();) args.push_back(rest.take());
  context c{.data = now.data,
            .version = now.version,
            .waiting = &waiting,
            .client = client,
            .db = own.db};
  reply_builder reply;
  reply.begin_reply({.returned = max_reply_bytes});
  execute(c, {find_command("xread"), args}, reply);
  if (reply.is_nil()) return;
  if (reply.status() == errc::none && !reply.full())
    feed_->add(stream_reply{now.index, client, std::string(reply.bytes())});
  remove(client);
}

}  // namespace troupe::kv
