// One option: what people are told of it, and the variable that it sets.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "proto/ids.h"

namespace troupe::options {

// The programs that have an option.
enum users : uint8_t {
  redis_node = 1,
  members = 2,  // start_member and spawn_replicated
  hosts = 4,
  programs = members | hosts,
  single_nodes = redis_node | members,
  everyone = redis_node | members | hosts,
};

struct path_variable {
  std::string* text;
};

struct option {
  // Returns false, and changes nothing, if the text is no such value as kind_of_value() says.
  bool set(const std::string& text) const;
  // The variable's value, as set() reads it.
  std::string value_as_text() const;
  const char* kind_of_value() const;
  // Its name in CAF's group `troupe`, with dashes.
  std::string name_in_programs() const;

  // As the Redis node spells it.
  std::string name;
  std::variant<std::string*, path_variable, bool*, uint64_t*, uint32_t*, double*, byte_count*,
               duration*>
      variable;
  std::string help;
  users used_by = everyone;
  std::string at_redis_node = {};  // what differs there; it follows the help
  std::string caf_name = {};       // empty: `name`
};

}  // namespace troupe::options
