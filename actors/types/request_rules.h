// What the JSON of a public message must have, beyond fitting the message's type.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "schema.h"

namespace troupe::codec {

// The rules are no part of schema::bytes, so a change of them changes no stored type. They name
// types by their indexes in one schema. Releases up to 0.7.0 have no rules.
struct request_rules {
  enum class use : uint8_t { read, write };

  // `described` is a description's `with_cpp_names`, and `message` an index of its types.
  //
  // A write needs each field whose initial value is zero, since a caller that has forgotten it
  // rarely means that. Optionals and containers are exempt, as are fields that are declared so.
  static request_rules of(const schema& described, uint32_t message, use how);

  // Sets `is_required` and `unnamed_enumerators` in the schema that the rules were made for.
  schema applied_to(schema type) const;

  std::set<std::pair<uint32_t, uint32_t>> required_fields;  // a struct, and a position in it
  std::map<uint32_t, std::set<int64_t>> unnamed_enumerators;

  bool operator==(const request_rules&) const = default;
  friend auto inspect(auto& f, request_rules& r) {
    return f(r.required_fields, r.unnamed_enumerators);
  }
};

}  // namespace troupe::codec
