#include "tools/node/gateway/connection/invalidations.h"

#include <iterator>
#include <utility>
#include <vector>

#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

// A message of BCAST has no more keys.
constexpr size_t max_keys_at_once = 1024;

// Without keys, it invalidates all. A client of RESP2 has it as a message of a channel.
std::string invalidation_message(int protocol, std::span<const std::string> keys) {
  std::string out = protocol == 2 ? "*3\r\n" : ">2\r\n";
  if (protocol == 2) resp::append_bulk(out, "message");
  resp::append_bulk(out, protocol == 2 ? invalidations::channel : "invalidate");
  if (keys.empty()) return out.append(protocol == 2 ? resp::nil_reply : "_\r\n");
  resp::append_strings(out, keys);
  return out;
}

// With BCAST, a client would else learn the names of other users' keys.
bool may_know_of(const client& who, std::string_view key) {
  const user* const own = who.rights.who();
  return !who.rights.limited() || (own != nullptr && own->may_use(key, key_use::presence));
}

}  // namespace

invalidations::invalidations(std::shared_ptr<commons> shared) : shared_(std::move(shared)) {
  if (shared_->machine.feed)
    shared_->is_connected = [this](uint64_t id) { return clients_.contains(id); };
}

void invalidations::drop(connection& c) {
  stop_tracking(c.who());
  forget_held(c.who().id);
  clients_.erase(c.who().id);
}

// -- changes --------------------------------------------------------------------------------------

void invalidations::deliver(const kv::message_feed::news& news) {
  for (const auto& change : news.invalidations) {
    if (change.key)
      invalidate(change);
    else
      invalidate_all();
  }
  if (news.gap) invalidate_all();
  send();
}

void invalidations::invalidate_all() {
  shared_->tracked.forget_keys();
  for (const auto& [id, prefixes] : shared_->tracked.clients()) hold(*clients_.at(id), {});
}

void invalidations::invalidate(const kv::invalidation& change) {
  shared_->tracked.invalidate(*change.key,
                              [&](uint64_t id) { return tell(*clients_.at(id), change); });
}

// Returns whether the client stays a reader of the key: it does if it may not be told.
bool invalidations::tell(connection& c, const kv::invalidation& change) {
  const tracking_mode& mode = c.who().tracking;
  if (mode.written.contains(change.at)) return true;
  if (!mode.bcast || may_know_of(c.who(), *change.key)) hold(c, change);
  return mode.noloop && change.at && c.marks_passed() < c.marks();
}

void invalidations::hold(const connection& c, kv::invalidation change) {
  if (held_bytes_ > max_held_bytes) {
    forget_held(c.who().id);
    change = {};
  }
  auto& queue = held_[c.who().id];
  queue.push_back({std::move(change), c.marks()});
  held_bytes_ += queue.back().bytes();
}

void invalidations::forget_held(uint64_t id) {
  if (const auto own = held_.extract(id))
    for (const held& h : own.mapped()) held_bytes_ -= h.bytes();
}

// -- messages -------------------------------------------------------------------------------------

void invalidations::send() {
  while (auto key = shared_->tracked.key_to_evict()) invalidate({{}, std::move(key)});
  for (auto at = held_.begin(); at != held_.end();) {
    send_due(*clients_.at(at->first), at->second);
    at = at->second.empty() ? held_.erase(at) : std::next(at);
  }
}

void invalidations::send_early() {
  if (std::exchange(owes_all_, false)) invalidate_all();
  send();
  for (auto& [id, queue] : held_) {
    connection& c = *clients_.at(id);
    std::deque<held> copies;
    for (auto at = queue.rbegin(); at != queue.rend() && !at->was_sent_early; ++at) {
      at->was_sent_early = true;
      // With NOLOOP, only the outcomes tell which changes are the client's own.
      if (c.who().tracking.noloop && at->what.at) continue;
      copies.push_front({at->what});
      held_bytes_ += at->bytes();
    }
    send_due(c, copies);
  }
}

void invalidations::send_due(connection& c, std::deque<held>& queue) {
  const tracking_mode& mode = c.who().tracking;
  std::vector<std::string> keys;
  for (; !queue.empty() && queue.front().mark <= c.marks_passed(); queue.pop_front()) {
    held_bytes_ -= queue.front().bytes();
    auto& [at, key] = queue.front().what;
    if (!mode.on || mode.written.contains(at)) continue;
    if (key)
      keys.push_back(*std::move(key));
    else
      keys.clear();
    if (keys.empty() || !mode.bcast || keys.size() == max_keys_at_once)
      push(c, std::exchange(keys, {}));
  }
  if (!keys.empty()) push(c, keys);
}

void invalidations::push(connection& c, std::span<const std::string> keys) {
  tracking_mode& mode = c.who().tracking;
  const auto target = clients_.find(mode.redirect != 0 ? mode.redirect : c.who().id);
  if (target == clients_.end()) {
    mode.redirect_is_broken = true;
    std::string broken = ">2\r\n";
    resp::append_bulk(broken, "tracking-redir-broken");
    resp::append_integer(broken, static_cast<int64_t>(mode.redirect));
    if (c.who().protocol == 3) c.push(broken);
    return;
  }
  // In RESP2, only a subscriber can tell a message from a reply.
  const client& to = target->second->who();
  if (to.protocol == 3 || (mode.redirect != 0 && !to.topics.empty()))
    target->second->push(invalidation_message(to.protocol, keys));
}

}  // namespace troupe::redis
