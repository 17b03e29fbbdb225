// All commands. Each has one row, in the file of its function, and the engine, the gateway, access
// control and COMMAND read that row:
//
//   constexpr command table[] = {{{"hlen", 2, in("hash") | in("read"), one_key}, hlen}};
//   const registration of_hashes{table};
//
// Names, words, categories and keys are as in Redis 7, so that libraries and ACL files fit. Thread
// safe: nothing changes once main() has begun.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "absl/functional/function_ref.h"

namespace troupe::kv {

// The command's words, the name first; at least one.
using words = std::span<const std::string_view>;

// All categories of Redis 7: a file may name those of commands that are not here.
inline constexpr std::string_view categories[] = {
    "keyspace", "read",   "write",       "set",       "sortedset",  "list",        "hash",
    "string",   "bitmap", "hyperloglog", "geo",       "stream",     "pubsub",      "admin",
    "fast",     "slow",   "blocking",    "dangerous", "connection", "transaction", "scripting",
};
// The bit of a category.
consteval uint32_t in(std::string_view category) {
  const auto* at = std::ranges::find(categories, category);
  if (at == std::end(categories)) throw "no such category";
  return uint32_t{1} << (at - std::begin(categories));
}

// What a command does with a key.
enum class key_use : uint8_t {
  presence,  // it tells at most whether the key exists, and how large its value is
  read,
  write,
  read_and_write,
};

// Where a command has keys. A word's position is 0 for the name.
struct key_words {
  uint8_t first = 0;  // 0: there are none, apart from the counted ones
  int8_t last = 0;    // from the end if it is negative
  uint8_t step = 1;
  uint8_t counted = 0;           // this word says how many keys follow it; 0: there is none
  std::string_view behind = {};  // a key is behind each of these options, which spaces separate
  uint8_t options = 2;           // the first word that may be one of them
  // Keys are the first half of the words behind STREAMS, as for XREAD; see streams_at().
  bool streams = false;
};
inline constexpr key_words one_key{1, 1}, two_keys{1, 2}, all_keys{1, -1};

struct description {
  std::string_view name;    // in lower case
  int arity = 0;            // words, the name included; -n: at least n
  uint32_t categories = 0;  // bits: in("hash") | in("write") …
  key_words keys = {};
  key_use use = key_use::presence;                      // of the keys
  std::optional<key_use> use_of_others = std::nullopt;  // if that of the first is another one

  bool fits(size_t count) const {
    return arity >= 0 ? count == static_cast<size_t>(arity) : count >= static_cast<size_t>(-arity);
  }
  bool is_in(uint32_t category) const { return (categories & category) != 0; }
};

class call;           // call.h
struct gateway_call;  // what a gateway gives the commands that it answers by itself

// Where a command runs. A subcommand of the machine has a row without a function.
struct handler {
  constexpr handler() = default;
  // NOLINTBEGIN(google-explicit-constructor): rows name their function alone
  constexpr handler(void (*f)(call&)) : in_machine(f) {}
  constexpr handler(void (*f)(gateway_call&)) : in_gateway(f) {}
  // NOLINTEND(google-explicit-constructor)

  void (*in_machine)(call&) = nullptr;
  void (*in_gateway)(gateway_call&) = nullptr;
};

// The defaults are safe for any command.
struct traits {
  uint8_t since = 0;          // the first machine version that has it
  uint8_t options_since = 0;  // before this version, it takes only its least number of words
  // With no more words than this, its work is bounded by them, one value and the height of a tree.
  // It runs without a buffer and without a budget then, which is faster.
  uint16_t bounded_up_to = 0;
  bool returns_values = false;  // a write that does; see reply_builder::may_return
  bool short_reply = false;     // a read that returns a number or a word
  bool frees = false;           // a write that adds no data: it runs when memory or disk is full
  bool uses_dates = false;      // see context::time_offset
  // The word that says for how many seconds a client waits while the reply is nil, as for BLPOP;
  // negative: from the end; 0: it does not wait. The function itself never waits, and a
  // transaction neither.
  int8_t timeout = 0;
  bool timeout_in_ms = false;
  bool is_logged = false;           // it is no write for access control, but every replica runs it
  std::string_view read_only = {};  // runs instead, if the words name no other key than the first
  // Changes these traits by the options among the words; only for what the gateway reads.
  void (*refine)(words args, traits& is) = nullptr;
  uint8_t inner = 0;    // where the command begins that this one contains
  bool always = false;  // anyone may send it, even before AUTH
};
inline constexpr uint16_t few_words = 256;
inline constexpr traits bounded{.bounded_up_to = few_words};
inline constexpr traits bounded_number{.bounded_up_to = few_words, .short_reply = true};
inline constexpr traits frees{.frees = true};
inline constexpr traits bounded_removal{.bounded_up_to = few_words, .frees = true};

struct command : description {
  handler run = {};
  traits is = {};
  uint16_t id = 0;  // its position in all_commands()

  bool writes() const { return is_in(in("write")) || is.is_logged; }
  bool may_add_data() const { return is_in(in("write")) && !is.frees; }
  // The first machine version in which it takes so many words.
  uint8_t takes_words_since(size_t count) const {
    return std::cmp_greater(count, -arity) ? is.options_since : 0;
  }
  bool is_subcommand() const { return name.find('|') != std::string_view::npos; }
};
inline constexpr size_t max_commands = 512;

struct invocation {
  const command* what = nullptr;
  words args;
};

// Adds rows, as a variable at namespace scope.
struct registration {
  explicit registration(std::span<const command> rows);
};

// By name. Subcommands, as in `client|id`, follow their command.
std::span<const command> all_commands();
// The name may be in any case. Null if there is no such command, or subcommand of `parent`.
const command* find_command(std::string_view name, std::string_view parent = {});

// The position of the option STREAMS, which a group or consumer of that name is not. The number of
// words if there is none.
size_t streams_at(words command);

// Visits the positions of all keys until `visit` returns false. Returns whether it never did.
bool each_key(const description& d, words command,
              absl::FunctionRef<bool(size_t position, key_use use)> visit);

}  // namespace troupe::kv
