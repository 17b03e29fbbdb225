#include "actors/runtime/strands.h"

#include <algorithm>
#include <charconv>

#include <xxhash.h>

#include "absl/strings/numbers.h"
#include "actors/runtime/compat/options.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "storage/env/process_limits.h"

namespace troupe::runtime {

// The scheduler starts before the options are checked, so a wrong value must do no harm here.
size_t threads_of(const caf::actor_system_config& config) {
  static const size_t cores = cores_of_process();
  size_t given = 0;
  const bool is_given = absl::SimpleAtoi(compat::text_of_option(config, "threads"), &given);
  return std::min(is_given && given != 0 ? given : cores, max_threads);
}

size_t strands_of(caf::actor_system& system) {
  if (!compat::has_threads(system)) return 1;
  return std::min((threads_of(system.config()) + 1) / 2, max_strands);
}

size_t strand_of_group(std::string_view name, size_t strands) {
  uint64_t number = XXH3_64bits(name.data(), name.size());
  std::from_chars(name.begin() + (name.find_last_not_of("0123456789") + 1), name.end(), number);
  return number % strands;
}

}  // namespace troupe::runtime
