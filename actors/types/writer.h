// The codec's inspector that turns values into bytes.
#pragma once

#include <bit>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "container_check.h"
#include "object_style.h"
#include "one_description.h"
#include "protobuf_schema.h"
#include "reader.h"
#include "storable.h"

namespace troupe::codec {

uint64_t hash_of(std::string_view bytes);

void append_number(std::string& out, uint64_t n);
// The same for each byte, but faster.
void append_byte_numbers(std::string& out, std::span<const std::byte> all);

// A whole state as it was at one moment. Its cow_maps are not encoded yet.
struct image {
  // For a digest, equal values get equal bytes: a set or map is its size and the sum of the hashes
  // of its elements, whatever their order is.
  enum class purpose { snapshot, digest };
  using element_sink = std::function<void(std::string_view element)>;
  struct large_map {
    size_t offset;  // of the map's placeholder in `bytes`: a size of 0, or in a digest a sum of 0
    size_t size;
    std::function<bool(const element_sink&)> encode_more;  // returns false when no element is left
    std::function<bool(std::string_view element)> is_readable;
  };

  // Appends the placeholder of `map`, and sets its offset.
  void add(large_map map);

  purpose made_for = purpose::snapshot;
  std::string bytes = {};
  std::vector<size_t> field_offsets = {};  // of the outermost struct
  std::vector<large_map> large_maps = {};
};

class writer : public object_style<writer, false> {
 public:
  enum class style {
    plain,
    sorted,  // the elements of hash tables are sorted, so a small change moves none of the others
    digest,  // as in image::purpose
  };

  explicit writer(std::string& out, style how = style::plain)
      : out_(out), digests_(how == style::digest), sorts_(how == style::sorted) {}
  explicit writer(image& out)
      : out_(out.bytes), image_(&out), digests_(out.made_for == image::purpose::digest) {}

  template <class... Ts>
  caf::error operator()(const Ts&... values) {
    (put_field(values), ...);
    return {};
  }

 private:
  // These are in codec.cc, as in the reader.
  void note_field();
  void put_text(std::string_view text);
  void put_byte_vector(const std::vector<std::byte>& all);
  // Removes the bytes from `start` on, and returns their hash.
  uint64_t take_hash(size_t start);
  void put_sum(uint64_t sum);
  // Sorts the last elements by their bytes. Each begins at one of `offsets`.
  void sort_elements(const std::vector<size_t>& offsets);
  void add_large_map(size_t size, std::function<bool(const image::element_sink&)>&& encode_more,
                     bool (*is_readable)(std::string_view element, int depth));

  template <class T>
  void put_field(const T& x) {
    if (image_ != nullptr && !compat::is_annotation<T>) note_field();
    put(x);
  }

  template <class T>
  void put(const T& x) {
    if constexpr (compat::is_annotation<T>) {
      compat::after_save(x);
    } else if constexpr (is_a<T, field_of>) {
      put(x.value);
    } else if constexpr (std::is_enum_v<T>) {
      put(static_cast<std::underlying_type_t<T>>(x));
    } else if constexpr (number<T>) {
      append_number(out_, bits(x));
    } else if constexpr (std::same_as<T, std::string>) {
      put_text(x);
    } else if constexpr (protobuf<T>) {
      put_protobuf(x);
    } else {
      // A value that is nested deeper could overflow the stack, and no reader accepts it.
      if (++depth_ <= max_state_depth) put_compound(x);
      --depth_;
    }
  }

  template <class T>
  void put_protobuf(const T& x) {
    // A message may lack required fields, as in a new state. The reader decides whether that is
    // valid.
    const auto bytes = x.SerializePartialAsString();
    if (!digests_) return put(bytes);
    if constexpr (reflected_protobuf<T>)
      put(hash_of_protobuf(*x.GetDescriptor(), bytes));
    else
      throw std::runtime_error("equal Protobuf messages may have different bytes");
  }

  template <class T>
  static uint64_t bits(T x) {
    if constexpr (std::same_as<T, char>)
      return static_cast<unsigned char>(x);  // its sign differs between machines
    else if constexpr (std::unsigned_integral<T>)
      return x;
    else if constexpr (std::signed_integral<T>)
      return static_cast<uint64_t>(x) << 1 ^ (x < 0 ? ~uint64_t{0} : 0);
    else
      return std::bit_cast<bits_of<T>>(x);
  }

  // Not inlined, as in the reader.
  template <class T>
  [[gnu::noinline]] void put_compound(const T& x) {
    if constexpr (sliced<T, reader>)
      cannot_store<T>();
    else if constexpr (container<T> && !inspectable<T, writer>)
      check_container<T>();
    if constexpr (inspectable<T, writer>) {
      static_cast<void>(&has_noted_fields<T>);
      static_cast<void>(inspect(*this, const_cast<T&>(x)));  // NOLINT: as CAF's inspectors do
    } else if constexpr (has_stored_form<T>) {
      put(stored_form<T>::save(x));
    } else if constexpr (std::same_as<T, std::vector<std::byte>>) {
      put_byte_vector(x);
    } else if constexpr (is_a<T, std::chrono::duration>) {
      put(x.count());
    } else if constexpr (is_a<T, std::chrono::time_point>) {
      put(x.time_since_epoch());
    } else if constexpr (is_a<T, std::optional>) {
      put(x.has_value());
      if (x) put(*x);
    } else if constexpr (is_a<T, std::variant>) {
      append_number(out_, x.index());
      std::visit([&](const auto& held) { put(held); }, x);
    } else if constexpr (tuple_like<T>) {
      std::apply([&](const auto&... parts) { (put(parts), ...); }, x);
    } else if constexpr (container<T>) {
      if constexpr (requires { typename T::reader; })
        if (image_ != nullptr) return put_later(x);
      if constexpr (unordered<T>)
        if (sorts_) return put_sorted(x);
      put_elements(x);
    } else if constexpr (!std::is_empty_v<T>) {
      cannot_store<T>();
    }
  }

  template <class T>
  void put_elements(const T& all) {
    auto* const outer = std::exchange(image_, nullptr);
    append_number(out_, std::ranges::size(all));
    const auto start = out_.size();
    const bool sums = associative<T> && digests_;
    uint64_t sum = 0;
    for (const auto& element : all) {
      put<std::ranges::range_value_t<T>>(element);
      if (sums) sum += take_hash(start);
    }
    if (sums) put_sum(sum);
    image_ = outer;
  }

  template <class T>
  void put_sorted(const T& all) {
    append_number(out_, std::ranges::size(all));
    std::vector<size_t> offsets;
    for (const auto& element : all) {
      offsets.push_back(out_.size());
      put(element);
    }
    sort_elements(offsets);
  }

  template <class T>
  void put_later(const T& map) {
    auto encode_more = [from = typename T::reader(map), depth = depth_,
                        digests = digests_](const image::element_sink& sink) mutable {
      std::string bytes;
      writer inner(bytes);
      inner.depth_ = depth;
      inner.digests_ = digests;
      return from.next([&](const auto& element) {
        bytes.clear();
        inner.put(element);
        sink(bytes);
      });
    };
    const auto is_readable = [](std::string_view bytes, int depth) {
      element_of<T> element{};
      return reader(bytes, max_state_depth - depth).get_all(element);
    };
    add_large_map(map.size(), std::move(encode_more), is_readable);
  }

  std::string& out_;
  image* image_ = nullptr;  // null inside of containers
  bool digests_ = false, sorts_ = false;
  int depth_ = 0;
};

}  // namespace troupe::codec
