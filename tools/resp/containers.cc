// SESSION and READ, which contain another command.
#include "tools/resp/table.h"
#include "tools/resp/text.h"

namespace troupe::resp {
namespace {

bool parse_mode(std::string_view word, read_mode& mode) {
  static constexpr std::string_view names[] = {"linearizable", "lease", "follower", "stale"};
  for (size_t i = 0; i < std::size(names); ++i) {
    if (!same_word(word, names[i])) continue;
    mode = static_cast<read_mode>(i);
    return true;
  }
  return false;
}

// Encodes the command inside READ or SESSION. It must be of the same kind as the outer command, and
// not that command again, whose encoder is `wrapper`.
std::string_view encode_inner(words inner, request_kind kind, encoder wrapper,
                              std::string_view refusal, request& out) {
  const row* r = find_row(inner[0]);
  if (r == nullptr || r->kind != kind || r->encode == wrapper) return refusal;
  if (!r->is.fits(inner.size())) return set_wrong_number(r->is.name, out), std::string_view();
  return r->encode(inner, out);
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

}  // namespace

// SESSION id sequence COMMAND …, or SESSION NEW
std::string_view encode_session(words command, request& out) {
  if (command.size() == 2 && same_word(command[1], "new"))
    return plain<kv::op::open_session>(command.first(1), out);
  if (command.size() < 4) return "ERR wrong number of arguments for 'session' command";
  if (same_word(command[3], "exec")) return encode_exec(command, out), std::string_view();
  uint64_t sequence = 0;
  if (const auto wrong = check_session(command, sequence); !wrong.empty()) return wrong;
  const auto error = encode_inner(command.subspan(3), request_kind::write, encode_session,
                                  "ERR SESSION takes a command that writes", out);
  // The second try would get the answer to the first.
  out.waits = false;
  if (error.empty() && out.kind == request_kind::write)
    kv::put_in_session(command[1], sequence, out.bytes);
  // The bound is set for every command, since the answer may be that to an earlier command.
  out.answer = old_value;
  return error;
}

// READ mode COMMAND …
std::string_view encode_read(words command, request& out) {
  if (!parse_mode(command[1], out.mode))
    return "ERR the mode of READ is linearizable, lease, follower or stale";
  return encode_inner(command.subspan(2), request_kind::read, encode_read,
                      "ERR READ takes a command that only reads", out);
}

}  // namespace troupe::resp
