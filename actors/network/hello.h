// What two nodes tell each other before anything else.
//
// It stands behind CAF's own handshake, in the same frame, where older versions do not look.
#pragma once

#include <optional>
#include <string>

#include "proto/ids.h"

namespace troupe {

struct hello {
  node_id from;  // 0: no node, but an operator's tool
  node_id to;    // 0: whoever is there
  // Why the one who was called does not want to talk.
  std::string refusal = {};
  bool is_client = false;  // with `from` 0: a client process, and no tool
  uint32_t strand = 0;     // of the groups whose requests will follow (runtime/strands.h)
};

std::string encode(const hello& h);
// Nothing for bytes that are no hello.
std::optional<hello> decode_hello(const std::string& bytes);

}  // namespace troupe
