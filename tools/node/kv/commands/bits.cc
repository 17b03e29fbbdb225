// The commands on the bits of strings. Bit 0 is the highest of the first byte.
#include <algorithm>
#include <bit>
#include <cstring>
#include <string>
#include <vector>

#include "tools/node/kv/engine/call.h"

namespace troupe::kv {
namespace {

// Redis takes offsets in strings of this size.
constexpr int64_t offset_limit = int64_t{512} << 20 << 3;

bool bit_at(std::string_view bytes, uint64_t offset) {
  return offset / 8 < bytes.size() && (bytes[offset / 8] >> (7 - offset % 8) & 1) != 0;
}

void set_bit(std::string& bytes, uint64_t offset, bool on) {
  const auto mask = static_cast<char>(1 << (7 - offset % 8));
  char& byte = bytes[offset / 8];
  byte = static_cast<char>(on ? byte | mask : byte & ~mask);
}

// False: the reply is an error.
bool read_offset(call& c, std::string_view text, int64_t& offset, int64_t unit = 1) {
  if (parse_integer(text, offset) && !__builtin_mul_overflow(offset, unit, &offset) &&
      offset >= 0 && offset < offset_limit)
    return true;
  c.reply.error("ERR bit offset is not an integer or out of range");
  return false;
}

// For a value that is about to have this bit.
bool may_hold(call& c, int64_t offset) {
  if (static_cast<uint64_t>(offset) / 8 < max_value_bytes) return true;
  c.reply.error(value_too_long);
  return false;
}

// `old` has the bytes that `part` replaces. A client that watches the key must not notice a write
// that changes nothing.
void write_part(call& c, const call::string_value& old, size_t first, std::string_view part) {
  if (part != old.bytes) c.write_part(c[1], old.exists, old.size, first, part);
}

void getbit(call& c) {
  int64_t offset = 0;
  if (!read_offset(c, c[2], offset)) return;
  if (const auto byte = c.open_string(c[1], offset / 8, 1))
    c.reply.integer(bit_at(byte->bytes, offset % 8) ? 1 : 0);
}

void setbit(call& c) {
  constexpr std::string_view no_bit = "ERR bit is not an integer or out of range";
  int64_t offset = 0, bit = 0;
  if (!read_offset(c, c[2], offset) || !c.read(3, bit, no_bit)) return;
  if (bit != 0 && bit != 1) return c.reply.error(no_bit);
  const auto old = c.open_string(c[1], offset / 8, 1);
  if (!old || !may_hold(c, offset)) return;
  std::string byte(old->bytes);
  byte.resize(1);
  c.reply.integer(bit_at(byte, offset % 8) ? 1 : 0);
  set_bit(byte, offset % 8, bit == 1);
  write_part(c, *old, offset / 8, byte);
}

// -- ranges ---------------------------------------------------------------------------------------

// Bits of a value, both ends included. There is none if the first is behind the last.
struct range {
  int64_t first = 0, last = 0;
};

// Reads the words from `at` on: first, last and whether these are bits. Nothing: the reply is an
// error.
std::optional<range> read_range(call& c, size_t at, size_t bytes) {
  const auto size = static_cast<int64_t>(bytes);
  range r{0, -1};
  if (c.size() > at + 3) {
    c.reply.error(syntax_error);
    return std::nullopt;
  }
  if (c.size() > at && !c.read(at, r.first)) return std::nullopt;
  const bool in_bits = c.size() == at + 3 && c.is(at + 2, "bit");
  if (c.size() == at + 3 && !in_bits && !c.is(at + 2, "byte")) {
    c.reply.error(syntax_error);
    return std::nullopt;
  }
  if (c.size() > at + 1 && !c.read(at + 1, r.last)) return std::nullopt;
  const int64_t units = in_bits ? size * 8 : size;
  if (r.first < 0) r.first = std::max<int64_t>(0, r.first + units);
  if (r.last < 0) r.last = std::max<int64_t>(0, r.last + units);
  r.last = std::min(r.last, units - 1);
  if (r.first > r.last) return range{1, 0};
  return in_bits ? r : range{r.first * 8, r.last * 8 + 7};
}

int64_t ones(std::string_view bytes) {
  int64_t count = 0;
  for (; bytes.size() >= sizeof(uint64_t); bytes.remove_prefix(sizeof(uint64_t))) {
    uint64_t eight = 0;
    std::memcpy(&eight, bytes.data(), sizeof eight);
    count += std::popcount(eight);
  }
  for (const char byte : bytes) count += std::popcount(static_cast<uint8_t>(byte));
  return count;
}

// Loads the bytes that have the bits of a range, which counts from the first of them afterwards.
std::string_view load(call& c, range& r) {
  const int64_t first = r.first / 8;
  r = {r.first - first * 8, r.last - first * 8};
  return c.open_string(c[1], first, r.last / 8 + 1)->bytes;
}

void bitcount(call& c) {
  const auto value = c.open_string(c[1], 0, 0);
  if (!value) return;
  if (!value->exists) return c.reply.integer(0);
  if (c.size() == 3 || c.size() > 5) return c.reply.error(syntax_error);
  if (c.size() > 3) {
    int64_t first = 0, last = 0;
    if (!c.read(2, first) || !c.read(3, last)) return;
    // As in Redis, this is nothing even if both are before the value.
    if (first < 0 && last < 0 && first > last) return c.reply.integer(0);
  }
  auto r = read_range(c, 2, value->size);
  if (!r) return;
  if (r->first > r->last) return c.reply.integer(0);
  const auto bytes = load(c, *r);
  c.charge(bytes.size() / 2);
  int64_t count = ones(bytes);
  for (int64_t i = 0; i < r->first; ++i) count -= bit_at(bytes, i) ? 1 : 0;
  for (int64_t i = r->last + 1; i % 8 != 0; ++i) count -= bit_at(bytes, i) ? 1 : 0;
  c.reply.integer(count);
}

// The first bit in the range that is `bit`, or -1.
int64_t find_bit(std::string_view bytes, range r, bool bit) {
  const char without = bit ? '\0' : '\xff';
  for (int64_t i = r.first; i <= r.last;) {
    if (i % 8 == 0 && bytes[i / 8] == without)
      i += 8;
    else if (bit_at(bytes, i) == bit)
      return i;
    else
      ++i;
  }
  return -1;
}

void bitpos(call& c) {
  int64_t bit = 0;
  if (!c.read(2, bit)) return;
  if (bit != 0 && bit != 1) return c.reply.error("ERR The bit argument must be 1 or 0.");
  const auto value = c.open_string(c[1], 0, 0);
  if (!value) return;
  if (!value->exists) return c.reply.integer(bit == 1 ? -1 : 0);
  auto r = read_range(c, 3, value->size);
  if (!r) return;
  if (r->first > r->last) return c.reply.integer(-1);
  const int64_t before = r->first / 8 * 8;
  const auto bytes = load(c, *r);
  c.charge(bytes.size());
  if (const int64_t found = find_bit(bytes, *r, bit == 1); found >= 0)
    return c.reply.integer(before + found);
  // Behind the value there are zeros, unless the client has named the end.
  c.reply.integer(bit == 0 && c.size() < 5 ? static_cast<int64_t>(value->size) * 8 : -1);
}

// -- several values -------------------------------------------------------------------------------

enum class gate : uint8_t { both, any, one, none };

// The shorter one of the two counts as if it had zeros behind it.
void combine(std::string& result, std::string_view next, gate with) {
  result.resize(std::max(result.size(), next.size()));
  char* const bytes = result.data();
  for (size_t i = 0; i < next.size(); ++i) {
    if (with == gate::both) bytes[i] = static_cast<char>(bytes[i] & next[i]);
    if (with == gate::any) bytes[i] = static_cast<char>(bytes[i] | next[i]);
    if (with == gate::one) bytes[i] = static_cast<char>(bytes[i] ^ next[i]);
  }
  if (with == gate::both) std::fill(bytes + next.size(), bytes + result.size(), '\0');
}

void bitop(call& c) {
  constexpr std::string_view names[] = {"and", "or", "xor", "not"};
  const auto* const name = std::ranges::find_if(names, [&](auto n) { return c.is(1, n); });
  if (name == std::end(names)) return c.reply.error(syntax_error);
  const auto with = static_cast<gate>(name - names);
  if (with == gate::none && c.size() != 4)
    return c.reply.error("ERR BITOP NOT must be called with a single source key.");
  std::string result;
  for (size_t i = 3; i < c.size(); ++i) {
    const auto value = c.open_string(c[i]);
    if (!value) return;
    c.charge(std::max(result.size(), value->size));
    if (i == 3)
      result = value->bytes;
    else
      combine(result, value->bytes, with);
  }
  if (with == gate::none)
    for (char& byte : result) byte = static_cast<char>(~byte);
  if (result.empty())
    c.data().erase(c[2]);
  else
    c.data().put(c[2], result);
  c.reply.count(result.size());
}

// -- numbers of any width -------------------------------------------------------------------------

enum class overflow : uint8_t { wrap, saturate, fail };

struct field {
  enum { get, set, add } what;
  bool is_signed = false;
  int width = 0;
  int64_t offset = 0;
  int64_t operand = 0;
  overflow when = overflow::wrap;

  bool writes() const { return what != get; }
  // Behind its last byte.
  int64_t end() const { return (offset + width + 7) / 8; }
  __int128 least() const { return is_signed ? -(__int128{1} << (width - 1)) : 0; }
  __int128 most() const { return (__int128{1} << (is_signed ? width - 1 : width)) - 1; }
};

// `i5` is a signed number of five bits, `u5` one without a sign.
bool read_type(call& c, std::string_view text, field& f) {
  int64_t width = 0;
  f.is_signed = text.starts_with('i');
  const bool fits = (f.is_signed || text.starts_with('u')) &&
                    parse_integer(text.substr(1), width) && width > 0 &&
                    width <= (f.is_signed ? 64 : 63);
  f.width = static_cast<int>(width);
  if (!fits)
    c.reply.error(
        "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported "
        "but i64 is.");
  return fits;
}

bool read_overflow(call& c, size_t i, overflow& when) {
  return c.read_one_of(
      i, when, {{"wrap", overflow::wrap}, {"sat", overflow::saturate}, {"fail", overflow::fail}},
      "ERR Invalid OVERFLOW type specified");
}

std::optional<std::vector<field>> read_fields(call& c) {
  std::vector<field> fields;
  overflow when = overflow::wrap;
  for (size_t i = 2; i < c.size();) {
    const size_t left = c.size() - i - 1;
    if (left >= 1 && c.is(i, "overflow")) {
      if (!read_overflow(c, i + 1, when)) return std::nullopt;
      i += 2;
      continue;
    }
    field f{.what = field::get, .when = when};
    if (left >= 3 && c.is(i, "set"))
      f.what = field::set;
    else if (left >= 3 && c.is(i, "incrby"))
      f.what = field::add;
    else if (left < 2 || !c.is(i, "get")) {
      c.reply.error(syntax_error);
      return std::nullopt;
    }
    // An offset such as `#2` counts numbers of that width.
    const bool in_widths = c[i + 2].starts_with('#');
    if (!read_type(c, c[i + 1], f) ||
        !read_offset(c, c[i + 2].substr(in_widths ? 1 : 0), f.offset, in_widths ? f.width : 1) ||
        (f.writes() && !c.read(i + 3, f.operand)))
      return std::nullopt;
    fields.push_back(f);
    i += f.writes() ? 4 : 3;
  }
  return fields;
}

__int128 number_at(std::string_view bytes, const field& f) {
  __int128 n = f.is_signed && bit_at(bytes, f.offset) ? -1 : 0;
  for (int i = 0; i < f.width; ++i) n = n * 2 + (bit_at(bytes, f.offset + i) ? 1 : 0);
  return n;
}

void write_number(std::string& bytes, const field& f, __int128 n) {
  for (int i = f.width; i > 0; n >>= 1) set_bit(bytes, f.offset + --i, (n & 1) != 0);
}

// Changes the number if that is asked for, and shows it. Of one that is set, it shows the old one.
void run(call& c, const field& f, std::string& bytes) {
  const auto old = number_at(bytes, f);
  if (!f.writes()) return c.reply.integer(static_cast<int64_t>(old));
  // As in Redis, a negative operand is a large one for a number without a sign.
  const __int128 given =
      f.is_signed ? __int128{f.operand} : __int128{static_cast<uint64_t>(f.operand)};
  auto now = f.what == field::add ? old + f.operand : given;
  if (now < f.least() || now > f.most()) {
    if (f.when == overflow::fail) return c.reply.nil();
    if (f.when == overflow::saturate) now = std::clamp(now, f.least(), f.most());
  }
  write_number(bytes, f, now);
  c.reply.integer(static_cast<int64_t>(f.what == field::add ? number_at(bytes, f) : old));
}

// Reads and writes the bytes of the fields alone, however long the value is.
void run(call& c, const std::vector<field>& fields) {
  if (!c.open_string(c[1], 0, 0)) return;
  for (const field& f : fields)
    if (f.writes() && !may_hold(c, f.end() * 8 - 1)) return;
  c.reply.begin(group::array, fields.size());
  for (field f : fields) {
    const int64_t first = f.offset / 8;
    f.offset %= 8;
    const auto old = c.open_string(c[1], first, f.end());
    std::string bytes(old->bytes);
    bytes.resize(f.end());
    run(c, f, bytes);
    if (f.writes()) write_part(c, *old, first, bytes);
  }
}

void bitfield(call& c) {
  constexpr size_t longest_reply = 23;
  const auto fields = read_fields(c);
  if (fields && c.reply.may_return(fields->size() * longest_reply)) run(c, *fields);
}

void bitfield_ro(call& c) {
  const auto fields = read_fields(c);
  if (!fields) return;
  if (std::ranges::any_of(*fields, &field::writes))
    return c.reply.error("ERR BITFIELD_RO only supports the GET subcommand");
  run(c, *fields);
}

constexpr uint32_t reads = in("bitmap") | in("read"), writes = in("bitmap") | in("write");
constexpr uint32_t fast = in("fast"), slow = in("slow");

constexpr command table[] = {
    {{"setbit", 4, writes | slow, one_key, key_use::read_and_write}, setbit, bounded},
    {{"getbit", 3, reads | fast, one_key, key_use::read}, getbit, bounded_number},
    {{"bitcount", -2, reads | slow, one_key, key_use::read}, bitcount},
    {{"bitpos", -3, reads | slow, one_key, key_use::read}, bitpos},
    {{"bitop", -4, writes | slow, {2, -1}, key_use::write, key_use::read}, bitop},
    {{"bitfield", -2, writes | slow, one_key, key_use::read_and_write},
     bitfield,
     {.returns_values = true}},
    {{"bitfield_ro", -2, reads | fast, one_key, key_use::read}, bitfield_ro},
};
const registration of_bits{table};

}  // namespace

}  // namespace troupe::kv
