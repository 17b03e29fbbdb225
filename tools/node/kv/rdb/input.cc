#include "tools/node/kv/rdb/input.h"

#include <liblzf/lzf.h>

#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::kv::rdb {

void input::fail(const absl::Status& why) {
  status_.Update(why);
  if (!ok()) rest_ = {};
}

std::string_view input::bytes(uint64_t count) {
  if (count > rest_.size()) {
    fail(absl::DataLossError("truncated: the data ends too early"));
    return std::string_view();
  }
  const auto taken = rest_.substr(0, count);
  rest_.remove_prefix(count);
  return taken;
}

uint64_t input::little_endian(size_t count) {
  return __builtin_bswap64(big_endian(count)) >> (64 - 8 * count);
}

uint64_t input::big_endian(size_t count) {
  const auto taken = bytes(count);
  return big_endian_at(taken, taken.size());
}

int64_t input::signed_number(size_t count) {
  const size_t unused = 64 - 8 * count;
  return static_cast<int64_t>(little_endian(count) << unused) >> unused;
}

uint64_t input::length() { return length_from(byte()); }

uint64_t input::length_from(uint8_t first) {
  if (first < 0x40) return first;
  if (first < 0x80) return uint64_t{first & 0x3fU} << 8 | byte();
  if (first <= 0x81) return big_endian(first == 0x80 ? 4 : 8);
  corrupt("a length has an unknown encoding");
  return 0;
}

std::string input::string() {
  charge(50);
  const uint8_t first = byte();
  if (first == 0xc3) return decompress();
  if (first >= 0xc0 && first < 0xc3) return std::to_string(signed_number(1U << (first - 0xc0U)));
  const auto plain = bytes(length_from(first));
  return admits(plain.size()) ? std::string(plain) : std::string();
}

// A listpack may hold the longest value, and short ones beside it.
bool input::admits(uint64_t size) {
  if (size > max_value_bytes + max_key_bytes) {
    unsupported("a value of more than 32 MiB");
    return false;
  }
  charge(size);
  return ok();
}

std::string input::decompress() {
  constexpr uint64_t best_ratio = 88;  // 3 bytes stand for at most 264
  const uint64_t packed_size = length(), size = length();
  const auto packed = bytes(packed_size);
  if (size == 0 || size > best_ratio * packed.size() || packed.size() > 2 * size)
    corrupt("a compressed string has an impossible length");
  if (!admits(size)) return {};
  std::string plain(size, 0);
  if (lzf_decompress(packed.data(), packed.size(), plain.data(), size) == size) return plain;
  corrupt("a string cannot be decompressed");
  return std::string();
}

void input::skip_string() {
  const uint8_t first = byte();
  if (first >= 0xc0 && first < 0xc3) return void(bytes(1U << (first - 0xc0U)));
  if (first != 0xc3) return void(bytes(length_from(first)));
  const uint64_t packed_size = length();
  length();
  bytes(packed_size);
}

// Each value has its kind before it, so no module is needed to find the end.
void input::skip_module() {
  constexpr uint64_t end = 0, signed_integer = 1, integer = 2, float32 = 3, float64 = 4, text = 5;
  length();
  for (uint64_t kind = length(); kind != end; kind = length()) {
    if (kind == signed_integer || kind == integer)
      length();
    else if (kind == float32 || kind == float64)
      bytes(kind == float32 ? 4 : 8);
    else if (kind == text)
      skip_string();
    else
      corrupt("a module has a value of an unknown kind");
  }
}

// The id has nine letters of 6 bits, and a version of 10.
void input::refuse_module() {
  constexpr std::string_view letters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  const uint64_t id = length();
  std::string name;
  for (int shift = 58; shift >= 10; shift -= 6) name += letters[id >> shift & 63];
  unsupported("data of the module type " + name);
}

}  // namespace troupe::kv::rdb
