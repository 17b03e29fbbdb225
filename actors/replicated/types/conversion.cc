#include "actors/replicated/types/conversion.h"

#include <algorithm>
#include <bit>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/replicated/types/codec.h"

namespace troupe::codec {
namespace {

using kind = schema::kind;

// Goes through two schemas side by side. Its functions return false after a failure.
class walk {
 public:
  walk(const schema& written, const schema& wanted) : written_(written), wanted_(wanted) {}

  const std::string& why() const { return why_; }

 protected:
  const schema::type& written(uint32_t index) const { return written_.types[index]; }
  const schema::type& wanted(uint32_t index) const { return wanted_.types[index]; }
  bool fail(std::string why) {
    why_ = std::move(why);
    return false;
  }
  // Puts the field or alternative that failed before the text of the failure. A deep path is cut,
  // since its inner end is enough to find the place.
  bool fail_in(const schema::type& of, size_t part) {
    constexpr size_t long_enough = 300;
    const bool is_named = (of.what == kind::structure && of.detail.empty()) ||
                          (of.what == kind::variant && of.parts.size() > 2);
    if (is_named && why_.size() < long_enough) why_ = absl::StrCat(label_of(of, part), ": ", why_);
    return false;
  }

 private:
  const schema &written_, &wanted_;
  std::string why_;
};

// Decides from the types alone whether the wanted one can mean what the written one meant.
class comparison : public walk {
 public:
  using walk::walk;

  bool keeps_bytes() const { return keeps_bytes_; }

  bool compare(uint32_t from_index, uint32_t to_index, int depth) {
    constexpr size_t max_pairs = 100'000;
    if (depth > max_message_depth || seen_.size() > max_pairs) return fail("the type is too large");
    // Each pair of types is compared once. The outermost pair is not recorded: only there does the
    // reader fill in appended fields, so a nested use of the same struct needs its own check.
    if (depth > 0 && !seen_.emplace(from_index, to_index).second) return true;
    const auto &from = written(from_index), &to = wanted(to_index);
    if (!fits(from, to))
      return fail(absl::StrCat("written as ", text_of(from), ", read as ", text_of(to)));
    keeps_bytes_ &= from.what == to.what && (from.what != kind::real || from.size == to.size);
    const auto shared = std::min(from.parts.size(), to.parts.size());
    for (size_t i = 0; i < shared; ++i)
      if (!compare(from.parts[i].type, to.parts[i].type, depth + 1)) return fail_in(to, i);
    if (from.parts.size() > shared) keeps_bytes_ = false;
    if (to.parts.size() > shared && to.what == kind::structure && depth > 0) keeps_bytes_ = false;
    return compare_names(from, to) && compare_ranks(from, to) && compare_direction(from, to);
  }

 private:
  static bool fits(const schema::type& from, const schema::type& to) {
    if (from.what == kind::unsigned_number && to.what == kind::signed_number)
      return from.size < to.size;
    if (from.what != to.what || from.detail != to.detail) return false;
    return from.what == kind::array ? from.size == to.size : from.size <= to.size;
  }

  // A field may be renamed, but a name that both versions have must keep its position.
  bool compare_names(const schema::type& from, const schema::type& to) {
    for (size_t i = 0; i < to.parts.size(); ++i) {
      const auto& name = to.parts[i].name;
      if (name.empty() || (i < from.parts.size() && from.parts[i].name == name)) continue;
      const auto before = std::ranges::find(from.parts, name, &schema::part::name);
      if (before != from.parts.end())
        return fail(absl::StrCat(label_of(to, i), ": written at position ",
                                 before - from.parts.begin() + 1));
    }
    return true;
  }

  // Detects swapped fields that have no names. Only their order in memory tells two such fields of
  // one kind apart.
  bool compare_ranks(const schema::type& from, const schema::type& to) {
    const auto shared = std::min(from.parts.size(), to.parts.size());
    const auto is_before = [](const schema::part& a, const schema::part& b) {
      return a.rank != 0 && a.rank < b.rank;
    };
    for (size_t i = 0; i < shared; ++i)
      for (size_t j = 0; j < shared && to.parts[i].name.empty(); ++j)
        if (is_before(from.parts[i], from.parts[j]) && is_before(to.parts[j], to.parts[i]) &&
            wanted(to.parts[i].type).what == wanted(to.parts[j].type).what)
          return fail(absl::StrCat(label_of(to, i), " has changed places with ", label_of(to, j),
                                   ". If only the members moved, name them with TROUPE_FIELDS"));
    return true;
  }

  // An older version of a type may have fewer fields, and a newer one wider fields. If the wanted
  // type has both, a field was removed and the next ones have moved up, so it is refused.
  bool compare_direction(const schema::type& from, const schema::type& to) {
    for (size_t i = 0; from.parts.size() > to.parts.size() && i < to.parts.size(); ++i) {
      const auto &before = written(from.parts[i].type), &now = wanted(to.parts[i].type);
      if (before.what != now.what || before.size != now.size)
        return fail(absl::StrCat(label_of(to, i), ": written as ", text_of(before), ", read as ",
                                 text_of(now), ", and a field is missing"));
    }
    return true;
  }

  std::set<std::pair<uint32_t, uint32_t>> seen_;
  bool keeps_bytes_ = true;
};

// Converts one value. The types have passed the comparison.
class converter : public walk {
 public:
  converter(const schema& from, const schema& to, std::string_view bytes)
      : walk(from, to), rest_(bytes) {}

  bool convert_all() { return convert(0, 0, 0) && (rest_.empty() || does_not_fit()); }
  std::string take_result() { return std::move(out_); }

 private:
  // The bytes can differ from their schema, for example when `inspect` shows other fields for this
  // value than for the new value from which the schema was made.
  bool does_not_fit() { return fail("the bytes do not fit the description of their type"); }

  bool convert(uint32_t from_index, uint32_t to_index, int depth) {
    if (depth > max_state_depth) return fail("the value is nested too deeply");
    const auto &from = written(from_index), &to = wanted(to_index);
    if (from.what == kind::structure) return convert_fields(from, to, depth);
    if (from.what == kind::array) return convert_elements(from, to, from.size, depth);
    const auto n = take_number(rest_);
    if (!n) return does_not_fit();
    if (from.what < kind::text) return convert_number(from, to, *n);
    append_number(out_, *n);
    if (from.what == kind::variant) return convert_alternative(from, to, *n, depth);
    if (*n > rest_.size()) return does_not_fit();
    if (from.what == kind::container) return convert_elements(from, to, *n, depth);
    out_.append(rest_.substr(0, *n));
    rest_.remove_prefix(*n);
    return true;
  }

  bool convert_number(const schema::type& from, const schema::type& to, uint64_t n) {
    if (n > UINT64_MAX >> (64 - from.size)) return does_not_fit();
    if (from.what == kind::real && from.size < to.size)
      n = std::bit_cast<uint64_t>(double{std::bit_cast<float>(static_cast<uint32_t>(n))});
    append_number(out_, from.what == to.what ? n : 2 * n);
    return true;
  }

  bool convert_elements(const schema::type& from, const schema::type& to, uint64_t count,
                        int depth) {
    for (; count > 0; --count)
      if (!convert(from.parts[0].type, to.parts[0].type, depth + 1)) return false;
    return true;
  }

  bool convert_alternative(const schema::type& from, const schema::type& to, uint64_t index,
                           int depth) {
    if (index >= from.parts.size()) return does_not_fit();
    if (index >= to.parts.size())
      return fail(absl::StrCat(label_of(from, index), " is used, and the reader does not have it"));
    return convert(from.parts[index].type, to.parts[index].type, depth + 1) || fail_in(to, index);
  }

  bool convert_fields(const schema::type& from, const schema::type& to, int depth) {
    const auto shared = std::min(from.parts.size(), to.parts.size());
    for (size_t i = 0; i < shared; ++i)
      if (!convert(from.parts[i].type, to.parts[i].type, depth + 1)) return fail_in(to, i);
    for (size_t i = shared; i < from.parts.size(); ++i) {
      if (!rest_.starts_with(from.parts[i].initial))
        return fail(absl::StrCat(label_of(from, i), " is used, and the reader does not have it"));
      rest_.remove_prefix(from.parts[i].initial.size());
    }
    for (size_t i = shared; depth > 0 && i < to.parts.size(); ++i) out_ += to.parts[i].initial;
    return true;
  }

  std::string_view rest_;
  std::string out_;
};

}  // namespace

absl::StatusOr<conversion> conversion::between(std::string_view written, std::string_view wanted,
                                               std::string name) {
  conversion c;
  c.name_ = std::move(name);
  if (written == wanted) return c;
  auto from = schema::parse(written), to = schema::parse(wanted);
  if (!from || !to) return absl::FailedPreconditionError(c.name_ + ": its description is invalid");
  comparison both(*from, *to);
  if (!both.compare(0, 0, 0)) return absl::FailedPreconditionError(c.name_ + ": " + both.why());
  c.keeps_bytes_ = both.keeps_bytes();
  c.written_ = *std::move(from);
  c.wanted_ = *std::move(to);
  return c;
}

absl::StatusOr<std::string> conversion::operator()(std::string_view bytes) const {
  if (keeps_bytes_) return std::string(bytes);
  converter one(written_, wanted_, bytes);
  if (!one.convert_all()) return absl::FailedPreconditionError(name_ + ": " + one.why());
  return one.take_result();
}

}  // namespace troupe::codec
