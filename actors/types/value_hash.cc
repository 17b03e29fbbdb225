#include "actors/types/value_hash.h"

#include <string>

#include "actors/types/value_walk.h"

namespace troupe::codec {
namespace {

// Each function moves one value from the bytes to `out_`, in a form that equal values share.
class normal_form : public value_walk<normal_form, void> {
 public:
  using value_walk::value_walk;

  uint64_t hash() && {
    take_root();
    return hash_of(out_ += rest_);
  }

  void on_number(const type& /*t*/, const type* /*agreed*/, uint64_t n) { append_number(out_, n); }
  void on_variant(const type& t, const type* agreed, uint64_t n) {
    append_number(out_, n);
    if (has_part(&t, n)) take_part(t, agreed, n);
  }
  void on_text(const type& t, const type* /*agreed*/, std::string_view text) {
    const bool is_protobuf = t.is_protobuf() && !own_.has_opaque_protobuf();
    append_number(out_, text.size());
    append_number(out_, is_protobuf ? hash_of_known_fields(t.message, text) : hash_of(text));
  }
  void on_fields(const type& t, const type* agreed) {
    for (size_t i = 0; i < t.parts.size(); ++i) {
      const auto before = rest_;
      const auto start = out_.size();
      append_number(out_, i + 1);
      take_part(t, agreed, i);
      if (taken_since(before) == t.parts[i].initial) out_.resize(start);
    }
    append_number(out_, 0);
  }
  void on_elements(const type& t, const type* agreed, uint64_t count) {
    if (t.what == kind::container) append_number(out_, count);
    const auto start = out_.size();
    uint64_t sum = 0;
    for (count = bounded(count); count > 0; --count) {
      take_part(t, agreed, 0);
      if (t.detail != "set" && t.detail != "map") continue;
      sum += hash_of(std::string_view(out_).substr(start));
      out_.resize(start);
    }
    append_number(out_, sum);
  }

 private:
  std::string out_;
};

}  // namespace

uint64_t hash_of_value(const schema& type, std::string_view bytes) {
  return normal_form(type, nullptr, bytes).hash();
}

}  // namespace troupe::codec
