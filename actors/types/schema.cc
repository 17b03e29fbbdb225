#include "actors/types/schema.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/types/codec.h"
#include "proto/check.h"

namespace troupe::codec {
namespace {

bool is_well_formed(const schema::type& t, size_t type_count) {
  using kind = schema::kind;
  if (std::ranges::any_of(t.parts, [&](const auto& p) { return p.type >= type_count; }))
    return false;
  if (t.what == kind::real) return t.size == 32 || t.size == 64;
  if (t.what < kind::text) return t.size >= 1 && t.size <= 64;
  return t.what < kind::array || (t.what <= kind::container && t.parts.size() == 1);
}

// A later release may declare more, which this one ignores.
void unpack_declaration(schema::part& p) {
  const auto end = p.name.find('\0');
  if (end == std::string::npos) return;
  static_cast<void>(reader(std::string_view(p.name).substr(end + 1)).get_all(p.declared));
  p.name.resize(end);
}

// Without the last field, a schema has the bytes that are stored for it since release 0.7.0.
std::string bytes_of_declaration(const declaration& d) {
  auto bytes = encode(d);
  if (!d.has_variable_initial_value) bytes.pop_back();
  return bytes;
}

// The counterpart of schema::bytes.
bool unpack(schema::type& t) {
  if (t.what > schema::kind::text || t.parts.empty()) {
    std::ranges::for_each(t.parts, unpack_declaration);
    return true;
  }
  const auto packed = std::exchange(t.parts, {}).front();
  if (t.what == schema::kind::text)
    return reader(packed.initial).get_all(t.message) && t.message.is_well_formed();
  return reader(packed.initial).get_all(t.names) &&
         (packed.name.empty() || reader(packed.name).get_all(t.former_names));
}

}  // namespace

bool schema::part::has_name(std::string_view any) const {
  return name == any || std::ranges::count(declared.former_names, any) != 0;
}

bool schema::type::is_protobuf() const {
  return what == kind::text && !detail.empty() && detail != document_detail;
}

std::optional<schema> schema::parse(std::string_view bytes) {
  schema s;
  if (!reader(bytes).get_all(s.types) || s.types.empty()) return std::nullopt;
  const auto is_fine = [&](type& t) { return is_well_formed(t, s.types.size()) && unpack(t); };
  return std::ranges::all_of(s.types, is_fine) ? std::optional(std::move(s)) : std::nullopt;
}

std::string schema::bytes() const {
  auto packed = types;
  const auto nothing_declared = bytes_of_declaration({});
  for (uint32_t i = 0; i < packed.size(); ++i) {
    auto& t = packed[i];
    for (auto& p : t.parts)
      if (const auto declared = bytes_of_declaration(p.declared); declared != nothing_declared)
        p.name += '\0' + declared;
    const auto former_names = t.former_names.empty() ? "" : encode(t.former_names);
    if (!t.names.empty()) t.parts = {{.type = i, .name = former_names, .initial = encode(t.names)}};
    if (!t.message.empty()) t.parts = {{.type = i, .initial = encode(t.message)}};
  }
  return encode(packed);
}

schema schema::of_type(uint32_t index) const {
  TROUPE_CHECK(index < types.size(), "the type is one of this schema");
  schema alone;
  std::vector<uint32_t> reached{index};
  while (alone.types.size() < reached.size()) {
    for (auto& p : alone.types.emplace_back(types[reached[alone.types.size()]]).parts) {
      const auto position =
          static_cast<uint32_t>(std::ranges::find(reached, p.type) - reached.begin());
      if (position == reached.size()) reached.push_back(p.type);
      p.type = position;
    }
  }
  return alone;
}

uint64_t schema::shape() const {
  auto bare = *this;
  for (auto& t : bare.types) {
    t.names.clear();
    for (auto& p : t.parts) p = {.type = p.type, .declared = {.is_removed = p.declared.is_removed}};
  }
  return hash_of(bare.bytes());
}

std::optional<uint32_t> schema::values_of_map(std::string_view field) const {
  const auto map = std::ranges::find(root().parts, field, &part::name);
  if (map == root().parts.end() || types[map->type].parts.empty()) return std::nullopt;
  const auto& key_and_value = types[types[map->type].parts[0].type].parts;
  return key_and_value.size() == 2 ? std::optional(key_and_value[1].type) : std::nullopt;
}

bool schema::is_optional(const type& t) const {
  if (t.what != kind::variant || t.parts.size() != 2) return false;
  const auto& first = types[t.parts[0].type];
  return t.parts[0].name.empty() && first.what == kind::structure && first.parts.empty();
}

bool schema::has_opaque_protobuf() const {
  return std::ranges::any_of(types,
                             [](const type& t) { return t.is_protobuf() && t.message.empty(); });
}

std::vector<counterparts> counterparts_in(const schema& before, const schema& now) {
  std::vector<counterparts> found{{before.root(), now.root()}};
  std::set<std::pair<uint32_t, uint32_t>> seen{{0, 0}};
  for (size_t next = 0; next < found.size(); ++next) {
    const auto &old_parts = found[next].before.parts, &new_parts = found[next].now.parts;
    for (size_t i = 0; i < std::min(old_parts.size(), new_parts.size()); ++i) {
      const auto &a = before.types[old_parts[i].type], &b = now.types[new_parts[i].type];
      const bool is_named =
          found[next].now.what == schema::kind::structure && !new_parts[i].name.empty();
      const auto field = is_named ? new_parts[i].name : found[next].field;
      const bool is_of_one_kind = a.what == b.what || std::max(a.what, b.what) < schema::kind::text;
      if (is_of_one_kind && seen.emplace(old_parts[i].type, new_parts[i].type).second)
        found.push_back({a, b, field});
    }
  }
  return found;
}

std::string without_namespace(const std::string& name) {
  const auto last = name.rfind("::", name.find('<'));
  return last != std::string::npos ? name.substr(last + 2) : name;
}

std::string printable_name(const std::string& name) {
  return absl::CHexEscape(name.substr(0, 200));
}

std::string label_of(const schema::type& of, size_t part) {
  auto label = absl::StrCat(of.what == schema::kind::variant ? "alternative " : "field ", part + 1);
  if (part < of.parts.size() && !of.parts[part].name.empty())
    absl::StrAppend(&label, " (", printable_name(of.parts[part].name), ")");
  return label;
}

std::string text_of(const schema::type& t) {
  using kind = schema::kind;
  if (!t.detail.empty()) return "a " + printable_name(t.detail);
  switch (t.what) {
    case kind::boolean:
      return "bool";
    case kind::character:
      return "char";
    case kind::unsigned_number:
      return absl::StrCat("uint", t.size);
    case kind::signed_number:
      return absl::StrCat("int", t.size);
    case kind::real:
      return t.size == 32 ? "float" : "double";
    case kind::text:
      return "a string";
    case kind::structure:
      return "a struct";
    case kind::variant:
      return "an optional or variant";
    case kind::array:
      return absl::StrCat("an array of ", t.size);
    case kind::container:
      break;
  }
  return "a sequence";
}

}  // namespace troupe::codec
