// Consumes frames from the front.
#pragma once

#include "proto/frames.h"

namespace troupe {

// Removes up to `count` frames from `rest`, and returns them.
inline frames_view take_front(frames_view& rest, uint32_t count) {
  const auto front = count >= rest.size() ? rest : rest.first(count);
  rest = {rest.bytes().substr(front.bytes().size()), rest.size() - front.size()};
  return front;
}

}  // namespace troupe
