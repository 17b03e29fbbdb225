#include "actors/types/codec.h"

#include <algorithm>
#include <new>
#include <utility>

#include <xxhash.h>

#include "proto/check.h"

namespace troupe::codec {

uint64_t hash_of(std::string_view bytes) { return XXH3_64bits(bytes.data(), bytes.size()); }

void append_number(std::string& out, uint64_t n) {
  for (; n >= 0x80; n >>= 7) out.push_back(static_cast<char>(n | 0x80));
  out.push_back(static_cast<char>(n));
}

// Neither function branches on a byte's value, which is often random.
void append_byte_numbers(std::string& out, std::span<const std::byte> all) {
  out.resize_and_overwrite(out.size() + 2 * all.size(), [&, at = out.size()](char* text, size_t) {
    auto end = at;
    for (const auto byte : all) {
      text[end] = static_cast<char>(byte);
      text[end + 1] = 1;
      end += 1 + std::to_integer<size_t>(byte >> 7);
    }
    return end;
  });
}

bool take_byte_numbers(std::string_view& bytes, std::span<std::byte> into) {
  size_t at = 0;
  bool fits = true;
  for (auto& byte : into) {
    if (at >= bytes.size()) return false;
    byte = static_cast<std::byte>(bytes[at]);
    const auto is_long = std::to_integer<size_t>(byte >> 7);
    fits &= (is_long == 0) | (bytes[std::min(at + 1, bytes.size() - 1)] == 1);
    at += 1 + is_long;
  }
  if (fits) bytes.remove_prefix(at);
  return fits;
}

// -- reader --

bool reader::get_all(void* into, void (*get_one)(reader& self, void* into)) {
  try {
    get_one(*this, into);
  } catch (const std::bad_alloc&) {
    throw;  // the bytes are not at fault, and other nodes may read them
  } catch (...) {
    fail("inspect throws an exception");
  }
  if (!rest_.empty()) fail("there are more bytes than fields");
  return ok();
}

caf::error reader::result() const {
  return ok() ? caf::error() : caf::error(caf::sec::invalid_argument);
}

uint64_t reader::fail(const char* why) {
  if (ok()) failure_ = why;
  rest_ = {};
  return 0;
}

uint64_t reader::get_number(uint64_t max) {
  const auto n = take_number(rest_);
  if (!n) return fail("the bytes end in a value");
  return *n <= max ? *n : fail("a number is too large for its type");
}

// Each element takes a byte at least, so wrong bytes cannot ask for much memory.
size_t reader::get_size() {
  const auto size = get_number();
  return size <= rest_.size() ? size : fail("the bytes end in a string or container");
}

std::string_view reader::get_bytes() {
  const auto size = get_size();
  const auto bytes = rest_.substr(0, size);
  rest_.remove_prefix(size);
  return bytes;
}

void reader::get_text(std::string& x) { x = get_bytes(); }

void reader::get_byte_vector(std::vector<std::byte>& x) {
  x.resize(get_size());
  if (!take_byte_numbers(rest_, x)) fail("a number is too large for a byte, or is missing");
}

bool reader::begin_field(bool has_initial) {
  if (ok() && rest_.empty() && has_initial && field_ < initial_fields_.size())
    rest_ = initial_fields_[field_];
  return !rest_.empty();
}

// -- writer --

void writer::note_field() {
  if (depth_ == 1) image_->field_offsets.push_back(out_.size());
}

void writer::put_text(std::string_view text) {
  append_number(out_, text.size());
  out_.append(text);
}

void writer::put_byte_vector(const std::vector<std::byte>& all) {
  append_number(out_, all.size());
  append_byte_numbers(out_, all);
}

uint64_t writer::take_hash(size_t start) {
  const uint64_t hash = hash_of(std::string_view(out_).substr(start));
  out_.resize(start);
  return hash;
}

void writer::put_sum(uint64_t sum) {
  for (int shift = 0; shift < 64; shift += 8) out_.push_back(static_cast<char>(sum >> shift));
}

void writer::sort_elements(const std::vector<size_t>& offsets) {
  if (offsets.empty()) return;
  TROUPE_CHECK(std::ranges::is_sorted(offsets) && offsets.back() <= out_.size(),
               "the elements are the last bytes, one after the other");
  const auto start = offsets.front();
  const auto unsorted = out_.substr(start);
  std::vector<std::string_view> elements;
  for (size_t i = 0; i < offsets.size(); ++i) {
    const auto end = i + 1 < offsets.size() ? offsets[i + 1] : out_.size();
    elements.push_back(std::string_view(unsorted).substr(offsets[i] - start, end - offsets[i]));
  }
  out_.resize(start);
  std::ranges::sort(elements);
  for (const auto element : elements) out_ += element;
}

void image::add(large_map map) {
  const bool digests = made_for == purpose::digest;
  if (digests) append_number(bytes, map.size);
  map.offset = bytes.size();
  TROUPE_CHECK(large_maps.empty() || large_maps.back().offset < map.offset,
               "the placeholders are in the order of their maps");
  large_maps.push_back(std::move(map));
  bytes.append(digests ? sizeof(uint64_t) : 1, '\0');
}

void writer::add_large_map(size_t size,
                           std::function<bool(const image::element_sink&)>&& encode_more,
                           bool (*is_readable)(std::string_view element, int depth)) {
  const auto check = [is_readable, depth = depth_](std::string_view element) {
    return is_readable(element, depth);
  };
  image_->add({0, size, std::move(encode_more), check});
}

}  // namespace troupe::codec
