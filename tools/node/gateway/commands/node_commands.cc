// The questions that the node answers about itself (about_node.h), and what needs its other
// clients.
#include <algorithm>

#include "tools/node/gateway/commands/local_commands.h"

namespace troupe::redis {
namespace {

void on_loghash(gateway_call& c) {
  int64_t index = 0;
  if (!kv::parse_integer(c.args[1], index) || index < 0)
    return set_error(kv::not_an_integer, c.out);
  ask_node<admin_request::log_hash>(c);
  c.out.argument = static_cast<uint64_t>(index);
}

// INFO [section …]
void on_info(gateway_call& c) {
  ask_node<admin_request::info>(c);
  if (c.args.size() == 1) c.out.argument = UINT64_MAX;
  for (const std::string_view word : c.args.subspan(1)) {
    const bool all =
        same_word(word, "all") || same_word(word, "default") || same_word(word, "everything");
    for (size_t i = 0; i < std::size(info_sections); ++i)
      if (all || same_word(word, info_sections[i])) c.out.argument |= uint64_t{1} << i;
  }
}

// SENTINEL subcommand [name]
template <sentinel_question What>
void on_sentinel(gateway_call& c) {
  ask_node<admin_request::sentinel>(c);
  c.out.argument = static_cast<uint64_t>(What);
  if (What == sentinel_question::master || What == sentinel_question::address)
    c.out.bytes = c.args[2].substr(0, kv::max_key_bytes);
}

// The last word is the timeout.
template <admin_request What>
void wait_for(int64_t replicas, gateway_call& c) {
  constexpr int64_t longest = 60'000;
  int64_t timeout = 0;
  if (!kv::parse_integer(c.args.back(), timeout))
    return set_error("ERR timeout is not an integer or out of range", c.out);
  if (timeout < 0) return set_error("ERR timeout is negative", c.out);
  ask_node<What>(c);
  c.out.argument = static_cast<uint64_t>(std::clamp<int64_t>(replicas, 0, INT32_MAX)) << 32 |
                   static_cast<uint64_t>(timeout == 0 ? longest : std::min(timeout, longest));
}

// WAIT replicas milliseconds
void on_wait(gateway_call& c) {
  int64_t replicas = 0;
  if (!kv::parse_integer(c.args[1], replicas)) return set_error(kv::not_an_integer, c.out);
  wait_for<admin_request::wait>(replicas, c);
}

// WAITAOF local replicas milliseconds
void on_waitaof(gateway_call& c) {
  int64_t local = 0, replicas = 0;
  if (!kv::parse_integer(c.args[1], local)) return set_error(kv::not_an_integer, c.out);
  if (local != 0 && local != 1)
    return set_error("ERR value is out of range, value must between 0 and 1", c.out);
  if (!kv::parse_integer(c.args[2], replicas) || replicas < 0)
    return set_error(kv::not_positive, c.out);
  wait_for<admin_request::wait_aof>(replicas, c);
  if (local == 1) c.out.argument |= wait_for_leader;
}

constexpr auto on_subscription = pass_words<admin_request::subscribe>;
constexpr uint32_t of_channels = in("pubsub") | slow;

constexpr kv::command table[] = {
    {{"subscribe", -2, of_channels}, on_subscription},
    {{"psubscribe", -2, of_channels}, on_subscription},
    {{"ssubscribe", -2, of_channels}, on_subscription},
    {{"unsubscribe", -1, of_channels}, on_subscription},
    {{"punsubscribe", -1, of_channels}, on_subscription},
    {{"sunsubscribe", -1, of_channels}, on_subscription},
    {{"monitor", 1, for_admins}, on_subscription},
    {{"sync", 1, for_admins}, pass_words<admin_request::sync>},
    {{"replconf", -1, for_admins}, answer_ok},  // `redis-cli --rdb` sends it before SYNC
    {{"status", 1, dangerous}, ask_node<admin_request::status>},
    {{"members", 1, dangerous}, ask_node<admin_request::members>},
    {{"loghash", 2, dangerous}, on_loghash},
    {{"info", -1, dangerous}, on_info},
    {{"role", 1, in("admin") | in("dangerous") | fast}, ask_node<admin_request::role>},
    {{"wait", 3, slow_connection}, on_wait},
    {{"waitaof", 4, slow_connection | in("blocking")}, on_waitaof},
    {{"sentinel", -2, slow}, on_unknown_subcommand},
    {{"sentinel|ckquorum", 3, for_admins}, on_sentinel<sentinel_question::quorum>},
    {{"sentinel|myid", 2, for_admins}, on_sentinel<sentinel_question::id>},
    {{"sentinel|get-master-addr-by-name", 3, for_admins}, on_sentinel<sentinel_question::address>},
    {{"sentinel|master", 3, for_admins}, on_sentinel<sentinel_question::master>},
    {{"sentinel|masters", 2, for_admins}, on_sentinel<sentinel_question::masters>},
    {{"sentinel|replicas", 3, for_admins}, on_sentinel<sentinel_question::replicas>},
    {{"sentinel|slaves", 3, for_admins}, on_sentinel<sentinel_question::replicas>},
    {{"sentinel|sentinels", 3, for_admins}, on_sentinel<sentinel_question::sentinels>},
};
const kv::registration of_node{table};

}  // namespace
}  // namespace troupe::redis
