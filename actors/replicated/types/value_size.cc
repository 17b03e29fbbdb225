#include "actors/replicated/types/value_size.h"

#include <algorithm>
#include <utility>

namespace troupe {
namespace {

class size_walk {
 public:
  using type = codec::schema::type;

  // `agreed` may be null.
  size_walk(const codec::schema& of, const codec::schema* agreed, std::string_view bytes)
      : schema_(of), agreed_(agreed), rest_(bytes) {}

  // Bytes are left if `inspect` has shown other fields than it does for a new value.
  size_t take_all() {
    const auto size = take(schema_.root(), agreed_ != nullptr ? &agreed_->root() : nullptr);
    return size + rest_.size();
  }

 private:
  using kind = codec::schema::kind;

  // Takes one value from the bytes. `agreed` is null if the agreed type lacks this part.
  size_t take(const type& own, const type* agreed) {
    if (own.what == kind::structure) return take_fields(own, agreed);
    if (own.what == kind::array) return take_elements(own, agreed, own.size);
    const auto n = codec::take_number(rest_).value_or(0);
    if (own.what == kind::container) return 1 + take_elements(own, agreed, n);
    if (own.what == kind::variant && n < own.parts.size()) return 1 + take_part(own, agreed, n);
    const auto text = own.what == kind::text ? std::min<uint64_t>(n, rest_.size()) : 0;
    rest_.remove_prefix(text);
    return 1 + text;
  }
  static bool has_part(const type* t, size_t i) { return t != nullptr && i < t->parts.size(); }
  size_t take_part(const type& own, const type* agreed, size_t i) {
    return take(schema_.types[own.parts[i].type],
                has_part(agreed, i) ? &agreed_->types[agreed->parts[i].type] : nullptr);
  }
  size_t take_fields(const type& own, const type* agreed) {
    size_t size = 0;
    for (size_t i = 0; i < own.parts.size(); ++i) {
      const auto& initial = own.parts[i].initial;
      // A value that an earlier program has stored may lack the last fields.
      if (rest_.empty() && &own == &schema_.root()) rest_ = initial;
      const auto before = rest_;
      const auto of_field = take_part(own, agreed, i);
      if (has_part(agreed, i) || before.substr(0, before.size() - rest_.size()) != initial)
        size += of_field;
    }
    return size;
  }
  size_t take_elements(const type& own, const type* agreed, uint64_t count) {
    size_t size = 0;
    for (count = std::min<uint64_t>(count, rest_.size()); count > 0; --count)
      size += std::max<size_t>(take_part(own, agreed, 0), 1);
    return size;
  }

  const codec::schema& schema_;
  const codec::schema* agreed_;
  std::string_view rest_;
};

}  // namespace

size_t size_of_value(std::string_view bytes, const parsed_schema& schema,
                     const parsed_schema& agreed) {
  return schema ? size_walk(*schema, agreed ? &*agreed : nullptr, bytes).take_all() : bytes.size();
}

struct entry_cost::schemas {
  std::map<type_hash, std::pair<parsed_schema, parsed_schema>> own_and_agreed;
};

entry_cost::entry_cost(const program_types& own, const program_types& agreed) {
  schemas all;
  for (const auto& [id, type] : own.messages) {
    const auto* logged = agreed.find(id);
    all.own_and_agreed[id] = {codec::schema::parse(type.schema),
                              codec::schema::parse(logged != nullptr ? logged->schema : "")};
  }
  schemas_ = std::make_shared<const schemas>(std::move(all));
}

size_t entry_cost::size_of(const std::string& entry) const {
  const auto message = schemas_ ? parse_entry(entry) : std::nullopt;
  if (!message || !schemas_->own_and_agreed.contains(message->id)) return entry.size();
  const auto& [own, agreed] = schemas_->own_and_agreed.at(message->id);
  return size_of_value(message->body, own, agreed);
}

}  // namespace troupe
