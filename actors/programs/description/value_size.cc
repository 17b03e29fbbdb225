#include "actors/programs/description/value_size.h"

#include <algorithm>
#include <utility>

#include "actors/types/value_walk.h"

namespace troupe {
namespace {

class size_walk : public codec::value_walk<size_walk, size_t> {
 public:
  using value_walk::value_walk;

  // Bytes are left if `inspect` has shown other fields than it does for a new value.
  size_t take_all() {
    const auto size = take_root();
    return size + rest_.size();
  }

  static size_t on_number(const type& /*own*/, const type* /*agreed*/, uint64_t /*n*/) { return 1; }
  static size_t on_text(const type& /*own*/, const type* /*agreed*/, std::string_view text) {
    return 1 + text.size();
  }
  size_t on_variant(const type& own, const type* agreed, uint64_t n) {
    return 1 + (has_part(&own, n) ? take_part(own, agreed, n) : 0);
  }
  size_t on_fields(const type& own, const type* agreed) {
    size_t size = 0;
    for (size_t i = 0; i < own.parts.size(); ++i) {
      const auto& initial = own.parts[i].initial;
      // A value that an earlier program has stored may lack the last fields.
      if (rest_.empty() && &own == &own_.root()) rest_ = initial;
      const auto before = rest_;
      const auto of_field = take_part(own, agreed, i);
      if (has_part(agreed, i) || taken_since(before) != initial) size += of_field;
    }
    return size;
  }
  size_t on_elements(const type& own, const type* agreed, uint64_t count) {
    size_t size = own.what == kind::container ? 1 : 0;
    for (count = bounded(count); count > 0; --count)
      size += std::max<size_t>(take_part(own, agreed, 0), 1);
    return size;
  }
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
