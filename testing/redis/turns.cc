#include "testing/redis/turns.h"

#include <algorithm>

#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/writer.h"

namespace troupe::sim {

void turns::judge_loss(uint64_t client, const wait& w, log_time now) const {
  constexpr uint64_t least_ms = 400;
  if (now < w.asked + least_ms)
    complaint_("client " + std::to_string(client) + " loses its place at " + w.key +
               " although it has just asked");
}

void turns::on_applied(log_index at, log_time now, std::string_view command, std::string_view reply,
                       const kv::lines& standing,
                       const std::function<size_t(const std::string& key)>& length) {
  kv::entry c;
  if (!kv::parse(command, c).empty()) return;
  const bool asks = c.what == kv::op::wait;
  const auto client =
      static_cast<uint64_t>(asks || c.what == kv::op::leave ? c.args.take_number() : 0);
  if ((c.flags & kv::asked_before) == 0) all_.erase(client);
  std::erase_if(all_, [&](const auto& other) {
    const auto& [who, w] = other;
    const bool gone = who != client && !standing.all().contains(who);
    if (gone) judge_loss(who, w, now);
    return gone;
  });
  if (!asks) return;
  // Readers of a stream take no turns.
  if (c.args.take().starts_with('x')) return;
  const std::string key(c.args.take());
  auto& own = all_.try_emplace(client, wait{at, now, key}).first->second;
  if (const auto place = standing.all().find(client); place != standing.all().end()) {
    if (place->second.since != own.since) judge_loss(client, own, now);
    own = {place->second.since, now, key};
    return;
  }
  const auto before = std::ranges::count_if(all_, [&](const auto& other) {
    return other.second.key == key && other.second.since < own.since;
  });
  if (!reply.starts_with('-') && static_cast<size_t>(before) > length(key))
    complaint_("client " + std::to_string(client) + " overtakes others that wait at " + key);
  all_.erase(client);
}

}  // namespace troupe::sim
