// The description of a type, as data: what the bytes of its values mean.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protobuf_schema.h"

namespace troupe::codec {

// What a program has declared about a field or an alternative (declarations.h).
struct declaration {
  std::vector<std::string> former_names = {};
  bool is_removed = false;  // the field only keeps its place in the bytes
  bool is_required = false;
  bool is_dropped = false;   // no value of it is needed any more, so its type may lose any part
  bool is_optional = false;  // only for request_rules; the bytes do not have it
  bool has_variable_initial_value = false;
  std::string doc = {};  // for OpenAPI; the bytes do not have it

  bool operator==(const declaration&) const = default;
  friend auto inspect(auto& f, declaration& d) {
    return f(d.former_names, d.is_removed, d.is_required, d.is_dropped,
             d.has_variable_initial_value);
  }
};

struct schema {
  // The name of an element, which does not count when two versions are compared.
  static constexpr char name_of_byte[] = "std::byte";

  // The numbers are part of the format.
  enum class kind : uint8_t {
    boolean = 0,
    character = 1,
    unsigned_number = 2,
    signed_number = 3,
    real = 4,
    text = 5,
    structure = 6,  // also pairs, tuples and times
    variant = 7,    // an optional is a variant of nothing and the value
    array = 8,
    container = 9,
  };
  struct part {
    uint32_t type = 0;         // an index of `types`
    uint32_t rank = 0;         // a field's place in memory order, from 1; 0 if unknown
    std::string name = {};     // of a field, if `inspect` gives one; of an alternative's type
    std::string initial = {};  // the bytes of a field in a new value
    // schema::bytes appends it to `name`, so releases up to 0.6.0 see a field that was renamed.
    declaration declared = {};

    bool has_name(std::string_view any) const;  // also a former one
    friend auto inspect(auto& f, part& p) { return f(p.type, p.rank, p.name, p.initial); }
  };
  struct type {
    kind what = kind::structure;
    uint64_t size = 0;  // bits of a number, elements of an array
    // What else two versions of the type must agree on: the unit of a time, the name of a Protobuf
    // message, "map" or "set", or that of a stored_form.
    std::string detail = {};
    std::vector<part> parts = {};
    // Of an enum, and of a Protobuf message. schema::bytes puts these into the `initial` of a
    // single part, which release 0.4.0 ignores in a number or text.
    enumerators names = {};
    protobuf_schema message = {};
    std::map<std::string, int64_t> former_names = {};  // of enumerators; in that part's `name`
    std::string cpp_name = {};  // of a struct or enum. The bytes do not have it.
    // Nor do they have these two, which are for request_rules. The second has the numbers that a
    // request may have beside `names`, or nothing if it may have any.
    bool allows_missing_fields = false;
    std::optional<std::set<int64_t>> unnamed_enumerators = {};
    // Nor these: whether the program declares things about the type by annotations, and its text
    // for OpenAPI.
    bool is_reflected = false;
    std::string doc = {};

    // A time is described as a struct too, but has a `detail`.
    bool is_plain_struct() const { return what == kind::structure && detail.empty(); }
    bool is_protobuf() const;
    // Of the calendar, or a month.
    bool is_date() const { return what < kind::text && !detail.empty(); }
    // A sequence or array of `std::byte`.
    bool is_bytes() const { return what >= kind::array && parts.front().name == name_of_byte; }
    friend auto inspect(auto& f, type& t) { return f(t.what, t.size, t.detail, t.parts); }
  };

  // Returns nullopt for bytes that are no well-formed schema.
  static std::optional<schema> parse(std::string_view bytes);
  std::string bytes() const;

  const type& root() const { return types.front(); }
  // The schema of one of its `types` alone.
  schema of_type(uint32_t index) const;
  // The same for the last field, as of a wrapper around a message.
  schema of_last_field() const { return of_type(root().parts.back().type); }
  // The index of the values' type, if the root has a map with this name.
  std::optional<uint32_t> values_of_map(std::string_view field) const;
  // A hash of the schema without names, ranks and initial values. Equal values of types with the
  // same shape have equal digests.
  uint64_t shape() const;
  // Whether this one of its `types` is a variant of nothing and a value.
  bool is_optional(const type& t) const;
  // Whether it has a Protobuf message without a description, which gets no digest.
  bool has_opaque_protobuf() const;

  std::vector<type> types;  // the first is the described one
};

// The types at the same places of two versions of a schema, as far as they are of one kind.
struct counterparts {
  const schema::type &before, &now;
  std::string field = {};  // the name of the innermost one that has them, if any
};
std::vector<counterparts> counterparts_in(const schema& before, const schema& now);

// "cart" for "shop::cart".
std::string without_namespace(const std::string& name);
// Names come from other nodes and from clients, and go into logs.
std::string printable_name(const std::string& name);
// Names a part for an error text: "field 2 (cents)", or "alternative 2".
std::string label_of(const schema::type& of, size_t part);
// Names a type for an error text: "int32", "a struct", …
std::string text_of(const schema::type& t);

}  // namespace troupe::codec
