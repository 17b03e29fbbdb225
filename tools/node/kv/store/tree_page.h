// The bytes of one page of a tree (tree.h), and the search in it.
#pragma once

#include <endian.h>

#include <array>
#include <compare>
#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>

#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/format/plain_bytes.h"
#include "tools/node/kv/store/tree.h"

namespace troupe::kv {

// A page is its level, the number of entries in and below it, and slots: key and value as arguments
// of entry.h. At level 0 these are the entries. Above, the value is a `child`, and the key is the
// first one there.
struct page_head {
  uint32_t level;
  uint32_t count;
};
struct child {
  page_id id;
  uint64_t count;
};

inline page_head head_of(std::string_view page) { return plain_at<page_head>(page.data()); }

template <class Number>
void put_number(Number n, char* at) {
  std::memcpy(at, &n, sizeof n);
}

inline void set_count(char* page, uint64_t count) {
  put_number(static_cast<uint32_t>(count), page + offsetof(page_head, count));
}
inline void set_count(std::string& page, uint64_t count) { set_count(page.data(), count); }

inline void append_slot(tree::entry e, std::string& out) {
  const std::string_view both[] = {e.key, e.value};
  out.reserve(out.size() + e.key.size() + e.value.size() + 2);
  append_arguments(both, out);
}

// The bytes of append_slot(), for an entry of less than 16 KiB. `room` has 4 bytes more than that
// entry.
inline std::string_view put_slot(tree::entry e, char* room) {
  char* at = room;
  for (const auto part : {e.key, e.value}) {
    if (part.size() >= 0x80) *at++ = static_cast<char>(part.size() | 0x80);
    *at++ = static_cast<char>(part.size() >= 0x80 ? part.size() >> 7 : part.size());
    at += part.copy(at, part.size());
  }
  return {room, at};
}

[[gnu::noinline]] inline std::string_view long_part(std::string_view rest) {
  return arguments(rest).take();
}

// Takes a key or a value of a slot. This is most of a search, and most of them are short.
[[gnu::always_inline]] inline std::string_view take_part(const char*& at, const char* end) {
  std::string_view part(at + 1, static_cast<uint8_t>(*at));
  if (part.size() >= 0x80) [[unlikely]]
    part = long_part({at, end});
  at = part.end();
  return part;
}

// A key that is searched. Most keys begin with a hash or a number, so their first bytes decide
// without a call of memcmp.
class wanted_key {
 public:
  explicit wanted_key(std::string_view key) : key_(key) {
    std::array<char, sizeof first_> padded{};
    if (key.size() < padded.size()) key.copy(padded.data(), key.size());
    first_ = first_bytes(key.size() < padded.size() ? padded.data() : key.data());
  }

  // How another key compares to this one.
  [[gnu::always_inline]] std::strong_ordering order_of(std::string_view other) const {
    if (other.size() >= sizeof first_) [[likely]] {
      const uint64_t first = first_bytes(other.data());
      if (first < first_) [[likely]]
        return std::strong_ordering::less;
      if (first > first_) return std::strong_ordering::greater;
    }
    return other <=> key_;
  }

 private:
  static uint64_t first_bytes(const char* key) { return be64toh(plain_at<uint64_t>(key)); }

  std::string_view key_;
  uint64_t first_ = 0;  // with zeros behind a short key
};

// Where a search has stopped in a page.
struct stop {
  size_t begin = 0, end = 0;  // of the slot
  uint64_t rank = 0;          // of its first entry
};

// The slot of the last child that begins at the key or before it, or else the first slot. The
// values here have one length, so each step waits for one byte only.
inline stop search_inner(std::string_view page, wanted_key key) {
  const char* at = page.data() + sizeof(page_head);
  take_part(at, page.end());
  uint64_t rank = 0;
  for (at += 1 + sizeof(child); at < page.end();) {
    const char* next = at;
    if (key.order_of(take_part(next, page.end())) > 0) break;
    rank += plain_at<child>(at - sizeof(child)).count;
    at = next + 1 + sizeof(child);
  }
  return {.end = static_cast<size_t>(at - page.data()), .rank = rank};
}

// The slot that has the key, or the empty place where it belongs.
inline stop search_leaf(std::string_view page, wanted_key key, bool in_order) {
  const char* at = page.data() + sizeof(page_head);
  const auto offset = [&](const char* of) { return static_cast<size_t>(of - page.data()); };
  uint64_t rank = 0;
  for (; at < page.end(); ++rank) {
    const char* next = at;
    const auto relation = key.order_of(take_part(next, page.end()));
    if (relation > 0 && in_order) break;
    take_part(next, page.end());
    if (relation == 0) return {offset(at), offset(next), rank};
    at = next;
  }
  return {offset(at), offset(at), rank};
}

}  // namespace troupe::kv
