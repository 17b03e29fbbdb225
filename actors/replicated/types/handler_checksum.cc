#include "actors/replicated/types/handler_checksum.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>

#include "proto/mix_hash.h"

namespace troupe {
namespace {

class checksum_walk {
 public:
  using type = codec::schema::type;

  checksum_walk(const codec::schema& own, const codec::schema& agreed, std::string_view bytes)
      : own_(own), agreed_(agreed), rest_(bytes) {}

  // Takes one value from the bytes. `agreed` is null if the agreed type lacks this part.
  uint64_t take(const type& own, const type* agreed) {
    if (own.what == kind::structure) return take_fields(own, agreed);
    if (own.what == kind::array) return take_elements(own, agreed, own.size);
    const auto n = codec::take_number(rest_).value_or(0);
    switch (own.what) {
      case kind::container:
        return take_elements(own, agreed, n);
      case kind::variant:
        return mix_hash(n, n < own.parts.size() ? take_part(own, agreed, n) : 0);
      case kind::text:
        return take_text(agreed, n);
      case kind::signed_number:  // as the unsigned number that it may have been widened from
        return n >> 1 ^ -(n & 1);
      case kind::real:
        return hash_of_real(own, agreed, n);
      default:
        return n;
    }
  }

 private:
  using kind = codec::schema::kind;

  static bool has_part(const type* t, size_t i) { return t != nullptr && i < t->parts.size(); }
  uint64_t take_part(const type& own, const type* agreed, size_t i) {
    const auto* part = has_part(agreed, i) ? &agreed_.types[agreed->parts[i].type] : nullptr;
    const auto hash = take(own_.types[own.parts[i].type], part);
    return part != nullptr ? hash : 0;
  }
  uint64_t take_fields(const type& own, const type* agreed) {
    uint64_t hash = 0;
    for (size_t i = 0; i < own.parts.size(); ++i)
      if (const auto field = take_part(own, agreed, i); has_part(agreed, i))
        hash = mix_hash(hash, field);
    return hash;
  }
  uint64_t take_elements(const type& own, const type* agreed, uint64_t count) {
    const bool has_order = own.detail.empty();
    auto hash = count;
    for (count = std::min<uint64_t>(count, rest_.size()); count > 0; --count) {
      const auto element = take_part(own, agreed, 0);
      hash = has_order ? mix_hash(hash, element) : hash + mix_hash(0, element);
    }
    return hash;
  }
  uint64_t take_text(const type* agreed, uint64_t size) {
    const auto text = rest_.substr(0, size);
    rest_.remove_prefix(text.size());
    const bool is_protobuf = agreed != nullptr && !agreed->detail.empty();
    return is_protobuf ? codec::hash_of_known_fields(agreed->message, text) : codec::hash_of(text);
  }
  // The bits of a NaN differ between processors.
  static uint64_t hash_of_real(const type& own, const type* agreed, uint64_t bits) {
    auto value = own.size == 32 ? std::bit_cast<float>(static_cast<uint32_t>(bits))
                                : std::bit_cast<double>(bits);
    if (agreed != nullptr && agreed->size == 32) value = static_cast<float>(value);
    return std::isnan(value) ? 1 : std::bit_cast<uint64_t>(value);
  }

  const codec::schema &own_, &agreed_;
  std::string_view rest_;
};

}  // namespace

struct handler_checksum::schemas {
  // A handler that has returned nothing may return anything later.
  schemas(const program_types& own, const program_types& agreed, std::string message_type::*part) {
    for (const auto& [id, type] : agreed.messages) {
      if (own.find(id) == nullptr || type.*part == codec::description_of<std::monostate>().schema)
        continue;
      auto ours = codec::schema::parse(own.find(id)->*part),
           theirs = codec::schema::parse(type.*part);
      if (ours && theirs) by_type[id] = {*std::move(ours), *std::move(theirs)};
    }
  }

  uint64_t hash_of(type_hash id, std::string_view bytes) const {
    const auto found = by_type.find(id);
    if (found == by_type.end()) return 0;
    const auto& [own, agreed] = found->second;
    return checksum_walk(own, agreed, bytes).take(own.root(), &agreed.root());
  }

  std::map<type_hash, std::pair<codec::schema, codec::schema>> by_type;
};

void handler_checksum::follow(const program_types& own, const program_types& agreed) {
  results_ = std::make_shared<schemas>(own, agreed, &message_type::result);
  messages_ = std::make_shared<schemas>(own, agreed, &message_type::schema);
}

void handler_checksum::add_result(type_hash of, std::string_view result) {
  const bool is_value = result.starts_with(value_follows);
  hash_ = mix_hash(hash_ + (is_value ? 0 : 1),
                   is_value && results_ ? results_->hash_of(of, result.substr(1)) : 0);
}

void handler_checksum::add_effect(effect what, uint64_t detail, std::string_view entry) {
  hash_ = mix_hash(mix_hash(hash_, static_cast<uint64_t>(what)), detail);
  if (const auto m = parse_entry(entry))
    hash_ = mix_hash(hash_ + m->id, messages_ ? messages_->hash_of(m->id, m->body) : 0);
}

}  // namespace troupe
