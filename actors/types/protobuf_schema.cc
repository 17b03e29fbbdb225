#include "actors/types/protobuf_schema.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/unknown_field_set.h>

#include "absl/strings/str_cat.h"
#include "actors/types/codec.h"
#include "actors/types/schema.h"
#include "proto/mix_hash.h"

namespace troupe::codec {
namespace {

namespace pb = google::protobuf;
using declared = pb::FieldDescriptorProto;
using wire_field = pb::UnknownField;

constexpr int max_protobuf_depth = 100;  // as Protobuf's own parser

std::string label_of_field(int32_t number, const protobuf_field* f) {
  return absl::StrCat("field ", number, f != nullptr ? " (" + printable_name(f->name) + ")" : "");
}

const protobuf_field* find_field(const protobuf_message* in, int32_t number) {
  if (in == nullptr) return nullptr;
  const auto found = in->find(number);
  return found != in->end() ? &found->second : nullptr;
}

std::string_view payload_of(const wire_field& f) {
  return {f.length_delimited().data(), f.length_delimited().size()};
}

// The fields of a message, which are parsed without its type. There are none if that fails.
class wire_message {
 public:
  explicit wire_message(std::string_view bytes) {
    if (!parsed_.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) parsed_.Clear();
  }
  explicit wire_message(const wire_field& nested)
      : wire_message(nested.type() == wire_field::TYPE_LENGTH_DELIMITED ? payload_of(nested) : "") {
    if (nested.type() == wire_field::TYPE_GROUP) parsed_.MergeFrom(nested.group());
  }

  int size() const { return parsed_.field_count(); }
  const wire_field& operator[](int i) const { return parsed_.field(i); }

 private:
  pb::UnknownFieldSet parsed_;
};

class protobuf_describer {
 public:
  uint32_t add(const pb::Descriptor& type) {
    const auto [known, is_new] = indexes_.emplace(&type, schema_.messages.size());
    const auto index = known->second;
    if (!is_new) return index;
    schema_.messages.emplace_back();
    std::vector<const pb::FieldDescriptor*> fields;
    if (type.extension_range_count() > 0) type.file()->pool()->FindAllExtensions(&type, &fields);
    for (int i = 0; i < type.field_count(); ++i) fields.push_back(type.field(i));
    std::ranges::sort(fields, {}, [](const auto* f) { return f->number(); });
    for (const auto* f : fields) {
      auto described = describe(*f);
      schema_.messages[index][f->number()] = std::move(described);
    }
    return index;
  }
  protobuf_schema take() { return std::move(schema_); }

 private:
  protobuf_field describe(const pb::FieldDescriptor& f) {
    declared d;
    f.CopyTo(&d);
    protobuf_field made{d.name(), static_cast<uint8_t>(d.type()), static_cast<uint8_t>(d.label()),
                        d.default_value()};
    if (f.message_type() != nullptr) made.refers_to = add(*f.message_type());
    if (f.is_extension()) made.name = std::string(f.full_name());
    if (f.enum_type() == nullptr) return made;
    made.refers_to = add(*f.enum_type());
    // Without a declared default, proto2 takes the first enumerator.
    if (!f.is_repeated()) made.initial = std::to_string(f.default_value_enum()->number());
    return made;
  }
  uint32_t add(const pb::EnumDescriptor& type) {
    const auto [known, is_new] = indexes_.emplace(&type, schema_.enums.size());
    if (!is_new) return known->second;
    auto& names = schema_.enums.emplace_back();
    for (int i = 0; i < type.value_count(); ++i)
      names.emplace(type.value(i)->number(), std::string(type.value(i)->name()));
    return known->second;
  }

  protobuf_schema schema_;
  std::map<const void*, uint32_t> indexes_;  // by descriptor
};

bool is_wider_field(uint8_t from, uint8_t to) {
  if (from == declared::TYPE_UINT32 && to == declared::TYPE_UINT64) return true;
  if (from == declared::TYPE_SINT32) return to == declared::TYPE_SINT64;
  return to == declared::TYPE_INT64 &&
         (from == declared::TYPE_INT32 || from == declared::TYPE_UINT32);
}

class protobuf_comparison {
 public:
  protobuf_comparison(const protobuf_schema& written, const protobuf_schema& wanted, bool needs_all)
      : written_(written), wanted_(wanted), needs_all_(needs_all) {}

  std::string compare(uint32_t from_index, uint32_t to_index, int depth) {
    constexpr size_t max_pairs = 100'000;
    if (seen_.size() > max_pairs) return "the type is too large";
    if (depth > max_protobuf_depth || !seen_.emplace(from_index, to_index).second) return "";
    const auto &from = written_.messages[from_index], &to = wanted_.messages[to_index];
    std::map<std::string_view, int32_t> numbers;
    for (const auto& [number, f] : from) numbers[f.name] = number;
    for (const auto& [number, f] : to) {
      const auto* before = find_field(&from, number);
      std::string why;
      if (numbers.contains(f.name) && numbers.at(f.name) != number)
        why = absl::StrCat("written with the number ", numbers.at(f.name));
      else if (before != nullptr)
        why = compare(*before, f, depth);
      else if (f.label == declared::LABEL_REQUIRED)
        why = "it is required, and not written";
      if (!why.empty()) return absl::StrCat(label_of_field(number, &f), ": ", why);
    }
    for (const auto& [number, f] : from)
      if (needs_all_ && !to.contains(number)) return label_of_field(number, &f) + " is missing";
    return "";
  }

  const std::map<std::string, std::string>& new_names() const { return new_names_; }

 private:
  static std::string text_of_type(const protobuf_field& f) {
    const auto* label = f.label == declared::LABEL_REPEATED   ? "repeated "
                        : f.label == declared::LABEL_REQUIRED ? "required "
                                                              : "";
    return absl::StrCat(
        label, pb::FieldDescriptor::TypeName(static_cast<pb::FieldDescriptor::Type>(f.type)));
  }

  std::string compare(const protobuf_field& from, const protobuf_field& to, int depth) {
    const bool is_wider = is_wider_field(from.type, to.type);
    const bool may_be_older = !needs_all_ && is_wider_field(to.type, from.type);
    if (from.name != to.name) new_names_[from.name] = to.name;
    if (from.label != to.label || (from.type != to.type && !is_wider && !may_be_older))
      return absl::StrCat("written as ", text_of_type(from), ", read as ", text_of_type(to));
    if (from.initial != to.initial) return "its default has changed";
    if (from.is_message()) return compare(from.refers_to, to.refers_to, depth + 1);
    if (from.type != declared::TYPE_ENUM) return "";
    const auto &before = written_.enums[from.refers_to], &now = wanted_.enums[to.refers_to];
    for (const auto& [value, name] : before)
      if (now.contains(value) && now.at(value) != name) new_names_[name] = now.at(value);
    const auto why = why_renumbered(before, now);
    return why.empty() && needs_all_ ? why_missing(before, now) : why;
  }

  const protobuf_schema &written_, &wanted_;
  const bool needs_all_;
  std::set<std::pair<uint32_t, uint32_t>> seen_;
  std::map<std::string, std::string> new_names_;
};

// Checks one value. The types have passed the comparison.
struct protobuf_check {
  // `from` is null if the writer has not described this message.
  std::string check(const wire_message& value, const protobuf_message* from,
                    const protobuf_message& to, int depth) const {
    if (depth > max_protobuf_depth) return "the value is nested too deeply";
    for (int i = 0; i < value.size(); ++i) {
      const auto number = value[i].number();
      const auto *before = find_field(from, number), *now = find_field(&to, number);
      if (now == nullptr &&
          needs >= (before != nullptr ? protobuf_needs::those_of_the_writer : protobuf_needs::all))
        return label_of_field(number, before) + " is used, and the reader does not have it";
      if (now == nullptr) continue;
      std::string why;
      if (now->is_message())
        why = check(wire_message(value[i]),
                    before != nullptr && before->is_message() ? &written.messages[before->refers_to]
                                                              : nullptr,
                    wanted.messages[now->refers_to], depth + 1);
      else if (before != nullptr)
        why = check_numbers(value[i], *before, *now);
      if (!why.empty()) return absl::StrCat(label_of_field(number, now), ": ", why);
    }
    return "";
  }

  std::string check_numbers(const wire_field& value, const protobuf_field& from,
                            const protobuf_field& to) const {
    const bool is_enum = from.type == declared::TYPE_ENUM && to.type == from.type;
    if (is_enum ? needs == protobuf_needs::none : !is_wider_field(to.type, from.type)) return "";
    const auto check_one = [&](uint64_t n) -> std::string {
      const auto with_sign = static_cast<int64_t>(n);
      if (is_enum)
        return why_unknown(with_sign, written.enums[from.refers_to], wanted.enums[to.refers_to]);
      const bool fits =
          to.type == declared::TYPE_INT32 ? std::in_range<int32_t>(with_sign) : n <= UINT32_MAX;
      return fits ? "" : "its value does not fit the reader's 32 bits";
    };
    if (value.type() == wire_field::TYPE_VARINT) return check_one(value.varint());
    if (value.type() != wire_field::TYPE_LENGTH_DELIMITED) return "";
    auto packed = payload_of(value);
    while (const auto n = take_number(packed))
      if (auto why = check_one(*n); !why.empty()) return why;
    return "";
  }

  const protobuf_schema &written, &wanted;
  protobuf_needs needs;
};

const pb::FieldDescriptor* field_in(const pb::Descriptor& type, int number) {
  const auto* declared_field = type.FindFieldByNumber(number);
  return declared_field != nullptr ? declared_field
                                   : type.file()->pool()->FindExtensionByNumber(&type, number);
}

uint64_t hash_of_message(const pb::Descriptor* type, const wire_message& value);

uint64_t hash_of_field(const pb::Descriptor* nested, const wire_field& f) {
  if (nested != nullptr || f.type() == wire_field::TYPE_GROUP)
    return hash_of_message(nested, wire_message(f));
  if (f.type() == wire_field::TYPE_VARINT) return f.varint();
  if (f.type() == wire_field::TYPE_FIXED32) return f.fixed32();
  if (f.type() == wire_field::TYPE_FIXED64) return f.fixed64();
  return hash_of(payload_of(f));
}

// The elements of a repeated field count with their positions, and those of a map without.
uint64_t hash_of_message(const pb::Descriptor* type, const wire_message& value) {
  std::map<int, uint64_t> counts;
  uint64_t sum = 0;
  for (int i = 0; i < value.size(); ++i) {
    const auto number = value[i].number();
    const auto* f = type != nullptr ? field_in(*type, number) : nullptr;
    const uint64_t position = f != nullptr && f->is_map() ? 0 : ++counts[number];
    const auto hash = hash_of_field(f != nullptr ? f->message_type() : nullptr, value[i]);
    sum += hash_of(encode(std::tuple(number, position, hash)));
  }
  return sum;
}

uint64_t hash_of_known(const protobuf_schema& known, uint32_t index, const wire_message& value) {
  std::map<int, uint64_t> of_fields;
  for (int i = 0; i < value.size(); ++i) {
    const auto found = known.messages[index].find(value[i].number());
    if (found == known.messages[index].end()) continue;
    const auto& [number, f] = *found;
    auto& hash = of_fields[number];
    hash = f.type == declared::TYPE_MESSAGE || f.type == declared::TYPE_GROUP
               ? hash + mix_hash(0, hash_of_known(known, f.refers_to, wire_message(value[i])))
               : mix_hash(hash, hash_of_field(nullptr, value[i]));
  }
  return hash_of(encode(of_fields));
}

}  // namespace

bool protobuf_field::is_message() const {
  return type == declared::TYPE_MESSAGE || type == declared::TYPE_GROUP;
}

protobuf_schema protobuf_schema::of(const pb::Descriptor& type) {
  protobuf_describer d;
  d.add(type);
  return d.take();
}

bool protobuf_schema::is_well_formed() const {
  const auto is_fine = [this](const auto& numbered) {
    const protobuf_field& f = numbered.second;
    if (f.type == declared::TYPE_ENUM) return f.refers_to < enums.size();
    return declared::Type_IsValid(f.type) && f.refers_to < messages.size();
  };
  return std::ranges::all_of(
      messages, [&](const protobuf_message& m) { return std::ranges::all_of(m, is_fine); });
}

std::string why_different(const protobuf_schema& written, const protobuf_schema& wanted,
                          bool needs_all) {
  return written.empty() ? "" : protobuf_comparison(written, wanted, needs_all).compare(0, 0, 0);
}

std::string why_unreadable(std::string_view bytes, const protobuf_schema& written,
                           const protobuf_schema& wanted, protobuf_needs needs) {
  const auto* from = written.empty() ? nullptr : &written.messages.front();
  return protobuf_check{written, wanted, needs}.check(wire_message(bytes), from,
                                                      wanted.messages.front(), 0);
}

std::map<std::string, std::string> renamed_between(const protobuf_schema& before,
                                                   const protobuf_schema& now) {
  protobuf_comparison both(before, now, /*needs_all=*/false);
  if (!before.empty() && !now.empty()) both.compare(0, 0, 0);
  return both.new_names();
}

uint64_t hash_of_protobuf(const pb::Descriptor& type, std::string_view bytes) {
  return hash_of_message(&type, wire_message(bytes));
}

uint64_t hash_of_known_fields(const protobuf_schema& known, std::string_view bytes) {
  return known.empty() ? 0 : hash_of_known(known, 0, wire_message(bytes));
}

}  // namespace troupe::codec
