// The errors that the engine or a gateway acts on. Sessions keep replies, and gateways of other
// releases compare them, so a text here never changes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "tools/node/resp/writer.h"

namespace troupe::kv {

enum class errc : uint8_t {
  none,
  invalid,            // any error that only the client acts on
  unknown_operation,  // the machine lacks it, or follows rules that do
  needs_version,      // the machine knows it, but the cluster has not switched yet
  reply_too_long,     // for any client
  returns_too_much,   // a write, unless it has `long_reply`
  no_room,            // for the reply, in its transaction or pipeline
  out_of_memory,
  over_budget,
  conflict,  // a script must run again
};

// After each of these, nothing has happened.
struct refusal {
  errc code;
  std::string_view text;

  std::string reply() const {
    std::string bytes;
    resp::append_error(bytes, text);
    return bytes;
  }
};

inline constexpr refusal unknown_operation{errc::unknown_operation,
                                           "ERR malformed command: unknown operation"};
inline constexpr refusal needs_version{
    errc::needs_version, "ERR this command requires a later machine version; see `ctl versions`"};
inline constexpr refusal reply_too_long{errc::reply_too_long,
                                        "ERR reply is longer than 67108864 bytes"};
inline constexpr refusal result_too_long{
    errc::reply_too_long, "ERR reply is longer than 67108864 bytes; nothing happened"};
inline constexpr refusal too_long_to_return{errc::returns_too_much,
                                            "ERR the reply is longer than 65536 bytes; nothing "
                                            "happened, send this command outside of a session"};
inline constexpr refusal old_value_too_long{
    errc::returns_too_much,
    "ERR the old value is longer than 65536 bytes; nothing happened, read it with GET"};
// Of one command. In version 0, a transaction that has written goes on without it.
inline constexpr refusal too_long_in_log{
    errc::no_room,
    "ERR the replies to a transaction are longer than 4 MiB, or 63 MiB before its first write"};
inline constexpr refusal transaction_too_long{
    errc::no_room, "ERR the replies to the transaction are too long; nothing happened"};
inline constexpr refusal out_of_memory{errc::out_of_memory,
                                       "OOM command not allowed when used memory > 'maxmemory'."};
inline constexpr refusal transaction_out_of_memory{
    errc::out_of_memory,
    "EXECABORT Transaction discarded because of: OOM command not allowed when used memory > "
    "'maxmemory'."};
inline constexpr refusal over_budget{
    errc::over_budget,
    "ERR the command needs more work or memory than --command_budget allows; nothing happened"};

inline constexpr refusal script_conflict{
    errc::conflict, "TRYAGAIN the script could not be committed; nothing happened"};

// What kind of error a machine's reply is.
inline errc error_in(std::string_view reply) {
  if (reply.size() < 3 || reply[0] != '-') return errc::none;
  for (const refusal& known :
       {unknown_operation, needs_version, reply_too_long, result_too_long, too_long_to_return,
        old_value_too_long, too_long_in_log, transaction_too_long, out_of_memory,
        transaction_out_of_memory, over_budget, script_conflict})
    if (reply.substr(1, reply.size() - 3) == known.text) return known.code;
  return errc::invalid;
}

}  // namespace troupe::kv
