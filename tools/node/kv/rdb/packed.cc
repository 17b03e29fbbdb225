#include "tools/node/kv/rdb/packed.h"

#include <bit>
#include <utility>

#include "tools/node/kv/format/entry.h"

namespace troupe::kv::rdb {

packed::packed(input& from, packing how)
    : from_(from), how_(how), bytes_(from.string()), in_(bytes_) {
  if (!read_frame() || !in_.ok()) fail();
}

void packed::fail() {
  constexpr const char* names[] = {"a listpack", "a ziplist", "an intset", "a zipmap"};
  from_.corrupt(names[static_cast<size_t>(how_)] + std::string(" is malformed"));
}

// Leaves only the elements in `in_`.
bool packed::read_frame() {
  if (how_ == packing::intset) {
    width_ = in_.little_endian(4);
    const uint64_t count = in_.little_endian(4);
    return (width_ == 2 || width_ == 4 || width_ == 8) && count * width_ == in_.rest().size();
  }
  if (!bytes_.ends_with('\xff')) return false;
  in_ = input(in_.bytes(bytes_.size() - 1));
  if (how_ == packing::zipmap) {
    in_.byte();
    return true;
  }
  const uint64_t size = in_.little_endian(4);
  in_.bytes(how_ == packing::ziplist ? 6 : 2);  // where the last element is, and how many there are
  return size == bytes_.size();
}

std::string packed::next() {
  if (!from_.ok()) return {};
  from_.charge(50);
  auto element = how_ == packing::listpack  ? of_listpack()
                 : how_ == packing::ziplist ? of_ziplist()
                 : how_ == packing::zipmap  ? of_zipmap()
                                            : std::to_string(in_.signed_number(width_));
  if (!in_.ok()) fail();
  return element;
}

int64_t packed::next_integer() {
  int64_t n = 0;
  return parse_integer(next(), n) ? n : (fail(), 0);
}

// The trailer repeats the element's size, in 7 bits a byte. Some sizes have a leading zero.
std::string packed::of_listpack() {
  const size_t before = in_.rest().size();
  auto element = of_listpack_without_trailer();
  const size_t bits = std::bit_width(before - in_.rest().size());
  in_.bytes((bits + 6) / 7 + (in_.rest().starts_with('\0') ? 1 : 0));
  return element;
}

std::string packed::of_listpack_without_trailer() {
  const int first = in_.byte();
  if (first < 0x80) return std::to_string(first);
  if (first < 0xc0) return std::string(in_.bytes(first & 0x3f));
  if (first < 0xe0) {
    const int in_13_bits = (first & 0x1f) << 8 | in_.byte();
    return std::to_string(in_13_bits < 4096 ? in_13_bits : in_13_bits - 8192);
  }
  if (first < 0xf0) return std::string(in_.bytes((first & 0x0f) << 8 | in_.byte()));
  if (first == 0xf0) return std::string(in_.bytes(in_.little_endian(4)));
  if (first <= 0xf4) return std::to_string(in_.signed_number(first == 0xf4 ? 8 : first - 0xef));
  fail();
  return std::string();
}

std::string packed::of_ziplist() {
  if (in_.byte() == 0xfe) in_.bytes(4);  // the size of the element before
  const int first = in_.byte();
  if (first < 0x40) return std::string(in_.bytes(first));
  if (first < 0x80) return std::string(in_.bytes((first & 0x3f) << 8 | in_.byte()));
  if (first == 0x80) return std::string(in_.bytes(in_.big_endian(4)));
  if (first > 0xf0 && first < 0xfe) return std::to_string(first - 0xf1);
  constexpr std::pair<int, size_t> widths[] = {
      {0xfe, 1}, {0xc0, 2}, {0xf0, 3}, {0xd0, 4}, {0xe0, 8}};
  for (const auto& [code, width] : widths)
    if (first == code) return std::to_string(in_.signed_number(width));
  fail();
  return std::string();
}

std::string packed::of_zipmap() {
  const uint8_t first = in_.byte();
  const uint64_t size = first < 0xfe ? first : in_.little_endian(4);
  const uint8_t padding = is_value_ ? in_.byte() : 0;
  is_value_ = !is_value_;
  std::string element(in_.bytes(size));
  in_.bytes(padding);
  return element;
}

}  // namespace troupe::kv::rdb
