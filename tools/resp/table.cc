#include "tools/resp/table.h"

#include <array>
#include <vector>

#include <absl/container/flat_hash_map.h>

#include "tools/kv/functions.h"
#include "tools/kv/numbers.h"
#include "tools/resp/local_commands.h"
#include "tools/resp/user_commands.h"

namespace troupe::resp {
namespace {

using kv::all_keys;
using kv::in;
using kv::one_key;
using kv::op;

constexpr auto write = request_kind::write;
constexpr auto read = request_kind::read;
constexpr auto admin_kind = request_kind::admin;
constexpr auto local = request_kind::local;

constexpr uint32_t keyspace = in("keyspace"), string = in("string");
constexpr uint32_t reads = in("read"), writes = in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow");
constexpr uint32_t connection = in("connection"), transaction = in("transaction");
constexpr uint32_t risky = in("dangerous") | slow, admin = in("admin") | risky;

constexpr kv::key_words pairs{1, -1, 2};

constexpr row rows[] = {
    {{"set", -3, writes | string | slow, one_key, key_use::write}, write, encode_set},
    {{"setnx", 3, writes | string | fast, one_key, key_use::write}, write, plain<op::cas_absent>},
    {{"setex", 4, writes | string | slow, one_key, key_use::write}, write, encode_setex<1000>},
    {{"psetex", 4, writes | string | slow, one_key, key_use::write}, write, encode_setex<1>},
    {{"getset", 3, writes | string | fast, one_key, key_use::read_and_write},
     write,
     returning_old<op::getset>},
    {{"getdel", 2, writes | string | fast, one_key, key_use::read_and_write},
     write,
     returning_old<op::get_del>},
    {{"getex", -2, writes | string | fast, one_key, key_use::read_and_write}, write, encode_getex},
    {{"del", -2, keyspace | writes | slow, all_keys, key_use::write}, write, plain<op::del>},
    {{"unlink", -2, keyspace | writes | fast, all_keys, key_use::write}, write, plain<op::del>},
    {{"delifeq", 3, writes | string | fast, one_key, key_use::read_and_write},
     write,
     plain<op::del_if>},
    {{"expire", -3, keyspace | writes | fast, one_key, key_use::write},
     write,
     encode_expire<1000, false>},
    {{"pexpire", -3, keyspace | writes | fast, one_key, key_use::write},
     write,
     encode_expire<1, false>},
    {{"expireat", -3, keyspace | writes | fast, one_key, key_use::write},
     write,
     encode_expire<1000, true>},
    {{"pexpireat", -3, keyspace | writes | fast, one_key, key_use::write},
     write,
     encode_expire<1, true>},
    {{"persist", 2, keyspace | writes | fast, one_key, key_use::write}, write, plain<op::persist>},
    {{"incr", 2, writes | string | fast, one_key, key_use::read_and_write}, write, encode_step<1>},
    {{"decr", 2, writes | string | fast, one_key, key_use::read_and_write}, write, encode_step<-1>},
    {{"incrby", 3, writes | string | fast, one_key, key_use::read_and_write}, write, encode_incrby},
    {{"decrby", 3, writes | string | fast, one_key, key_use::read_and_write}, write, encode_decrby},
    {{"append", 3, writes | string | fast, one_key, key_use::write}, write, plain<op::append>},
    {{"setrange", 4, writes | string | slow, one_key, key_use::write}, write, encode_setrange},
    {{"mset", -3, writes | string | slow, pairs, key_use::write}, write, encode_pairs<op::mset>},
    {{"msetnx", -3, writes | string | slow, pairs, key_use::write},
     write,
     encode_pairs<op::mset_absent>},
    {{"cas", 4, writes | string | fast, one_key, key_use::read_and_write}, write, encode_cas},
    {{"flushall", -1, keyspace | writes | risky}, write, encode_flushall},
    {{"flushdb", -1, keyspace | writes | risky}, write, encode_flushall},
    {{"session", -2, writes | fast}, write, encode_session, nullptr, 3},

    {{"get", 2, reads | string | fast, one_key, key_use::read}, read, plain<op::get>},
    {{"exists", -2, keyspace | reads | fast, all_keys}, read, plain<op::exists>},
    {{"touch", -2, keyspace | reads | fast, all_keys}, read, plain<op::exists>},
    {{"type", 2, keyspace | reads | fast, one_key}, read, plain<op::type>},
    {{"ttl", 2, keyspace | reads | fast, one_key, key_use::read},
     read,
     plain<op::ttl, kv::in_seconds>},
    {{"pttl", 2, keyspace | reads | fast, one_key, key_use::read}, read, plain<op::ttl>},
    {{"expiretime", 2, keyspace | reads | fast, one_key, key_use::read},
     read,
     returning_date<1000, op::ttl, kv::in_seconds | kv::as_a_time>},
    {{"pexpiretime", 2, keyspace | reads | fast, one_key, key_use::read},
     read,
     returning_date<1, op::ttl, kv::as_a_time>},
    {{"strlen", 2, reads | string | fast, one_key}, read, plain<op::strlen>},
    {{"getrange", 4, reads | string | slow, one_key, key_use::read}, read, encode_getrange},
    {{"substr", 4, reads | string | slow, one_key, key_use::read}, read, encode_getrange},
    {{"mget", -2, reads | string | fast, all_keys, key_use::read}, read, plain<op::mget>},
    {{"dbsize", 1, keyspace | reads | fast}, read, plain<op::dbsize>},
    {{"scan", -2, keyspace | reads | slow}, read, encode_scan},
    {{"time", 1, fast}, read, returning_date<1000, op::time>},
    {{"read", -3, reads | fast}, read, encode_read, nullptr, 2},

    {{"status", 1, risky}, admin_kind, encode_admin<admin_request::status>},
    {{"members", 1, risky}, admin_kind, encode_admin<admin_request::members>},
    {{"loghash", 2, risky}, admin_kind, encode_loghash},
    {{"info", -1, risky}, admin_kind, encode_info},

    {{"multi", 1, fast | transaction}, request_kind::multi},
    {{"exec", 1, slow | transaction}, request_kind::exec},
    {{"discard", 1, fast | transaction}, request_kind::discard},
    {{"watch", -2, fast | transaction, all_keys}, request_kind::watch, plain<op::fingerprints>},
    {{"unwatch", 1, fast | transaction}, request_kind::unwatch},

    {{"ping", -1, fast | connection}, local, nullptr, on_ping},
    {{"echo", 2, fast | connection}, local, nullptr, on_echo},
    {{"select", 2, fast | connection}, local, nullptr, on_select},
    {{"quit", -1, fast | connection}, local, nullptr, on_quit, 0, true},
    {{"reset", 1, fast | connection}, request_kind::reset, nullptr, on_reset, 0, true},
    {{"hello", -1, fast | connection}, local, nullptr, on_hello, 0, true},
    {{"auth", -2, fast | connection}, local, nullptr, on_auth, 0, true},
    {{"acl", -2, slow}, local, nullptr, on_acl},
    {{"client", -2, slow}, local, nullptr, on_client},
    {{"config", -2, slow}, local, nullptr, on_config},
    {{"command", -1, slow | connection}, local, nullptr, on_command},
};

// The subcommands of those that have some. What they do is in the functions of the whole commands.
constexpr permission subcommands[] = {
    {{"acl|whoami", 2, slow}},
    {{"acl|cat", -2, slow}},
    {{"acl|list", 2, admin}},
    {{"acl|users", 2, admin}},
    {{"acl|getuser", 3, admin}},
    {{"acl|load", 2, admin}},
    {{"client|id", 2, slow | connection}},
    {{"client|info", 2, slow | connection}},
    {{"client|list", 2, admin | connection}},
    {{"client|getname", 2, slow | connection}},
    {{"client|setname", 3, slow | connection}},
    {{"client|setinfo", 4, slow | connection}},
    {{"client|no-touch", 3, slow | connection}},
    {{"client|no-evict", 3, admin | connection}},
    {{"config|get", -3, admin}},
    {{"object|encoding", 3, keyspace | reads | slow, {2, 2}}},
    {{"object|refcount", 3, keyspace | reads | slow, {2, 2}}},
    {{"object|idletime", 3, keyspace | reads | slow, {2, 2}}},
    {{"command|count", 2, slow | connection}},
    {{"command|docs", -2, slow | connection}},
    {{"command|info", -2, slow | connection}},
    {{"command|list", -2, slow | connection}},
    {{"command|getkeys", -4, slow | connection}},
};

// The client's words as they are, their name in lower case.
template <op What>
std::string_view encode_words(words command, request& out) {
  std::vector<std::string_view> all(command.begin(), command.end());
  const auto name = lower(command[0]);
  all[0] = name;
  kv::encode(What, 0, all, out.bytes);
  return {};
}
std::string_view encode_returning(words command, request& out) {
  out.answer = old_value;
  return encode_words<op::call>(command, out);
}

// What the words say about waiting. If they are wrong, the machine answers that. It keeps the keys
// for as long as the client waits.
std::string_view encode_waiting(words command, request& out) {
  constexpr size_t most_words = 65'536;
  if (command.size() > most_words) return "ERR a command that waits has at most 65536 words";
  const kv::function& f = *kv::find_function(lower(command[0]));
  const size_t at = f.timeout < 0 ? command.size() + f.timeout : size_t(f.timeout);
  long double seconds = 0;
  const auto ms =
      kv::parse_number(command[at], seconds) ? kv::in_milliseconds(seconds) : std::nullopt;
  if (ms) {
    constexpr int64_t for_ever = 1'000'000'000'000;
    out.longest = patience::time(*ms < for_ever ? *ms : 0);
    out.waits = true;
  }
  return encode_returning(command, out);
}

// SORT only writes if it has STORE.
std::string_view encode_write_or_read(words command, request& out) {
  const kv::function& f = *kv::find_function(lower(command[0]));
  int keys = 0;
  kv::each_key(f, command, [&](size_t, key_use) { return ++keys, true; });
  if (keys > 1) return encode_returning(command, out);
  std::vector<std::string_view> all(command.begin(), command.end());
  all[0] = f.read_only;
  out.kind = read;
  return encode_words<op::ask>(all, out);
}

row row_of(const kv::function& f) {
  const kv::description& is = f;
  if (!f.writes()) return {is, read, encode_words<op::ask>};
  if (!f.read_only.empty()) return {is, write, encode_write_or_read};
  if (f.timeout != 0) return {is, write, encode_waiting};
  return {is, write, f.returns_values ? encode_returning : encode_words<op::call>};
}

const std::vector<const row*>& list() {
  static const auto& all = *[] {
    auto* pointers = new std::vector<const row*>();
    for (const row& r : rows) pointers->push_back(&r);
    for (const kv::function* f : kv::all_functions()) pointers->push_back(new row(row_of(*f)));
    return pointers;
  }();
  return all;
}

}  // namespace

std::span<const row* const> all_rows() { return list(); }

const row* find_row(std::string_view name) {
  static const auto& index = *[] {
    auto* map = new absl::flat_hash_map<std::string_view, const row*>();
    for (const row* r : list()) map->emplace(r->is.name, r);
    return map;
  }();
  std::array<char, 32> buffer{};
  if (name.size() > buffer.size()) return nullptr;
  std::ranges::transform(name, buffer.begin(), [](char c) { return lower(c); });
  const auto it = index.find(std::string_view(buffer.data(), name.size()));
  return it == index.end() ? nullptr : it->second;
}

std::span<const permission> permissions() {
  static const auto& all = *[] {
    auto* list_of_all = new std::vector<permission>();
    for (const row* r : list()) {
      list_of_all->push_back({r->is, r->inner, r->always});
      for (const permission& sub : subcommands)
        if (sub.name.substr(0, sub.name.find('|')) == r->is.name) list_of_all->push_back(sub);
    }
    return list_of_all;
  }();
  return all;
}

}  // namespace troupe::resp
