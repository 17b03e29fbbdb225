// CAF's errors in a form that means the same under both versions.
#pragma once

#include <cstdint>
#include <string>

#include "caf/error.hpp"
#include "caf/fwd.hpp"

namespace troupe::compat {

// The category is as in CAF 0.17: "system" for caf::sec, "exit" for caf::exit_reason. That of a
// program's own error is its atom on 0.17, and the name of its enum on 1.x.
struct plain_error {
  uint8_t code = 0;  // 0: none
  std::string category = {};
  std::string text = {};  // the context, if that is one string
};

plain_error to_plain(const caf::error& error);

// CAF 1.x aborts a process that prints an error whose enum it does not know. So an error whose
// category is no enum of this program, like Troupe's own, is a `runtime_error("category: text",
// code)` there.
caf::error from_plain(const plain_error& error);

// As CAF prints it.
std::string render(const caf::error& error);
// Lets a system of CAF 0.17 print the errors of a category with `to_text`.
void add_category(caf::actor_system_config& config, const char* category,
                  std::string (*to_text)(const caf::error&));

}  // namespace troupe::compat
