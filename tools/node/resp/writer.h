// Writes replies before the client's protocol is known. Most are RESP2. What RESP3 has other types
// for is marked, and reply_form.h makes the form that the client speaks:
//
//   here              RESP2                    RESP3
//   %N, pairs         an array of 2 N          a map
//   ~N, elements      an array                 a set
//   ^N, pairs         an array of 2 N          an array of N arrays of two
//   @N, N of ;2       an array                 a map
//   ;2, key, value    an array                 the two, without a group
//   &N, elements      an array                 an array; some elements are marked
//   ,X                a string                 a double
//
// No function fails. Thread safe: there is no state.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/frames.h"

namespace troupe::resp {

inline constexpr std::string_view ok_reply = "+OK\r\n";
inline constexpr std::string_view nil_reply = "$-1\r\n";
inline constexpr std::string_view empty_array_reply = "*0\r\n";
inline constexpr std::string_view nil_array_reply = "*-1\r\n";

// Whether the reply is marked, so that it is not RESP2 as it is.
inline bool is_marked(std::string_view reply) {
  return !reply.empty() && std::string_view("%~^@;&,").find(reply[0]) != std::string_view::npos;
}

// `$LENGTH BYTES`: any bytes.
void append_bulk(std::string& out, std::string_view bytes);
// `:N`.
void append_integer(std::string& out, int64_t n);
// The elements follow. Those of a map and of pairs are two each.
// Each element of `keyed` is a group `key_and_value` of two.
enum class group : char {
  array = '*',
  map = '%',
  set = '~',
  pairs = '^',
  keyed = '@',
  key_and_value = ';',
  marked = '&',
};
void append_group(std::string& out, group g, uint64_t count);
// With 17 digits, as Redis 7.0 shows scores.
std::string text_of(double n);
void append_double(std::string& out, double n);
// `*COUNT`; the elements follow.
void append_array(std::string& out, uint64_t count);
// An array of these replies.
void append_replies(std::string& out, frames_view replies);
// `-TEXT`: the first word is the error's kind. Control characters become spaces, so that it stays
// one line.
void append_error(std::string& out, std::string_view text);
std::string error_reply(std::string_view text);

// An array of these strings.
template <class Strings>
void append_strings(std::string& out, const Strings& strings) {
  append_array(out, std::size(strings));
  for (const auto& one : strings) append_bulk(out, one);
}

}  // namespace troupe::resp
