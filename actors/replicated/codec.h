// Turns a program's values into the bytes of log entries and snapshots, and back.
//
// It calls the `inspect` functions that CAF programs have anyway, but the format is Troupe's own
// (README.md), so the bytes do not depend on the version of CAF or on the machine.
#pragma once

#include <algorithm>
#include <bit>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "actors/replicated/object_style.h"

namespace troupe::codec {

template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Ts>
inline constexpr bool is_a<Template<Ts...>, Template> = true;

template <class T>
concept protobuf = requires(T& m, const void* bytes) {
  m.SerializeAsString();
  m.ParseFromArray(bytes, 0);
  m.GetTypeName();
};
template <class T>
concept tuple_like = requires {
  std::tuple_size<T>::value;
};
template <class T, class Inspector>
concept inspectable = !protobuf<T> && requires(Inspector & f, T& x) {
  inspect(f, x);
};
template <class T>
using bits_of = std::conditional_t<sizeof(T) == sizeof(uint32_t), uint32_t, uint64_t>;

class writer : public object_style<writer, false> {
 public:
  // `canonical`: equal values get equal bytes, for digests. It is cleared where that cannot be
  // done.
  explicit writer(std::string& out, bool* canonical = nullptr) : out_(out), canonical_(canonical) {}

  template <class... Ts>
  caf::error operator()(const Ts&... values) {
    (put(values), ...);
    return {};
  }

 private:
  void put_number(uint64_t n) {
    for (; n >= 0x80; n >>= 7) out_.push_back(static_cast<char>(n | 0x80));
    out_.push_back(static_cast<char>(n));
  }

  template <class T>
  void put(const T& x) {
    if constexpr (compat::is_annotation<T>) {
      compat::after_save(x);
    } else if constexpr (is_a<T, field_of>) {
      put(x.value);
    } else if constexpr (std::is_enum_v<T>) {
      put(static_cast<std::underlying_type_t<T>>(x));
    } else if constexpr (std::same_as<T, char>) {
      put_number(static_cast<unsigned char>(x));  // its sign differs between machines
    } else if constexpr (std::unsigned_integral<T>) {
      put_number(x);
    } else if constexpr (std::signed_integral<T>) {
      put_number(static_cast<uint64_t>(x) << 1 ^ (x < 0 ? ~uint64_t{0} : 0));
    } else if constexpr (std::floating_point<T>) {
      put_number(std::bit_cast<bits_of<T>>(x));
    } else if constexpr (std::same_as<T, std::string>) {
      put_number(x.size());
      out_.append(x);
    } else if constexpr (protobuf<T>) {
      if (canonical_ != nullptr) *canonical_ = false;  // its maps come in any order
      put(x.SerializeAsString());
    } else {
      put_compound(x);
    }
  }

  template <class T>
  void put_compound(const T& x) {
    if constexpr (inspectable<T, writer>) {
      static_cast<void>(inspect(*this, const_cast<T&>(x)));  // NOLINT: as CAF's inspectors do
    } else if constexpr (is_a<T, std::chrono::duration>) {
      put(x.count());
    } else if constexpr (is_a<T, std::chrono::time_point>) {
      put(x.time_since_epoch());
    } else if constexpr (is_a<T, std::optional>) {
      put(x.has_value());
      if (x) put(*x);
    } else if constexpr (is_a<T, std::variant>) {
      put_number(x.index());
      std::visit([&](const auto& held) { put(held); }, x);
    } else if constexpr (tuple_like<T>) {
      std::apply([&](const auto&... parts) { (put(parts), ...); }, x);
    } else if constexpr (std::ranges::sized_range<T>) {
      static_assert(!std::is_empty_v<std::ranges::range_value_t<T>>, "an element needs a field");
      put_number(std::ranges::size(x));
      if constexpr (requires { typename T::hasher; })
        if (canonical_ != nullptr) return put_sorted(x);
      for (const auto& element : x) put<std::ranges::range_value_t<T>>(element);
    } else {
      static_assert(std::is_empty_v<T>, "this type needs an inspect function");
    }
  }

  template <class T>
  void put_sorted(const T& unordered) {
    std::vector<std::string> elements;
    for (const auto& element : unordered) writer(elements.emplace_back(), canonical_).put(element);
    std::ranges::sort(elements);
    for (const auto& element : elements) out_.append(element);
  }

  std::string& out_;
  bool* canonical_;
};

class reader : public object_style<reader, true> {
 public:
  explicit reader(std::string_view bytes) : rest_(bytes) {}

  // The outermost struct may have fields that were appended after the bytes were written.
  template <class... Ts>
  caf::error operator()(Ts&&... fields) {
    [[maybe_unused]] const auto get_field = [this]<class T>(T& field) {
      if (!rest_.empty() || depth_ != 1 || compat::is_annotation<T>) get(field);
    };
    (get_field(fields), ...);
    return ok_ ? caf::error() : caf::error(caf::sec::invalid_argument);
  }

  // Whether the bytes were exactly one such value.
  template <class T>
  bool get_all(T& x) {
    get(x);
    return ok_ && rest_.empty();
  }

 private:
  static constexpr int max_depth = 200;  // of recursive types, for the stack

  uint64_t get_number() {
    uint64_t n = 0;
    for (int shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
      const auto byte = static_cast<uint8_t>(rest_.front());
      rest_.remove_prefix(1);
      n |= uint64_t{byte & 0x7fU} << shift;
      if (byte < 0x80) return n;
    }
    return fail();
  }
  // Each element takes a byte at least, so wrong bytes cannot ask for much memory.
  size_t get_size() {
    const auto size = get_number();
    return size <= rest_.size() ? size : fail();
  }
  std::string_view get_bytes() {
    const auto size = get_size();
    const auto bytes = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return bytes;
  }
  uint64_t fail() {
    ok_ = false;
    rest_ = {};
    return 0;
  }

  template <class T>
  void get(T& x) {
    if constexpr (compat::is_annotation<T>) {
      if (ok_ && !compat::after_load(x)) fail();
    } else if constexpr (is_a<T, field_of>) {
      get(x.value);
      if (ok_ && !x.loaded(x.value)) fail();
    } else if constexpr (std::is_enum_v<T>) {
      x = static_cast<T>(make<std::underlying_type_t<T>>());
    } else if constexpr (std::same_as<T, char> || std::unsigned_integral<T>) {
      x = static_cast<T>(get_number());
    } else if constexpr (std::signed_integral<T>) {
      const auto n = get_number();
      x = static_cast<T>(n >> 1 ^ (~(n & 1) + 1));
    } else if constexpr (std::floating_point<T>) {
      x = std::bit_cast<T>(static_cast<bits_of<T>>(get_number()));
    } else if constexpr (std::same_as<T, std::string>) {
      x = get_bytes();
    } else if constexpr (protobuf<T>) {
      const auto bytes = get_bytes();
      if (!x.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) fail();
    } else {
      if (++depth_ > max_depth) fail();
      if (ok_) get_compound(x);
      --depth_;
    }
  }

  template <class T>
  void get_compound(T& x) {
    if constexpr (inspectable<T, reader>) {
      if (!compat::succeeds([&] { return inspect(*this, x); })) fail();
    } else if constexpr (is_a<T, std::chrono::duration>) {
      x = T(make<typename T::rep>());
    } else if constexpr (is_a<T, std::chrono::time_point>) {
      x = T(make<typename T::duration>());
    } else if constexpr (is_a<T, std::optional>) {
      x = make<bool>() ? T(make<typename T::value_type>()) : T();
    } else if constexpr (is_a<T, std::variant>) {
      get_alternative(x, get_number());
    } else if constexpr (tuple_like<T>) {
      std::apply([&](auto&... parts) { (get(parts), ...); }, x);
    } else if constexpr (std::ranges::sized_range<T>) {
      x.clear();
      for (auto left = get_size(); left > 0 && ok_; --left) {
        if constexpr (requires { typename T::mapped_type; })
          x.insert(x.end(), make<std::pair<typename T::key_type, typename T::mapped_type>>());
        else
          x.insert(x.end(), make<typename T::value_type>());
      }
    }
  }

  template <size_t Index = 0, class Variant>
  void get_alternative(Variant& x, uint64_t index) {
    if constexpr (Index == std::variant_size_v<Variant>)
      fail();
    else if (index == Index)
      get(x.template emplace<Index>());
    else
      get_alternative<Index + 1>(x, index);
  }

  template <class T>
  T make() {
    T x{};
    get(x);
    return x;
  }

  std::string_view rest_;
  int depth_ = 0;
  bool ok_ = true;
};

template <class T>
void append(std::string& out, const T& value) {
  static_cast<void>(writer(out)(value));
}

template <class T>
std::string encode(const T& value) {
  std::string bytes;
  append(bytes, value);
  return bytes;
}

// Encodes each field of a struct by itself.
struct field_writer : object_style<field_writer, false> {
  template <class... Ts>
  caf::error operator()(const Ts&... values) {
    (fields.push_back(encode(values)), ...);
    return {};
  }
  std::vector<std::string> fields;
};

// Leaves out the last fields while they have their defaults, as a reader then assumes. So a program
// from before a field was appended reads the value until that field is used.
template <class T>
std::string encode_without_defaults(T& value) {
  if constexpr (inspectable<T, field_writer>) {
    field_writer own, defaults;
    T empty{};
    static_cast<void>(inspect(own, value)), static_cast<void>(inspect(defaults, empty));
    auto& fields = own.fields;
    if (fields.size() == defaults.fields.size())
      while (fields.size() > 1 && fields.back() == defaults.fields[fields.size() - 1])
        fields.pop_back();
    std::string bytes;
    for (auto& field : fields) bytes += std::exchange(field, {});
    return bytes;
  } else {
    return encode(value);
  }
}

// The same bytes for equal values; nothing for one that has a Protobuf message.
template <class T>
std::optional<std::string> encode_canonically(const T& value) {
  std::string bytes;
  bool canonical = true;
  static_cast<void>(writer(bytes, &canonical)(value));
  return canonical ? std::optional(std::move(bytes)) : std::nullopt;
}

template <class T>
std::optional<T> decode(std::string_view bytes) {
  T value{};
  if (!reader(bytes).get_all(value)) return std::nullopt;
  return value;
}

}  // namespace troupe::codec
