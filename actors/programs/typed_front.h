// The front of a program. It says in each bundle which types it has, converts the results
// of a leader with other types, and has a client_agent if the handlers deal with clients.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "actors/programs/description/actor_description.h"
#include "actors/programs/sessions/front.h"

namespace troupe {

// The result of another program, which this one has no type for. It never leaves the process.
struct foreign_result {
  static std::optional<foreign_result> in(std::string_view bytes);
  std::string bytes() const;

  std::string schema, result;
};

// Returns `o` with the options that follow from `program`, which must outlive
// the front.
front::options with_program(const actor_description& program, front::options o);
// For each of its kinds, the front then takes `(uint64_t group, std::string entry)`, and responds
// with `(uint8_t code, std::string result)`.
front::options with_encoded_requests(front::options o);

// Makes the commands of writes that have an idempotency key.
class idempotent_commands {
 public:
  explicit idempotent_commands(const program_types& own) : own_(own) {}

  // Nothing if the key is empty or too long.
  std::optional<std::string> with_key(std::string_view command, const std::string& key);

 private:
  const program_types& own_;
  std::map<type_hash, std::optional<codec::schema>> schemas_;
};

}  // namespace troupe
