#include "actors/types/conversion.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/types/codec.h"
#include "actors/types/value_hash.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe::codec {
namespace {

using kind = schema::kind;
using purpose = conversion::purpose;

// Goes through two schemas side by side. Its functions return false after a failure.
class walk {
 public:
  walk(const schema& written, const schema& wanted, purpose use)
      : written_(written), wanted_(wanted), use_(use) {}

  const std::string& why() const { return why_; }

 protected:
  const schema::type& written(uint32_t index) const { return written_.types[index]; }
  const schema::type& wanted(uint32_t index) const { return wanted_.types[index]; }
  const schema& all_written() const { return written_; }
  purpose use() const { return use_; }
  // Whether the fields that `to` has beyond the written ones are added to the bytes.
  bool fills_fields(const schema::type& to, int depth) const {
    return to.what == kind::structure && (depth > 0 || use_ == purpose::logged);
  }
  bool checks_protobuf(const schema::type& from, const schema::type& to) const {
    if (to.message.empty()) return false;
    return use_ == purpose::logged || (!from.message.empty() && from.message != to.message);
  }
  bool fail_unless_empty(std::string why) { return why.empty() || fail(std::move(why)); }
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
  const purpose use_;
  std::string why_;
};

// What the wanted type must be able to read.
enum class demand {
  some_values,  // it may be an older version
  all_numbers,
  all_values,  // so it has every field, alternative and enumerator too
};

// Decides from the types alone whether the wanted one can mean what the written one meant.
class comparison : public walk {
 public:
  comparison(const schema& from, const schema& to, purpose use, demand least = demand::some_values)
      : walk(from, to, use), demand_(least) {}

  bool keeps_bytes() const { return keeps_bytes_; }
  // The pairs of a written and a wanted type that were compared, but for the outermost one.
  const std::set<std::pair<uint32_t, uint32_t>>& pairs() const { return seen_; }
  // The wanted structs with appended fields, each with the position of the first one.
  const std::vector<std::pair<uint32_t, size_t>>& appended() const { return appended_; }

  bool compare(uint32_t from_index, uint32_t to_index, int depth) {
    constexpr size_t max_pairs = 100'000;
    if (depth > max_message_depth || seen_.size() > max_pairs) return fail("the type is too large");
    // Each pair of types is compared once. The outermost pair is not recorded: only there does the
    // reader fill in appended fields, so a nested use of the same struct needs its own check.
    if (depth > 0 && !seen_.emplace(from_index, to_index).second) return true;
    const auto &from = written(from_index), &to = wanted(to_index);
    const bool is_narrower = is_wider(to, from);
    if (!fits(from, to) && !(is_narrower && demand_ == demand::some_values))
      return fail(difference_of(from, to));
    keeps_bytes_ &= from.what == to.what && !is_narrower;
    keeps_bytes_ &= from.what != kind::real || from.size == to.size;
    const auto shared = std::min(from.parts.size(), to.parts.size());
    for (size_t i = 0; i < shared; ++i)
      if (!compare_part(from.parts[i], to.parts[i], depth)) return fail_in(to, i);
    if (from.parts.size() > shared) keeps_bytes_ = false;
    if (to.parts.size() > shared && fills_fields(to, depth)) keeps_bytes_ = false;
    if (to.parts.size() > shared && to.what == kind::structure)
      appended_.emplace_back(to_index, shared);
    if (!compare_names(from, to) || !compare_ranks(from, to) || !compare_direction(from, to))
      return false;
    if (needs_all() && from.parts.size() > shared)
      return fail(label_of(from, shared) + " is missing");
    return compare_enumerators(from, to) && compare_protobuf(from, to);
  }

 private:
  bool needs_all() const { return demand_ == demand::all_values; }
  static std::string difference_of(const schema::type& from, const schema::type& to) {
    return absl::StrCat("written as ", text_of(from), ", read as ", text_of(to));
  }
  static bool is_wider(const schema::type& from, const schema::type& to) {
    return from.what < kind::text && from.size < to.size && fits(from, to);
  }
  static bool fits(const schema::type& from, const schema::type& to) {
    if (from.detail != to.detail) return false;
    if (from.what == kind::unsigned_number && to.what == kind::signed_number)
      return from.size < to.size;
    if (from.what != to.what) return false;
    return from.what == kind::array ? from.size == to.size : from.size <= to.size;
  }

  bool compare_part(const schema::part& from, const schema::part& to, int depth) {
    const auto outer = demand_;
    if (to.declared.is_dropped) demand_ = demand::some_values;
    const bool is_fine = compare(from.type, to.type, depth + 1);
    demand_ = outer;
    return is_fine;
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

  // An older version of a type may have fewer fields, and a newer one wider fields. If one type has
  // both, a field was removed or inserted and the next ones have moved, so it is refused.
  bool compare_direction(const schema::type& from, const schema::type& to) {
    for (size_t i = 0; i < std::min(from.parts.size(), to.parts.size()); ++i) {
      const auto &before = written(from.parts[i].type), &now = wanted(to.parts[i].type);
      if (from.parts.size() > to.parts.size() && is_wider(before, now))
        return fail(absl::StrCat(label_of(to, i), ": ", difference_of(before, now),
                                 ", and a field is missing"));
      if (from.parts.size() < to.parts.size() && is_wider(now, before))
        return fail(absl::StrCat(label_of(to, i), ": ", difference_of(before, now)));
    }
    return true;
  }

  bool compare_enumerators(const schema::type& from, const schema::type& to) {
    auto missing = why_missing(from.names, to.names);
    keeps_bytes_ &= missing.empty();
    return fail_unless_empty(why_renumbered(from.names, to.names)) &&
           (!needs_all() || fail_unless_empty(std::move(missing)));
  }

  bool compare_protobuf(const schema::type& from, const schema::type& to) {
    keeps_bytes_ &= !checks_protobuf(from, to);
    return to.message.empty() ||
           fail_unless_empty(why_different(from.message, to.message, needs_all()));
  }

  demand demand_;
  std::vector<std::pair<uint32_t, size_t>> appended_;
  std::set<std::pair<uint32_t, uint32_t>> seen_;
  bool keeps_bytes_ = true;
};

// The encoding of the same number in another type; nullopt if that type does not have it.
std::optional<uint64_t> number_as(const schema::type& to, const schema::type& from, uint64_t n) {
  if (from.what == kind::real && from.size < to.size)
    return std::bit_cast<uint64_t>(double{std::bit_cast<float>(static_cast<uint32_t>(n))});
  if (from.what == kind::real && from.size > to.size) {
    const auto wide = std::bit_cast<double>(n);
    const auto narrow = static_cast<float>(wide);
    if (narrow != wide && !std::isnan(wide)) return std::nullopt;
    return std::bit_cast<uint32_t>(narrow);
  }
  // A signed number encodes n >= 0 as 2n, and a negative one as an odd number.
  if (from.what == kind::unsigned_number && to.what == kind::signed_number) return 2 * n;
  if (from.what != to.what && n % 2 != 0) return std::nullopt;
  if (from.what != to.what) n /= 2;
  return n <= UINT64_MAX >> (64 - to.size) ? std::optional(n) : std::nullopt;
}

// Converts one value. The types have passed the comparison.
class converter : public walk {
 public:
  converter(const schema& from, const schema& to, purpose use, std::string_view bytes)
      : walk(from, to, use), rest_(bytes) {}

  bool convert_all() { return convert(0, 0, 0) && (rest_.empty() || does_not_fit()); }
  std::string take_result() { return std::move(out_); }

 private:
  // The bytes can differ from their schema, for example when `inspect` shows other fields for this
  // value than for the new value from which the schema was made.
  bool does_not_fit() { return fail("the bytes do not fit the description of their type"); }

  bool convert(uint32_t from_index, uint32_t to_index, int depth) {
    if (depth > max_state_depth) return fail("the value is nested too deeply");
    const auto &from = written(from_index), &to = wanted(to_index);
    TROUPE_CHECK(from.what == to.what || std::max(from.what, to.what) < kind::text,
                 "the comparison lets only a number change its kind");
    if (from.what == kind::structure) return convert_fields(from, to, depth);
    if (from.what == kind::array) return convert_elements(from, to, from.size, depth);
    const auto n = take_number(rest_);
    if (!n) return does_not_fit();
    if (from.what < kind::text) return convert_number(from, to, *n);
    append_number(out_, *n);
    if (from.what == kind::variant) return convert_alternative(from, to, *n, depth);
    if (*n > rest_.size()) return does_not_fit();
    if (from.what == kind::container) return convert_elements(from, to, *n, depth);
    const auto text = rest_.substr(0, *n);
    out_.append(text);
    rest_.remove_prefix(*n);
    const auto needs = use() == purpose::logged   ? protobuf_needs::all
                       : use() == purpose::stored ? protobuf_needs::those_of_the_writer
                                                  : protobuf_needs::none;
    return !checks_protobuf(from, to) ||
           fail_unless_empty(why_unreadable(text, from.message, to.message, needs));
  }

  bool convert_number(const schema::type& from, const schema::type& to, uint64_t n) {
    if (n > UINT64_MAX >> (64 - from.size)) return does_not_fit();
    const auto converted = number_as(to, from, n);
    if (!converted) return fail("its value does not fit the reader's " + text_of(to));
    append_number(out_, *converted);
    // An odd encoding is a negative number. Those have no enumerator names to check.
    const bool is_signed = from.what == kind::signed_number;
    if (is_signed && n % 2 != 0) return true;
    return fail_unless_empty(
        why_unknown(static_cast<int64_t>(is_signed ? n / 2 : n), from.names, to.names));
  }

  bool convert_elements(const schema::type& from, const schema::type& to, uint64_t count,
                        int depth) {
    TROUPE_CHECK(from.parts.size() == 1 && to.parts.size() == 1, "elements have one type");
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
    for (size_t i = 0; i < from.parts.size(); ++i) {
      const auto& field = from.parts[i];
      // A value that an earlier program has stored may lack the last fields. They get their initial
      // values, as they do in codec::reader.
      if (depth == 0 && rest_.empty()) rest_ = field.initial;
      if (i < shared) {
        if (!convert(field.type, to.parts[i].type, depth + 1)) return fail_in(to, i);
      } else if (rest_.starts_with(field.initial)) {
        rest_.remove_prefix(field.initial.size());
      } else if (use() == purpose::client_reply) {
        if (!skip(field.type, depth + 1)) return does_not_fit();
      } else {
        return fail(absl::StrCat(label_of(from, i), " is used, and the reader does not have it"));
      }
    }
    for (size_t i = shared; fills_fields(to, depth) && i < to.parts.size(); ++i)
      out_ += to.parts[i].initial;
    return true;
  }

  bool skip(uint32_t index, int depth) {
    converter unchanged(all_written(), all_written(), use(), rest_);
    const bool fits = unchanged.convert(index, index, depth);
    rest_ = unchanged.rest_;
    return fits;
  }

  std::string_view rest_;
  std::string out_;
};

absl::Status type_error(const std::string& name, const std::string& why) {
  return absl::FailedPreconditionError(name + ": " + why);
}

absl::StatusOr<schema> parse_schema(std::string_view bytes, const std::string& name) {
  if (auto parsed = schema::parse(bytes)) return *std::move(parsed);
  return type_error(name, "its description is invalid");
}

absl::Status check_demand(demand least, std::string_view written, std::string_view wanted,
                          const std::string& name) {
  if (written == wanted) return absl::OkStatus();
  TROUPE_TRY_LET(const auto from, parse_schema(written, name));
  TROUPE_TRY_LET(const auto to, parse_schema(wanted, name));
  comparison both(from, to, purpose::stored, least);
  return both.compare(0, 0, 0) ? absl::OkStatus() : type_error(name, both.why());
}

}  // namespace

absl::StatusOr<conversion> conversion::between(std::string_view written, std::string_view wanted,
                                               std::string name, purpose use) {
  conversion c;
  c.name_ = std::move(name);
  c.use_ = use;
  if (written == wanted && use != purpose::logged) return c;
  TROUPE_TRY_LET(c.written_, parse_schema(written, c.name_));
  TROUPE_TRY_LET(c.wanted_, parse_schema(wanted, c.name_));
  comparison both(c.written_, c.wanted_, use);
  if (!both.compare(0, 0, 0)) return type_error(c.name_, both.why());
  c.keeps_bytes_ = both.keeps_bytes();
  return c;
}

absl::Status conversion::check_not_narrower(std::string_view written, std::string_view wanted,
                                            const std::string& name) {
  return check_demand(demand::all_numbers, written, wanted, name);
}

absl::Status conversion::check_covers(std::string_view written, std::string_view wanted,
                                      const std::string& name) {
  return check_demand(demand::all_values, written, wanted, name);
}

// A widened number or a grown struct has other bytes for the same value, so one is converted. Types
// that cannot be converted are refused for that reason, and count as equal here.
bool conversion::has_same_initial_value(const schema& one, const schema::part& of_one,
                                        const schema& other, const schema::part& of_other) {
  const auto from = one.of_type(of_one.type), to = other.of_type(of_other.type);
  if (!comparison(from, to, purpose::logged).compare(0, 0, 0)) return true;
  converter value(from, to, purpose::logged, of_one.initial);
  const auto converted = value.convert_all() ? value.take_result() : of_one.initial;
  // A hash table has its elements in any order.
  return converted == of_other.initial ||
         (!converted.empty() && !of_other.initial.empty() &&
          hash_of_value(to, converted) == hash_of_value(to, of_other.initial));
}

std::string conversion::other_initial_value(std::string_view written, std::string_view one,
                                            std::string_view other) {
  if (one == other) return "";
  const auto first = schema::parse(one), second = schema::parse(other);
  if (!first || !second) return "";
  const auto from = schema::parse(written).value_or(schema{{{}}});
  comparison growth(from, *first, purpose::stored), both(*first, *second, purpose::stored);
  if (!growth.compare(0, 0, 0) || !both.compare(0, 0, 0)) return "";
  std::multimap<uint32_t, uint32_t> counterparts(both.pairs().begin(), both.pairs().end());
  counterparts.emplace(0, 0);
  for (const auto& [index, begin] : growth.appended()) {
    for (auto [it, end] = counterparts.equal_range(index); it != end; ++it) {
      const auto &a = first->types[index], &b = second->types[it->second];
      for (auto i = begin; i < std::min(a.parts.size(), b.parts.size()); ++i)
        if (!has_same_initial_value(*first, a.parts[i], *second, b.parts[i])) return label_of(a, i);
    }
  }
  return "";
}

absl::StatusOr<std::string> conversion::operator()(std::string_view bytes) const {
  if (keeps_bytes_) return std::string(bytes);
  converter one(written_, wanted_, use_, bytes);
  if (!one.convert_all()) return type_error(name_, one.why());
  return one.take_result();
}

}  // namespace troupe::codec
