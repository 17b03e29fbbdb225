#include "actors/entities/program/row_keys.h"

#include <bit>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

using key_kind = codec::schema::kind;

// The first byte of a number says its sign and its length: 8 and 9 stand for -1 and 0.
constexpr int first_of_zero = 9;

// `n` is as in the codec, where the lowest bit of a signed number is its sign.
void put_ordered_number(uint64_t n, bool is_signed, std::string& out) {
  const bool is_negative = is_signed && n % 2 != 0;
  if (is_signed) n /= 2;
  const int length = (64 - std::countl_zero(n) + 7) / 8;
  out += static_cast<char>(is_negative ? first_of_zero - 1 - length : first_of_zero + length);
  for (int i = length; i-- > 0;) out += static_cast<char>((is_negative ? ~n : n) >> 8 * i);
}

uint8_t take_byte(std::string_view& from) {
  TROUPE_CHECK(!from.empty(), "the key of a row fits its type");
  const auto byte = static_cast<uint8_t>(from.front());
  from.remove_prefix(1);
  return byte;
}

uint64_t take_ordered_number(std::string_view& from, bool is_signed) {
  const int first = take_byte(from);
  const bool is_negative = first < first_of_zero;
  uint64_t n = 0;
  for (int left = is_negative ? first_of_zero - 1 - first : first - first_of_zero; left > 0; --left)
    n = n << 8 | (take_byte(from) ^ (is_negative ? 0xffU : 0U));
  return is_signed ? 2 * n + (is_negative ? 1 : 0) : n;
}

// A text ends with two zeros, and a zero within it is followed by a one.
void put_ordered_text(std::string_view text, std::string& out) {
  for (const char c : text) {
    out += c;
    if (c == '\0') out += '\1';
  }
  out.append(2, '\0');
}

std::string take_ordered_text(std::string_view& from) {
  std::string text;
  for (auto c = take_byte(from); c != 0 || take_byte(from) != 0; c = take_byte(from))
    text += static_cast<char>(c);
  return text;
}

void put_ordered(const codec::schema& all, const codec::schema::type& type, std::string_view& from,
                 std::string& out) {
  if (type.what == key_kind::structure) {
    for (const auto& part : type.parts) put_ordered(all, all.types[part.type], from, out);
    return;
  }
  const auto n = type.what == key_kind::array ? type.size : codec::take_number(from).value_or(0);
  if (type.what < key_kind::text)
    return put_ordered_number(n, type.what == key_kind::signed_number, out);
  if (type.what == key_kind::text)
    return put_ordered_text(std::exchange(from, from.substr(n)).substr(0, n), out);
  std::string bytes(n, '\0');
  const bool is_whole = codec::take_byte_numbers(from, std::as_writable_bytes(std::span(bytes)));
  TROUPE_CHECK(is_whole, "any other key of a row is bytes");
  put_ordered_text(bytes, out);
}

void put_encoded(const codec::schema& all, const codec::schema::type& type, std::string_view& from,
                 std::string& out) {
  if (type.what == key_kind::structure) {
    for (const auto& part : type.parts) put_encoded(all, all.types[part.type], from, out);
  } else if (type.what < key_kind::text) {
    codec::append_number(out, take_ordered_number(from, type.what == key_kind::signed_number));
  } else if (type.what == key_kind::text) {
    codec::append(out, take_ordered_text(from));
  } else {
    const auto bytes = take_ordered_text(from);
    if (type.what == key_kind::container) codec::append_number(out, bytes.size());
    codec::append_byte_numbers(out, std::as_bytes(std::span(bytes)));
  }
}

// Stored schemas have this text, so it does not use codec::text_of, whose words may change.
std::string name_of_key(const codec::schema& all, const codec::schema::type& type) {
  if (type.what <= key_kind::text && !type.detail.empty()) return type.detail;
  if (type.what == key_kind::text) return "string";
  if (type.what == key_kind::container) return "bytes";
  if (type.what == key_kind::array) return absl::StrCat(type.size, " bytes");
  if (type.what != key_kind::structure)
    return absl::StrCat(type.what == key_kind::signed_number ? "int" : "uint", type.size);
  const auto add = [&](std::string* out, const auto& part) {
    *out += name_of_key(all, all.types[part.type]);
  };
  return absl::StrCat(type.detail, "(", absl::StrJoin(type.parts, ", ", add), ")");
}

}  // namespace

std::string to_ordered_key(const codec::schema& type, std::string_view encoded) {
  std::string ordered;
  put_ordered(type, type.root(), encoded, ordered);
  return ordered;
}

std::string from_ordered_key(const codec::schema& type, std::string_view ordered) {
  std::string encoded;
  put_encoded(type, type.root(), ordered, encoded);
  return encoded;
}

const codec::description& with_key_type(const codec::description& row, const codec::schema& key) {
  auto& made = *new codec::description(row);
  auto& schema = made.with_cpp_names;
  schema.types[schema.root().parts.front().type].detail =
      "key of the type " + name_of_key(key, key.root());
  made.schema = schema.bytes();
  return made;
}

}  // namespace troupe::entity_detail
