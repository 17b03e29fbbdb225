#include "tools/node/kv/types/hyperloglog.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace troupe::kv {
namespace {

constexpr std::string_view hyperloglog_magic = "HYLL";
constexpr size_t encoding_at = 4, cached_at = 8;
constexpr size_t dense_bytes = hyperloglog::header_bytes + hyperloglog::registers * 6 / 8;
// Redis' default for hll-sparse-max-bytes.
constexpr size_t most_sparse_bytes = 3000;
// Of a hash, 14 bits choose the register, and these its value.
constexpr int value_bits = 50;

uint64_t little_endian_in(std::string_view bytes) {
  uint64_t n = 0;
  for (size_t i = bytes.size(); i > 0; --i) n = n << 8 | static_cast<uint8_t>(bytes[i - 1]);
  return n;
}

// Austin Appleby's MurmurHash64A, with the seed that belongs to the format.
uint64_t murmur_of(std::string_view bytes) {
  constexpr uint64_t seed = 0xadc83b19, factor = 0xc6a4a7935bd1e995;
  const auto fold = [](uint64_t n) { return n ^ n >> 47; };
  uint64_t state = seed ^ bytes.size() * factor;
  for (; bytes.size() >= 8; bytes.remove_prefix(8))
    state = (state ^ fold(little_endian_in(bytes.substr(0, 8)) * factor) * factor) * factor;
  if (!bytes.empty()) state = (state ^ little_endian_in(bytes)) * factor;
  return fold(fold(state) * factor);
}

// The series σ and τ of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog
// sketches" (2017), for the shares of registers that are empty and that are not full. They need
// only operations that IEEE 754 rounds exactly.
double sigma(double share) {
  double sum = share;
  for (double weight = 1, before = -1; sum != before; weight *= 2) {
    before = sum;
    share *= share;
    sum += share * weight;
  }
  return sum;
}

double tau(double share) {
  if (share == 0) return 0;
  double sum = 1 - share;
  for (double weight = 0.5, before = -1; sum != before; weight /= 2) {
    before = sum;
    share = std::sqrt(share);
    sum -= (1 - share) * (1 - share) * weight;
  }
  return sum / 3;
}

}  // namespace

hyperloglog::observation hyperloglog::observe(std::string_view element) {
  const uint64_t bits = murmur_of(element);
  const int zeros = std::min(std::countr_zero(bits / registers), value_bits);
  return {bits % registers, static_cast<uint8_t>(zeros + 1)};
}

bool hyperloglog::observation::raise_in(std::string& bytes) const {
  const size_t shift = index * 6 % 8;
  uint64_t bits = little_endian_in(bytes);
  const uint64_t old = bits >> shift & 63;
  if (old >= value) return false;
  bits += (value - old) << shift;
  for (char& byte : bytes) {
    byte = static_cast<char>(bits);
    bits >>= 8;
  }
  return true;
}

// -- the header -----------------------------------------------------------------------------------

bool hyperloglog::is_header(std::string_view header, size_t size) {
  if (size < header_bytes || !header.starts_with(hyperloglog_magic)) return false;
  return is_dense(header) ? size == dense_bytes : header[encoding_at] == 1;
}

bool hyperloglog::is_dense(std::string_view header) { return header[encoding_at] == 0; }

std::optional<int64_t> hyperloglog::cached_count(std::string_view header) {
  const auto cached = static_cast<int64_t>(little_endian_in(header.substr(cached_at, 8)));
  return cached >= 0 ? std::optional(cached) : std::nullopt;
}

void hyperloglog::mark_stale(std::string& header) { header[header_bytes - 1] |= '\x80'; }

// -- registers ------------------------------------------------------------------------------------

bool hyperloglog::add(observation o) {
  if (values_[o.index] >= o.value) return false;
  values_[o.index] = o.value;
  return true;
}

bool hyperloglog::merge(std::string_view bytes) {
  const auto body = bytes.substr(header_bytes);
  if (!is_dense(bytes)) return merge_runs(body);
  is_dense_ = true;
  for (size_t i = 0; i < registers; i += 4) {
    uint64_t four = little_endian_in({body.data() + i / 4 * 3, 3});
    for (size_t j = i; j < i + 4; ++j, four >>= 6)
      values_[j] = std::max(values_[j], static_cast<uint8_t>(four & 63));
  }
  return true;
}

bool hyperloglog::merge_runs(std::string_view runs) {
  size_t index = 0;
  for (size_t at = 0; at < runs.size(); ++at) {
    const auto code = static_cast<uint8_t>(runs[at]);
    const bool has_value = code >= 0x80;
    size_t more = code & (has_value ? 3 : 63);
    if (!has_value && code >= 0x40) {
      if (++at == runs.size()) return false;
      more = more << 8 | static_cast<uint8_t>(runs[at]);
    }
    if (index + more >= registers) return false;
    for (size_t i = 0; has_value && i <= more; ++i)
      add({index + i, static_cast<uint8_t>((code >> 2 & 31) + 1)});
    index += more + 1;
  }
  return index == registers;
}

// False: a value or the whole is too large for runs.
bool hyperloglog::append_runs(std::string& out) const {
  for (size_t first = 0, end = 0; first < registers; first = end) {
    const size_t value = values_[first];
    const size_t limit = value == 0 ? registers : std::min(registers, first + 4);
    while (end < limit && values_[end] == value) ++end;
    const size_t more = end - first - 1;
    if (value == 0 && more >= 64) out += static_cast<char>(0x40 | more >> 8);
    out += static_cast<char>(value == 0 ? more : 0x80 | (value - 1) << 2 | more);
    if (value > 32 || out.size() > most_sparse_bytes) return false;
  }
  return true;
}

std::string hyperloglog::bytes() const {
  std::string out(hyperloglog_magic);
  out.resize(header_bytes);
  mark_stale(out);
  if (!is_dense_ && append_runs(out)) {
    out[encoding_at] = 1;
    return out;
  }
  out.resize(dense_bytes);
  for (size_t i = 0, at = header_bytes; i < registers; i += 4) {
    const int four = values_[i] | values_[i + 1] << 6 | values_[i + 2] << 12 | values_[i + 3] << 18;
    for (const int shift : {0, 8, 16}) out[at++] = static_cast<char>(four >> shift);
  }
  return out;
}

int64_t hyperloglog::count() const {
  constexpr double all = registers, alpha = 0.7213475204444817;  // 1 / (2 ln 2)
  std::array<uint32_t, 64> with_value = {};
  for (const uint8_t value : values_) ++with_value[value];
  if (with_value[0] == registers) return 0;
  double sum = all * tau((all - with_value[value_bits + 1]) / all);
  for (int value = value_bits; value > 0; --value) sum = (sum + with_value[value]) / 2;
  sum += all * sigma(with_value[0] / all);
  const double estimate = sum > 0 ? alpha * all * all / sum : INFINITY;
  return estimate < 0x1p63 ? std::llround(estimate) : INT64_MAX;
}

}  // namespace troupe::kv
