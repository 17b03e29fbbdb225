// The size of a state or call. During an upgrade the replicas have different versions of its
// type, and all must accept the same writes. So the size is the same for all versions: a field that
// has its initial value counts nothing, and a number counts one byte.
#include <algorithm>
#include <optional>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/errors.h"
#include "actors/replicated/entities/entity_write.h"

namespace troupe::entity_detail {
namespace {

class size_walk {
 public:
  size_walk(const codec::schema& of, std::string_view bytes) : schema_(of), rest_(bytes) {}

  // Takes one value from the bytes. Its size is at most the number of those.
  size_t take(uint32_t type_index) {
    const auto& type = schema_.types[type_index];
    if (type.what == kind::structure) return take_fields(type);
    if (type.what == kind::array) return take_elements(type, type.size);
    const auto n = codec::take_number(rest_).value_or(0);
    if (type.what == kind::container) return 1 + take_elements(type, n);
    if (type.what == kind::variant && n < type.parts.size()) return 1 + take(type.parts[n].type);
    const auto text = type.what == kind::text ? std::min<uint64_t>(n, rest_.size()) : 0;
    rest_.remove_prefix(text);
    return 1 + text;
  }
  // Not 0 if `inspect` has shown other fields than it does for a new value.
  size_t bytes_left() const { return rest_.size(); }

 private:
  using kind = codec::schema::kind;

  size_t take_fields(const codec::schema::type& type) {
    size_t size = 0;
    for (const auto& field : type.parts) {
      const auto before = rest_;
      const auto own = take(field.type);
      if (before.substr(0, before.size() - rest_.size()) != field.initial) size += own;
    }
    return size;
  }
  size_t take_elements(const codec::schema::type& type, uint64_t count) {
    size_t size = 0;
    for (count = std::min<uint64_t>(count, rest_.size()); count > 0; --count)
      size += std::max<size_t>(take(type.parts[0].type), 1);
    return size;
  }

  const codec::schema& schema_;
  std::string_view rest_;
};

}  // namespace

size_t size_of_value(std::string_view bytes, const parsed_schema& schema) {
  if (!schema) return bytes.size();
  size_walk walk(*schema, bytes);
  const auto size = walk.take(0);
  return size + walk.bytes_left();
}

caf::error check_state_size(std::string_view bytes, const parsed_schema& schema) {
  if (bytes.size() <= entity_limits::state_bytes) return {};
  const auto size = size_of_value(bytes, schema);
  if (size <= entity_limits::state_bytes) return {};
  return make_error(raft_errc::too_large,
                    absl::StrCat("the state of an entity has at most ", entity_limits::state_bytes,
                                 " bytes, not ", size));
}

}  // namespace troupe::entity_detail
