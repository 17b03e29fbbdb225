// The rows of an entity: ordered collections that it owns beside its state.
// tools/docs/guide/rows.md is the manual.
//
//   struct line {
//     using key = uint64_t;
//     std::string text;
//   };
//   struct room {
//     using rows = troupe::types<line>;
//     ...
//     fx.rows<line>().put(++last, {m.text});
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "replica/row_write.h"

namespace troupe {

// Each bound may be missing.
template <class Key>
struct row_range {
  std::optional<Key> from = {};   // this key and the greater ones
  std::optional<Key> after = {};  // only the greater ones
  std::optional<Key> before = {};
  size_t limit = SIZE_MAX;
};

namespace entity_detail {

template <class E>
constexpr auto rows_of() {
  if constexpr (requires { requires is_type_list<typename E::rows>; })
    return typename E::rows();
  else
    return types<>();
}

template <class K>
inline constexpr bool is_row_key =
    std::integral<K> || std::is_enum_v<K> || std::same_as<K, std::string>;
template <codec::has_stored_form K>
inline constexpr bool is_row_key<K> =
    is_row_key<typename codec::stored_form<K>::type>&& std::string_view(
        codec::stored_form<K>::detail) != codec::document_detail;
template <>
inline constexpr bool is_row_key<std::vector<std::byte>> = true;
template <size_t Size>
inline constexpr bool is_row_key<std::array<std::byte, Size>> = Size > 0;
template <class Rep, class Period>
inline constexpr bool is_row_key<std::chrono::duration<Rep, Period>> = std::integral<Rep>;
template <class Clock, class Duration>
inline constexpr bool is_row_key<std::chrono::time_point<Clock, Duration>> = is_row_key<Duration>;
template <class... Ks>
inline constexpr bool is_row_key<std::tuple<Ks...>> = sizeof...(Ks) > 0 && (is_row_key<Ks> && ...);
template <class First, class Second>
inline constexpr bool is_row_key<std::pair<First, Second>> = is_row_key<std::tuple<First, Second>>;

// A type that is refused gets a key, so that no other errors follow.
template <class R>
struct key_of_row : std::type_identity<uint64_t> {
  static_assert(
      sizeof(R) == 0,
      "a row needs `using key = ...`: an integer, enum, std::string, bytes, date, time or "
      "duration, or a strong id, pair or tuple of those");
};
template <class R>
requires is_row_key<typename R::key>
struct key_of_row<R> : std::type_identity<typename R::key> {
};

// Of an entity or a row.
template <class T>
std::string encode_state(const T& state) {
  std::string bytes;
  static_cast<void>(codec::writer(bytes, codec::writer::style::sorted)(state));
  return bytes;
}

}  // namespace entity_detail

// The rows of one type that an entity has. It sees the changes of its own handler, and is valid
// until that returns. An access that is past a limit fails the whole request.
template <class R>
class row_reader {
 public:
  using key_type = typename entity_detail::key_of_row<R>::type;
  using entries = std::vector<std::pair<key_type, R>>;

  explicit row_reader(entity_detail::row_write& of) : rows_(&of), type_(of.type_of(id_of<R>())) {}

  uint64_t size() const { return rows_->size(type_); }
  std::optional<R> get(const key_type& key) const {
    const auto bytes = rows_->get(type_, codec::encode(key));
    return bytes ? std::optional(decode<R>(*bytes)) : std::nullopt;
  }
  // The first `limit` rows of the range, by ascending keys.
  entries scan(const row_range<key_type>& range = {}) const { return read(range, false); }
  // The last `limit` rows of the range, by descending keys.
  entries scan_backward(const row_range<key_type>& range = {}) const { return read(range, true); }

 protected:
  entity_detail::row_write* rows_;
  type_hash type_;

 private:
  template <class T>
  T decode(std::string_view bytes) const {
    T value{};
    if (!codec::reader(bytes, codec::max_state_depth).get_all(value)) rows_->refuse_unloadable();
    return value;
  }
  entries read(const row_range<key_type>& range, bool is_backward) const {
    const auto encode = [](const std::optional<key_type>& key) {
      return key ? std::optional(codec::encode(*key)) : std::nullopt;
    };
    entries found;
    rows_->scan(
        type_,
        {encode(range.from), encode(range.after), encode(range.before), range.limit, is_backward},
        [&](std::string_view key, std::string_view row) {
          found.emplace_back(decode<key_type>(key), decode<R>(row));
        });
    return found;
  }
};

// Its changes take effect together with the entity's state, or not at all.
template <class R>
class row_writer : public row_reader<R> {
 public:
  using typename row_reader<R>::key_type;
  using row_reader<R>::row_reader;

  // Adds or replaces.
  void put(const key_type& key, const R& row) const {
    this->rows_->put(this->type_, codec::encode(key), entity_detail::encode_state(row));
  }
  // Returns whether there was such a row.
  bool erase(const key_type& key) const {
    return this->rows_->erase(this->type_, codec::encode(key));
  }
  // Takes no longer for a million rows than for one.
  void clear() const { this->rows_->clear(this->type_); }
};

}  // namespace troupe
