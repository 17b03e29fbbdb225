// Which entities the timers and calls of a shard belong to.
#pragma once

#include <map>
#include <string>
#include <utility>

#include <caf/error.hpp>

#include "../../cow_map.h"
#include "../program/shard_messages.h"

namespace troupe::entity_detail {

// What a shard knows of its agenda. Replicated state. None of its functions is inline, or each
// program would compile its maps.
struct agenda_index {
  agenda_index();
  agenda_index(agenda_index&& other) noexcept;
  agenda_index& operator=(agenda_index&& other) noexcept;
  ~agenda_index();

  // By its entity and the id that the handler got: the id of a timer in the agenda. The two differ
  // after a retry.
  cow_map<std::pair<entity_id, uint64_t>, uint64_t> pending;
  // The timers and responses whose handlers have failed, by the ids of timers and calls: the type
  // and the key of the entity.
  cow_map<uint64_t, std::pair<std::string, std::string>> failing;
  // Only release_0_5/ fills these two. Snapshots and the agreed types have them for ever.
  cow_map<uint64_t, std::pair<std::string, uint64_t>> large_calls;
  std::map<std::string, uint64_t> extra_calls;

  // The key of an event in `failing`. That is its id, unless another entity's event has that key:
  // imported ones may have equal ids.
  uint64_t failure_id(const entity_id& owner, uint64_t id) const;
  bool is_failing_timer(const entity_id& owner, uint64_t failure_id) const;
  std::string problem() const;
  friend caf::error inspect(codec::reader& f, agenda_index& i);
  friend caf::error inspect(codec::writer& f, agenda_index& i);
  friend caf::error inspect(codec::describer& f, agenda_index& i);
};

// A million timers may fail at once, so the process logs one
// failure a second. The key may be empty.
void log_failure(const std::string& key, const std::string& what, const std::string& error);

}  // namespace troupe::entity_detail
