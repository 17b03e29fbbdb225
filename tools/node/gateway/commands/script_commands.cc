// EVAL and its kin. A script goes to the leader with its source, which runs it
// (kv/engine/evaluator.h). So no other node needs to know its SHA-1.
#include <string>

#include "tools/node/gateway/commands/local_commands.h"
#include "tools/node/lua/interpreter.h"

namespace troupe::redis {
namespace {

constexpr size_t max_script_bytes = 1 << 20;

// Returns its SHA-1; empty: the reply is an error.
std::string load(gateway_call& c, std::string_view source) {
  if (source.size() > max_script_bytes) {
    set_error("ERR script is longer than 1048576 bytes", c.out);
    return "";
  }
  auto sha = lua::sha1_hex(source);
  if (c.who.shared->scripts.find(sha) != nullptr) return sha;
  if (const auto why = lua::check(source); !why.empty()) {
    set_error(why, c.out);
    return "";
  }
  c.who.shared->scripts.add(sha, source);
  return sha;
}

const std::string* find_script(gateway_call& c, std::string_view sha) {
  return c.who.shared->scripts.find(lower(shown(sha)));
}

template <bool BySha, bool ReadOnly>
void on_eval(gateway_call& c) {
  int64_t keys = 0;
  if (!kv::parse_integer(c.args[2], keys)) return set_error(kv::not_an_integer, c.out);
  if (keys < 0) return set_error("ERR Number of keys can't be negative", c.out);
  if (keys > std::ssize(c.args) - 3)
    return set_error("ERR Number of keys can't be greater than number of args", c.out);
  std::string_view source = c.args[1];
  if (BySha) {
    const auto* known = find_script(c, source);
    if (known == nullptr) return set_error("NOSCRIPT No matching script. Please use EVAL.", c.out);
    source = *known;
  } else if (load(c, source).empty()) {
    return;
  }
  const bool reads = ReadOnly || lua::declares_no_writes(source);
  const auto rules = c.who.rights.limited() ? c.who.rights.who()->rules() : "";
  const auto count = kv::encode_number(keys);
  const std::string_view head[] = {rules, source, count};
  kv::encode(reads ? kv::op::read_script : kv::op::script, 0, head, c.out.bytes);
  kv::append_arguments(c.args.subspan(3), c.out.bytes);
  c.out.kind = reads ? request_kind::read : request_kind::write;
  c.out.answer = old_value;
  c.out.is_script = true;
  // The leader gives a write its own offset.
  add_prefixes(c.who, /*uses_dates=*/reads, c.out);
}

void on_script_load(gateway_call& c) {
  if (const auto sha = load(c, c.args[2]); !sha.empty()) append_bulk(c.out.bytes, sha);
}

void on_script_exists(gateway_call& c) {
  append_array(c.out.bytes, c.args.size() - 2);
  for (const auto sha : c.args.subspan(2))
    append_integer(c.out.bytes, find_script(c, sha) != nullptr ? 1 : 0);
}

void on_script_flush(gateway_call& c) {
  const bool has_mode = same_word(c.args.back(), "sync") || same_word(c.args.back(), "async");
  if (c.args.size() != (has_mode ? 3U : 2U))
    return set_error("ERR SCRIPT FLUSH only support SYNC|ASYNC option", c.out);
  c.who.shared->scripts.clear();
  answer_ok(c);
}

void on_script_kill(gateway_call& c) {
  set_error("NOTBUSY a script ends by itself after --script_timeout", c.out);
}

constexpr uint32_t scripting = slow | in("scripting");
constexpr kv::key_words counted{.counted = 2};

constexpr kv::command table[] = {
    {{"eval", -3, scripting, counted, key_use::read_and_write}, on_eval<false, false>},
    {{"evalsha", -3, scripting, counted, key_use::read_and_write}, on_eval<true, false>},
    {{"eval_ro", -3, scripting, counted, key_use::read}, on_eval<false, true>},
    {{"evalsha_ro", -3, scripting, counted, key_use::read}, on_eval<true, true>},
    {{"script", -2, slow}, on_unknown_subcommand},
    {{"script|load", 3, scripting}, on_script_load},
    {{"script|exists", -3, scripting}, on_script_exists},
    {{"script|flush", -2, scripting}, on_script_flush},
    {{"script|kill", 2, scripting}, on_script_kill},
};
const kv::registration of_scripts{table};

}  // namespace
}  // namespace troupe::redis
