// Finds and replaces the ids of SESSION in commands that the gateway has encoded, also inside
// transactions and pipelines.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace troupe::redis {

struct session_ids {
  std::vector<std::string_view> used;
  bool opens = false;  // there is a SESSION NEW
};
void find_session_ids(std::string_view command, session_ids& found);

std::string replace_session_ids(std::string_view command,
                                absl::FunctionRef<std::string(std::string_view)> replace);

// Appends the ids that SESSION NEW has returned in the machine's reply to `command`.
void find_new_session_ids(std::string_view command, std::string_view reply,
                          std::vector<std::string_view>& found);

}  // namespace troupe::redis
