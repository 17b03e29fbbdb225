#include "actors/programs/description/handler_checksum.h"

#include <bit>
#include <cmath>
#include <map>

#include "actors/types/value_walk.h"
#include "proto/mix_hash.h"

namespace troupe {
namespace {

class checksum_walk : public codec::value_walk<checksum_walk, uint64_t> {
 public:
  using value_walk::value_walk;

  // A signed number counts as the unsigned one that it may have been widened from.
  static uint64_t on_number(const type& own, const type* agreed, uint64_t n) {
    if (own.what == kind::real) return hash_of_real(own, agreed, n);
    return own.what == kind::signed_number ? n >> 1 ^ -(n & 1) : n;
  }
  static uint64_t on_text(const type& /*own*/, const type* agreed, std::string_view text) {
    const bool is_protobuf = agreed != nullptr && agreed->is_protobuf();
    return is_protobuf ? codec::hash_of_known_fields(agreed->message, text) : codec::hash_of(text);
  }
  uint64_t on_variant(const type& own, const type* agreed, uint64_t n) {
    return mix_hash(n, has_part(&own, n) ? take_agreed_part(own, agreed, n) : 0);
  }
  uint64_t on_fields(const type& own, const type* agreed) {
    uint64_t hash = 0;
    for (size_t i = 0; i < own.parts.size(); ++i)
      if (const auto field = take_part(own, agreed, i); has_part(agreed, i))
        hash = mix_hash(hash, field);
    return hash;
  }
  uint64_t on_elements(const type& own, const type* agreed, uint64_t count) {
    const bool has_order = own.detail.empty();
    auto hash = count;
    for (count = bounded(count); count > 0; --count) {
      const auto element = take_agreed_part(own, agreed, 0);
      hash = has_order ? mix_hash(hash, element) : hash + mix_hash(0, element);
    }
    return hash;
  }

 private:
  uint64_t take_agreed_part(const type& own, const type* agreed, size_t i) {
    const auto hash = take_part(own, agreed, i);
    return has_part(agreed, i) ? hash : 0;
  }
  // The bits of a NaN differ between processors.
  static uint64_t hash_of_real(const type& own, const type* agreed, uint64_t bits) {
    auto value = own.size == 32 ? std::bit_cast<float>(static_cast<uint32_t>(bits))
                                : std::bit_cast<double>(bits);
    if (agreed != nullptr && agreed->size == 32) value = static_cast<float>(value);
    return std::isnan(value) ? 1 : std::bit_cast<uint64_t>(value);
  }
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
    return checksum_walk(own, &agreed, bytes).take_root();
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
