// The commands that surround others: SESSION, READ, and those of transactions.
#include "tools/node/gateway/commands/local_commands.h"

namespace troupe::redis {
namespace {

// Encodes the command inside READ or SESSION, which must be one of the machine.
void encode_inner(gateway_call& c, words inner, bool writes, std::string_view refusal) {
  const kv::command* what = kv::find_command(inner[0]);
  if (what == nullptr || what->run.in_machine == nullptr || what->writes() != writes)
    return set_error(refusal, c.out);
  if (!what->fits(inner.size())) return set_wrong_number(what->name, c.out);
  encode_for_machine({what, inner}, c.who, c.out);
}

std::string_view check_session(words command, uint64_t& sequence) {
  if (!kv::parse_sequence(command[2], sequence))
    return "ERR the sequence of SESSION is a number from 1 to 18446744073709551615";
  if (command[1].size() > kv::max_session_id_bytes)
    return "ERR session id is longer than 128 bytes";
  return {};
}

// SESSION id sequence EXEC ends the transaction even if it is wrong, as EXEC does.
void encode_exec(words command, request& out) {
  uint64_t sequence = 0;
  const auto error = command.size() == 4 ? check_session(command, sequence) : wrong_exec;
  if (!error.empty()) return set_abort(error, out);
  out.kind = request_kind::exec;
  kv::put_in_session(command[1], sequence, out.bytes);
}

// SESSION id sequence COMMAND …, or SESSION NEW
void on_session(gateway_call& c) {
  request& out = c.out;
  if (c.args.size() == 2 && same_word(c.args[1], "new")) {
    out.kind = request_kind::write;
    return kv::encode(kv::op::open_session, 0, {}, out.bytes);
  }
  if (c.args.size() < 4)
    return set_error("ERR wrong number of arguments for 'session' command", out);
  if (same_word(c.args[3], "exec")) return encode_exec(c.args, out);
  uint64_t sequence = 0;
  if (const auto wrong = check_session(c.args, sequence); !wrong.empty())
    return set_error(wrong, out);
  encode_inner(c, c.args.subspan(3), /*writes=*/true, "ERR SESSION takes a command that writes");
  if (out.kind != request_kind::write) return;
  kv::put_in_session(c.args[1], sequence, out.bytes);
  out.in_session = true;
  // The second try would get the answer to the first.
  out.waits = false;
  // The bound is set for every command, since the answer may be that to an earlier command.
  out.answer = old_value;
}

// READ mode COMMAND …
void on_read(gateway_call& c) {
  // In the order of read_mode.
  constexpr std::string_view modes[] = {"linearizable", "lease", "follower", "stale"};
  const auto* mode = std::ranges::find_if(modes, [&](auto m) { return same_word(c.args[1], m); });
  if (mode == std::end(modes))
    return set_error("ERR the mode of READ is linearizable, lease, follower or stale", c.out);
  c.out.mode = static_cast<read_mode>(mode - std::begin(modes));
  encode_inner(c, c.args.subspan(2), /*writes=*/false, "ERR READ takes a command that only reads");
}

// The connection does the rest.
template <request_kind Kind>
void become(gateway_call& c) {
  c.out.kind = Kind;
}

void on_watch(gateway_call& c) {
  c.out.kind = request_kind::watch;
  kv::encode(kv::op::watch, 0, c.args.subspan(1), c.out.bytes);
  kv::put_in_database(c.who.db, c.out.bytes);
}

constexpr uint32_t of_transactions = in("transaction");

constexpr kv::command table[] = {
    {{"session", -2, in("write") | fast}, on_session, {.inner = 3}},
    {{"read", -3, in("read") | fast}, on_read, {.inner = 2}},
    {{"multi", 1, fast | of_transactions}, become<request_kind::multi>},
    {{"exec", 1, slow | of_transactions}, become<request_kind::exec>},
    {{"discard", 1, fast | of_transactions}, become<request_kind::discard>},
    {{"watch", -2, fast | of_transactions, kv::all_keys}, on_watch},
    {{"unwatch", 1, fast | of_transactions}, become<request_kind::unwatch>},
};
const kv::registration of_containers{table};

}  // namespace
}  // namespace troupe::redis
