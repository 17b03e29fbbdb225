// The codec's inspector that turns bytes into values. The bytes must be of the same version of the
// type; conversion.h converts those of another version first.
#pragma once

#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "object_style.h"
#include "one_description.h"
#include "storable.h"

namespace troupe::codec {

// These limits on nesting keep the stack from overflowing. Each struct, container, pair and variant
// is one level.
inline constexpr int max_message_depth = 200, max_state_depth = 2000;

// Decodes a base-128 number, and removes it from the front of `bytes`.
inline std::optional<uint64_t> take_number(std::string_view& bytes) {
  uint64_t n = 0;
  for (int shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
    const auto byte = static_cast<uint8_t>(bytes.front());
    bytes.remove_prefix(1);
    n |= uint64_t{byte & 0x7fU} << shift;
    if (byte < 0x80) return shift < 63 || byte <= 1 ? std::optional(n) : std::nullopt;
  }
  return std::nullopt;
}

// The same for as many numbers as `into` has bytes. Returns false unless each fits a byte.
bool take_byte_numbers(std::string_view& bytes, std::span<std::byte> into);

class reader : public object_style<reader, true> {
 public:
  // The bytes may end before the outermost struct does. `initial_fields` then has the bytes of the
  // other fields: an `inspect` that loads into local variables does not know their values.
  explicit reader(std::string_view bytes, int max_depth = max_message_depth,
                  std::span<const std::string> initial_fields = {})
      : rest_(bytes), max_depth_(max_depth), initial_fields_(initial_fields) {}

  template <class... Ts>
  caf::error operator()(Ts&&... fields) {
    (get_field(fields), ...);
    return result();
  }

  // Decodes into `x`, and returns whether the bytes were exactly one value of its type.
  template <class T>
  bool get_all(T& x) {
    return get_all(std::addressof(x),
                   [](reader& self, void* into) { self.get(*static_cast<T*>(into)); });
  }
  // Why get_all failed (null if it did not), and in which field of the outermost struct.
  const char* failure() const { return failure_; }
  size_t failed_field() const { return field_; }
  std::string_view unread() const { return rest_; }

 private:
  bool ok() const { return failure_ == nullptr; }
  bool reads_whole_state() const { return max_depth_ > 2 * max_message_depth; }

  // What does not depend on a type is in codec.cc, or each program would compile it for each field.
  bool get_all(void* into, void (*get_one)(reader& self, void* into));
  caf::error result() const;
  uint64_t fail(const char* why);
  uint64_t get_number(uint64_t max = UINT64_MAX);
  size_t get_size();
  std::string_view get_bytes();
  void get_text(std::string& x);
  void get_byte_vector(std::vector<std::byte>& x);
  // Returns whether the next field of the outermost struct has bytes.
  bool begin_field(bool has_initial);

  template <class T>
  void get_field(T& x) {
    const bool is_outermost = depth_ == 1 && !compat::is_annotation<T>;
    if (!is_outermost || begin_field(/*has_initial=*/!is_a<T, field_of>)) get(x);
    if (is_outermost && ok()) ++field_;
  }

  template <class T>
  void get(T& x) {
    if constexpr (compat::is_annotation<T>) {
      if (ok() && !compat::after_load(x)) fail("a load callback refuses the value");
    } else if constexpr (is_a<T, field_of>) {
      get(x.value);
      if (ok() && !x.loaded(x.value)) fail("a setter or an invariant refuses the value");
    } else if constexpr (std::is_enum_v<T>) {
      x = static_cast<T>(make<std::underlying_type_t<T>>());
    } else if constexpr (number<T>) {
      x = get_as<T>();
    } else if constexpr (std::same_as<T, std::string>) {
      get_text(x);
    } else if constexpr (protobuf<T>) {
      const auto bytes = get_bytes();
      if (!x.ParsePartialFromArray(bytes.data(), static_cast<int>(bytes.size())) ||
          (!reads_whole_state() && !x.IsInitialized()))
        fail("Protobuf does not parse the message");
    } else {
      if (++depth_ > max_depth_) fail("the value is nested too deeply");
      if (ok()) get_compound(x);
      --depth_;
    }
  }

  template <class T>
  T get_as() {
    const auto n = get_number(std::same_as<T, bool> ? 1 : UINT64_MAX >> (64 - 8 * sizeof(T)));
    if constexpr (std::floating_point<T>)
      return std::bit_cast<T>(static_cast<bits_of<T>>(n));
    else if constexpr (std::signed_integral<T> && !std::same_as<T, char>)
      return static_cast<T>(n >> 1 ^ (~(n & 1) + 1));
    else
      return static_cast<T>(n);
  }

  // Not inlined, or a struct would be compiled again within each that has it.
  template <class T>
  [[gnu::noinline]] void get_compound(T& x) {
    if constexpr (inspectable<T, reader>) {
      static_cast<void>(&has_noted_fields<T>);
      if (!compat::succeeds([&] { return inspect(*this, x); })) fail("inspect refuses the value");
    } else if constexpr (has_stored_form<T>) {
      stored_form<T>::load(x, make<typename stored_form<T>::type>());
    } else if constexpr (std::same_as<T, std::vector<std::byte>>) {
      get_byte_vector(x);
    } else if constexpr (is_a<T, std::chrono::duration>) {
      x = T(make<typename T::rep>());
    } else if constexpr (is_a<T, std::chrono::time_point>) {
      x = T(make<typename T::duration>());
    } else if constexpr (is_a<T, std::optional>) {
      if (make<bool>())
        get(x.emplace(typename T::value_type{}));
      else
        x.reset();
    } else if constexpr (is_a<T, std::variant>) {
      get_alternative(x, get_number());
    } else if constexpr (tuple_like<T>) {
      std::apply([&](auto&... parts) { (get(parts), ...); }, x);
    } else if constexpr (container<T>) {
      x.clear();
      const auto size = get_size();
      // Only outer containers reserve: nested ones would multiply the memory that a wrong size
      // takes.
      if constexpr (requires { x.bucket_count(); })
        if (depth_ <= 2) x.reserve(size);
      for (auto left = size; left > 0 && ok(); --left) x.insert(x.end(), make<element_of<T>>());
      if (static_cast<size_t>(std::ranges::size(x)) != size) fail("a key is there twice");
    } else if constexpr (!std::is_empty_v<T>) {
      cannot_store<T>();
    }
  }

  template <size_t Index = 0, class Variant>
  void get_alternative(Variant& x, uint64_t index) {
    if constexpr (Index == std::variant_size_v<Variant>)
      fail("the variant has no such alternative");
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
  int max_depth_;
  std::span<const std::string> initial_fields_;
  int depth_ = 0;
  size_t field_ = 0;
  const char* failure_ = nullptr;
};

}  // namespace troupe::codec
