// The words that LMPOP and ZMPOP have in common, and their kin that wait.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "tools/node/kv/engine/call.h"

namespace troupe::kv {

// For the rows of commands that take elements. With a count, the work of one is not bounded.
inline constexpr traits pops{.returns_values = true, .frees = true};
inline constexpr traits pops_one{.bounded_up_to = 2, .returns_values = true, .frees = true};
constexpr traits blocking_pop_at(int8_t timeout) {
  return {.returns_values = true, .frees = true, .timeout = timeout};
}

struct pop_words {
  words keys;
  bool from_front = true;
  int64_t most = 1;  // elements
};

// From the word `first` on these are: number of keys, keys, `front` or `back`, and maybe COUNT with
// a number. `timeout` is the position of one, or 0. Nothing: the reply is an error.
std::optional<pop_words> read_pop(call& c, size_t first, size_t timeout, std::string_view front,
                                  std::string_view back);

}  // namespace troupe::kv
