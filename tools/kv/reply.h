// Writes the replies of the machine. Most are RESP2, and the gateway copies them. What RESP3 has
// other types for is marked, and the gateway makes the form that the client speaks:
//
//   here              RESP2                    RESP3
//   %N, pairs         an array of 2 N          a map
//   ~N, elements      an array                 a set
//   ^N, pairs         an array of 2 N          an array of N arrays of two
//   &N, elements      an array                 an array; some elements are marked
//   ,X                a string                 a double
//
// Every function appends to `out` and never fails. Thread safe: there is no state.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/frames.h"

namespace troupe::kv {

inline constexpr std::string_view ok_reply = "+OK\r\n";
inline constexpr std::string_view nil_reply = "$-1\r\n";
inline constexpr std::string_view empty_array_reply = "*0\r\n";
inline constexpr std::string_view nil_array_reply = "*-1\r\n";

// The replies to a write that would return more than it may.
inline constexpr std::string_view too_long_to_return =
    "-ERR the reply is longer than 65536 bytes; nothing happened, send this command outside of a "
    "session\r\n";
inline constexpr std::string_view old_value_too_long =
    "-ERR the old value is longer than 65536 bytes; nothing happened, read it with GET\r\n";
inline constexpr std::string_view not_an_integer = "ERR value is not an integer or out of range";
inline constexpr std::string_view syntax_error = "ERR syntax error";
inline constexpr std::string_view wrong_type =
    "WRONGTYPE Operation against a key holding the wrong kind of value";

// The reply to a command of a transaction whose answer does not fit; it did not happen. As the
// reply to EXEC it says so of all commands, and the gateway mostly tries again with `long_reply`.
inline constexpr std::string_view too_long_in_log =
    "-ERR the replies to a transaction are longer than 4 MiB, or 63 MiB before its first write\r\n";

// What a session keeps of a transaction whose reply has more than max_old_value_bytes.
inline constexpr std::string_view too_long_to_keep =
    "-DONE the transaction has happened; its reply was longer than 65536 bytes and is not kept\r\n";

// Whether the reply is marked, so that it is not RESP2 as it is.
inline bool is_marked(std::string_view reply) {
  return !reply.empty() && std::string_view("%~^&,").find(reply[0]) != std::string_view::npos;
}

// `$LENGTH BYTES`: any bytes.
void append_bulk(std::string& out, std::string_view bytes);
// `:N`.
void append_integer(std::string& out, int64_t n);
// The elements follow. Those of a map and of pairs are two each.
enum class group : char { array = '*', map = '%', set = '~', pairs = '^', marked = '&' };
void append_group(std::string& out, group g, uint64_t count);
void append_double(std::string& out, double n);
// `*COUNT`; the elements follow.
void append_array(std::string& out, uint64_t count);
// An array of these replies.
void append_replies(std::string& out, frames_view replies);
// `-TEXT`: the first word is the error's kind. Control characters become spaces, so that it stays
// one line.
void append_error(std::string& out, std::string_view text);

}  // namespace troupe::kv
