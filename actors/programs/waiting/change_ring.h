// What has changed lately at one replica. It is a hint for reads that wait, and no replicated
// state.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <vector>

#include "proto/ids.h"

namespace troupe {

// What a read depends on: the hash of a key, or the id of a keyed type. A collision
// only repeats a read.
using change_topic = uint32_t;
change_topic topic_of_key(std::string_view key);

// The number of the own_request::other whose field is a log index, and whose result is the
// changed_after() of that. A machine without a ring answers with an error.
inline constexpr uint8_t changed_topics_query = 39;

class change_ring {
 public:
  static constexpr size_t capacity = 8192;

  void add(log_index at, change_topic topic);
  // Forgets all changes up to this entry.
  void reset(log_index at);
  // Sorted. Nothing if the ring no longer has all of them.
  std::optional<std::vector<change_topic>> changed_after(log_index position) const;

 private:
  std::deque<std::pair<log_index, change_topic>> changes_;
  log_index forgotten_up_to_;
};

}  // namespace troupe
