// The description of a Protobuf message, and the rules for its changes. Its bytes never need a
// conversion, but Protobuf ignores a field that a reader lacks, and that makes replicas differ.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "enumerators.h"

namespace google::protobuf {
class Descriptor;
}

namespace troupe::codec {

struct protobuf_field {
  std::string name;
  uint8_t type = 0, label = 0;  // as in FieldDescriptorProto
  std::string initial;          // its declared default; of an enum, the number
  uint32_t refers_to = 0;       // for a message or enum: its index in the protobuf_schema

  bool is_message() const;  // or a group
  bool operator==(const protobuf_field&) const = default;
  friend auto inspect(auto& f, protobuf_field& x) {
    return f(x.name, x.type, x.label, x.initial, x.refers_to);
  }
};

// The fields and extensions of a message, by their numbers.
using protobuf_message = std::map<int32_t, protobuf_field>;

struct protobuf_schema {
  static protobuf_schema of(const google::protobuf::Descriptor& type);
  // True for any other type, for one of the lite runtime, and in a schema of release 0.4.0.
  bool empty() const { return messages.empty(); }
  bool is_well_formed() const;

  std::vector<protobuf_message> messages;  // the first is the described one
  std::vector<enumerators> enums;

  bool operator==(const protobuf_schema&) const = default;
  friend auto inspect(auto& f, protobuf_schema& s) { return f(s.messages, s.enums); }
};

// These two return a reason that names the field, or an empty text if there is none. `wanted` is
// not empty.
//
// Why `wanted` would give bytes another meaning than `written`. With `needs_all`, it must also have
// every field and enumerator of `written`, and no narrower number.
std::string why_different(const protobuf_schema& written, const protobuf_schema& wanted,
                          bool needs_all);
// Which fields and enumerators a reader must have, if a value uses them.
enum class protobuf_needs { none, those_of_the_writer, all };
// Which of those `wanted` lacks, or which number does not fit it.
std::string why_unreadable(std::string_view bytes, const protobuf_schema& written,
                           const protobuf_schema& wanted, protobuf_needs needs);

// The fields and enumerators that a newer version has renamed: their new names, by the former ones.
std::map<std::string, std::string> renamed_between(const protobuf_schema& before,
                                                   const protobuf_schema& now);

// A hash that does not depend on the order in which Protobuf writes fields and the entries of maps.
uint64_t hash_of_protobuf(const google::protobuf::Descriptor& type, std::string_view bytes);

// The same of the fields that `known` has. It does not tell a map from other repeated messages, so
// the order of neither counts.
uint64_t hash_of_known_fields(const protobuf_schema& known, std::string_view bytes);

}  // namespace troupe::codec
