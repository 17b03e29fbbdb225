// The values in a BASP frame, as the binary serializer of CAF 0.17 writes them: numbers big-endian,
// and the size of a string or list in base 128.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::basp {

// An atom is 0xf, and then six bits for each of up to ten of these.
inline constexpr std::string_view atom_letters =
    " 0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz";
inline constexpr size_t max_atom_size = 10;

class writer {
 public:
  explicit writer(std::vector<char>& out) : out_(out) {}

  template <std::unsigned_integral T>
  void number(T n) {
    char digits[sizeof n];
    for (size_t i = sizeof n; i > 0; --i, n = static_cast<T>(uint64_t{n} >> 8))
      digits[i - 1] = static_cast<char>(n);
    bytes({digits, sizeof n});
  }
  void size(size_t n) {
    for (; n >= 0x80; n >>= 7) out_.push_back(static_cast<char>(n | 0x80));
    out_.push_back(static_cast<char>(n));
  }
  void bytes(std::string_view text) { out_.insert(out_.end(), text.begin(), text.end()); }
  void string(std::string_view text) {
    size(text.size());
    bytes(text);
  }
  void strings(const auto& all) {
    size(all.size());
    for (const auto& text : all) string(text);
  }
  void atom(std::string_view name) {
    uint64_t value = 0xf;
    for (const char c : name.substr(0, max_atom_size)) {
      const auto code = atom_letters.find(c);
      value = value << 6 | (code == std::string_view::npos ? 0 : code);
    }
    number(value);
  }

 private:
  std::vector<char>& out_;
};

// Past the end of the bytes it gives empty values, and is no longer ok.
class reader {
 public:
  explicit reader(std::string_view bytes) : rest_(bytes) {}

  bool ok() const { return ok_; }

  template <std::unsigned_integral T>
  T number() {
    uint64_t n = 0;
    for (const char digit : bytes(sizeof(T))) n = n << 8 | static_cast<uint8_t>(digit);
    return static_cast<T>(n);
  }
  size_t size() {
    size_t n = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      const auto digit = number<uint8_t>();
      n |= size_t{digit & 0x7fU} << shift;
      if (digit < 0x80) return n;
    }
    ok_ = false;
    return 0;
  }
  std::string_view bytes(size_t count) {
    ok_ &= count <= rest_.size();
    const auto taken = rest_.substr(0, ok_ ? count : 0);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view string() { return bytes(size()); }
  template <class Container>
  Container strings() {
    Container all;
    for (auto left = size(); left > 0 && ok_; --left) all.insert(all.end(), std::string(string()));
    return all;
  }
  std::string atom() {
    std::string name;
    for (auto value = number<uint64_t>(); value > 0xf; value >>= 6)
      name.push_back(atom_letters[value & 63]);
    std::ranges::reverse(name);
    return name;
  }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

}  // namespace troupe::basp
