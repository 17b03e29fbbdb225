// PUBLISH, and the questions about subscribers. Subscriptions belong to the gateways.
#include "tools/node/kv/engine/call.h"

namespace troupe::kv {
namespace {

// Each node delivers to its own subscribers when it applies this.
template <topic_kind Kind>
void publish(call& c) {
  if (c[1].size() > max_key_bytes) return c.reply.error("ERR channel is longer than 65536 bytes");
  // The message is kept until its transaction ends.
  c.data().costs().hold(128 + c[1].size() + c[2].size());
  uint64_t receivers = c.ctx.subscribed->subscribers(Kind, c[1]);
  if (Kind == topic_kind::channel)
    c.ctx.subscribed->each(topic_kind::pattern, [&](std::string_view pattern, uint64_t clients) {
      c.charge(30);
      if (c.matches(pattern, c[1])) receivers += clients;
    });
  if (c.ctx.has_subscribers)
    c.ctx.published.push_back({c.now(), Kind, std::string(c[1]), std::string(c[2])});
  c.reply.count(receivers);
}

void list_channels(call& c, topic_kind kind) {
  if (c.size() > 2 && c[2].size() > max_pattern_bytes) return c.reply.error(pattern_too_long);
  uint64_t found = 0;
  c.ctx.subscribed->each(kind, [&](std::string_view channel, uint64_t /*clients*/) {
    c.charge(30);
    if (c.size() == 2 || c.matches(c[2], channel)) {
      c.reply.bulk(channel);
      ++found;
    }
  });
  c.reply.begin_at(0, group::array, found);
}

void count_subscribers(call& c, topic_kind kind) {
  c.reply.begin(group::array, 2 * (c.size() - 2));
  for (const auto channel : c.all().subspan(2)) {
    c.reply.bulk(channel);
    c.reply.count(c.ctx.subscribed->subscribers(kind, channel));
  }
}

void pubsub(call& c) {
  if (c.is(1, "channels") && c.size() <= 3) return list_channels(c, topic_kind::channel);
  if (c.is(1, "shardchannels") && c.size() <= 3) return list_channels(c, topic_kind::shard);
  if (c.is(1, "numsub")) return count_subscribers(c, topic_kind::channel);
  if (c.is(1, "shardnumsub")) return count_subscribers(c, topic_kind::shard);
  if (!c.is(1, "numpat") || c.size() != 2)
    return c.reply.error("ERR unknown subcommand or wrong number of arguments for 'pubsub'");
  int64_t patterns = 0;
  c.ctx.subscribed->each(topic_kind::pattern, [&](auto... /*any*/) {
    c.charge(30);
    ++patterns;
  });
  c.reply.integer(patterns);
}

constexpr uint32_t fast = in("pubsub") | in("fast"), slow = in("pubsub") | in("slow");
constexpr traits publishes{.since = 1, .is_logged = true};

constexpr command table[] = {
    {{"publish", 3, fast}, publish<topic_kind::channel>, publishes},
    {{"spublish", 3, fast}, publish<topic_kind::shard>, publishes},
    {{"pubsub", -2, in("slow")}, pubsub, {.since = 1}},
    {{"pubsub|channels", -2, slow}},
    {{"pubsub|numsub", -2, slow}},
    {{"pubsub|numpat", 2, slow}},
    {{"pubsub|shardchannels", -2, slow}},
    {{"pubsub|shardnumsub", -2, slow}},
};
const registration of_pubsub{table};

}  // namespace
}  // namespace troupe::kv
