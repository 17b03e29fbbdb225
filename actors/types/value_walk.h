// Takes an encoded value apart by its schema, beside the agreed version of that schema.
#pragma once

#include <algorithm>
#include <string_view>

#include "actors/types/codec.h"

namespace troupe::codec {

// `Walk` derives from it, and has the five `on_` functions that take() calls. In all functions
// `agreed` is null if the agreed type lacks that part.
template <class Walk, class Result>
class value_walk {
 public:
  using type = schema::type;
  using kind = schema::kind;

  // NOLINTNEXTLINE(bugprone-crtp-constructor-accessibility): each walk inherits this constructor
  value_walk(const schema& own, const schema* agreed, std::string_view bytes)
      : own_(own), rest_(bytes), agreed_(agreed) {}

  Result take_root() { return take(own_.root(), agreed_ != nullptr ? &agreed_->root() : nullptr); }

 protected:
  static bool has_part(const type* t, size_t i) { return t != nullptr && i < t->parts.size(); }
  Result take_part(const type& own, const type* agreed, size_t i) {
    return take(own_.types[own.parts[i].type],
                has_part(agreed, i) ? &agreed_->types[agreed->parts[i].type] : nullptr);
  }
  // Keeps a malformed count from causing a long loop.
  uint64_t bounded(uint64_t count) const { return std::min<uint64_t>(count, rest_.size()); }
  std::string_view taken_since(std::string_view earlier_rest) const {
    return earlier_rest.substr(0, earlier_rest.size() - rest_.size());
  }

  const schema& own_;
  std::string_view rest_;

 private:
  Result take(const type& own, const type* agreed) {
    auto& walk = static_cast<Walk&>(*this);
    if (own.what == kind::structure) return walk.on_fields(own, agreed);
    if (own.what == kind::array) return walk.on_elements(own, agreed, own.size);
    const auto n = take_number(rest_).value_or(0);
    if (own.what == kind::container) return walk.on_elements(own, agreed, n);
    if (own.what == kind::variant) return walk.on_variant(own, agreed, n);
    if (own.what != kind::text) return walk.on_number(own, agreed, n);
    const auto text = rest_.substr(0, n);
    rest_.remove_prefix(text.size());
    return walk.on_text(own, agreed, text);
  }

  const schema* agreed_;
};

}  // namespace troupe::codec
