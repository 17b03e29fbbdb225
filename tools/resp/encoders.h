// How clients write the commands of the key-value machine, and what of kv/command.h each becomes.
//
// An encoder fills `out.bytes`, and `out.answer` where a write returns a value. Or it returns an
// error text, the one that Redis gives.
#pragma once

#include <string_view>

#include "tools/kv/command.h"
#include "tools/resp/dates.h"
#include "tools/resp/translate.h"

namespace troupe::resp {

// The size of an answer with the longest old value, protocol included.
inline constexpr size_t old_value = kv::max_old_value_bytes + 32;

using encoder = std::string_view (*)(words command, request& out);

// Commands whose arguments are the encoded ones, in the same order.
template <kv::op What, uint8_t Flags = 0>
std::string_view plain(words command, request& out) {
  kv::encode(What, Flags, command.subspan(1), out.bytes);
  return {};
}
template <kv::op What>
std::string_view returning_old(words command, request& out) {
  out.answer = old_value;
  return plain<What>(command, out);
}

// -- values ---------------------------------------------------------------------------------------

std::string_view encode_set(words command, request& out);
template <kv::op What>
std::string_view encode_pairs(words command, request& out);
std::string_view encode_setrange(words command, request& out);
std::string_view encode_getrange(words command, request& out);
// `NIL` stands for absence, so it is the one value that CAS cannot expect.
std::string_view encode_cas(words command, request& out);

std::string_view encode_increment(std::string_view key, int64_t by, request& out);
template <int By>
std::string_view encode_step(words command, request& out) {
  return encode_increment(command[1], By, out);
}
std::string_view encode_incrby(words command, request& out);
std::string_view encode_decrby(words command, request& out);

// -- expiry: `Unit` is in milliseconds ------------------------------------------------------------

template <int64_t Unit>
std::string_view encode_setex(words command, request& out);
std::string_view encode_getex(words command, request& out);
template <int64_t Unit, bool IsTime>
std::string_view encode_expire(words command, request& out);

// Reads whose reply is a date.
template <int64_t Unit, kv::op What, uint8_t Flags = 0>
std::string_view returning_date(words command, request& out) {
  return expect_date(Unit, out) ? plain<What, Flags>(command, out) : std::string_view();
}

// -- all keys -------------------------------------------------------------------------------------

std::string_view encode_flushall(words command, request& out);
std::string_view encode_scan(words command, request& out);

// -- commands that contain another one (containers.cc) --------------------------------------------

std::string_view encode_session(words command, request& out);
std::string_view encode_read(words command, request& out);

// -- questions to the node ------------------------------------------------------------------------

template <admin_request What>
std::string_view encode_admin(words, request& out) {
  out.admin = What;
  return {};
}
std::string_view encode_loghash(words command, request& out);
std::string_view encode_info(words command, request& out);

}  // namespace troupe::resp
