// The one table of options. The flags of the Redis node, the options of CAF programs and
// tools/docs/reference/options.md are derived from it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/member_options.h"
#include "actors/operations/options/option.h"

namespace troupe::options {

// The variables that the options set.
struct option_values {
  member_options member = {};
  // These become parts of `member` in complete().
  std::string network = "troupe";
  duration election_timeout = member.node.timing.election_timeout_min;
  bool manual_upgrade = false;
  std::string skip_entries = {};
  std::string otlp_endpoint = {}, otlp_authorization_file = {};
  std::string log_level = "info";
  std::string entity_store = "memory";
  uint64_t threads = 0;  // the scheduler has read it by then (runtime/strands.h)
};

struct section {
  std::string title;
  std::string page;  // of the manual, relative to its reference
  std::vector<option> options;
};

// The options point into `values`.
std::vector<section> option_table(option_values& values);

// Checks the values, and derives what follows from them. An error begins with the name of an option
// and a colon.
using is_given_function = std::function<bool(const std::string& name)>;
absl::StatusOr<member_options> complete(option_values values, const is_given_function& is_given);

}  // namespace troupe::options
