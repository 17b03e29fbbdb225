#include "actors/replicated/types/value_hash.h"

#include <algorithm>
#include <string>

#include "actors/replicated/types/codec.h"

namespace troupe::codec {
namespace {

// Each function moves one value from the bytes to `out_`, in a form that equal values share.
class normal_form {
 public:
  normal_form(const schema& of, std::string_view bytes) : schema_(of), rest_(bytes) {}

  uint64_t hash() && {
    take(schema_.root());
    return hash_of(out_ += rest_);
  }

 private:
  using kind = schema::kind;

  void take(const schema::type& t) {
    if (t.what == kind::structure) return take_fields(t);
    if (t.what == kind::array) return take_elements(t, t.size);
    const auto n = take_number(rest_).value_or(0);
    append_number(out_, n);
    if (t.what == kind::container) return take_elements(t, n);
    if (t.what == kind::variant && n < t.parts.size()) return take(schema_.types[t.parts[n].type]);
    if (t.what != kind::text) return;
    const auto text = rest_.substr(0, n);
    rest_.remove_prefix(text.size());
    const bool is_protobuf = !t.detail.empty() && !schema_.has_opaque_protobuf();
    append_number(out_, is_protobuf ? hash_of_known_fields(t.message, text) : hash_of(text));
  }

  void take_fields(const schema::type& t) {
    for (size_t i = 0; i < t.parts.size(); ++i) {
      const auto before = rest_;
      const auto start = out_.size();
      append_number(out_, i + 1);
      take(schema_.types[t.parts[i].type]);
      if (before.substr(0, before.size() - rest_.size()) == t.parts[i].initial) out_.resize(start);
    }
    append_number(out_, 0);
  }

  void take_elements(const schema::type& t, uint64_t count) {
    const auto start = out_.size();
    uint64_t sum = 0;
    for (count = std::min<uint64_t>(count, rest_.size()); count > 0; --count) {
      take(schema_.types[t.parts[0].type]);
      if (t.detail != "set" && t.detail != "map") continue;
      sum += hash_of(std::string_view(out_).substr(start));
      out_.resize(start);
    }
    append_number(out_, sum);
  }

  const schema& schema_;
  std::string_view rest_;
  std::string out_;
};

}  // namespace

uint64_t hash_of_value(const schema& type, std::string_view bytes) {
  return normal_form(type, bytes).hash();
}

}  // namespace troupe::codec
