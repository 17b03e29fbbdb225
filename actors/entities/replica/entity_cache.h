// What a leader keeps in memory from one handler of an entity to the next. A value belongs to one
// state of its entity, so an outcome that is not applied makes it invalid. It is no replicated
// state.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/entities/program/shard_messages.h"
#include "proto/ids.h"

namespace troupe::entity_detail {

class entity_cache {
 public:
  class value {
   public:
    virtual ~value() = default;
  };

  static constexpr size_t max_bytes = 256 << 20;
  static constexpr uint64_t idle_ms = 30'000;

  explicit entity_cache(size_t max_values) : max_values_(max_values) {}

  // Removes the entity's value, and returns it if it was kept for this state.
  std::unique_ptr<value> take(const entity_id& entity, const std::optional<std::string>& state);
  // Returns whether a value of this size fits. For that it drops those that are idle or have less
  // than half the size, so that values of about one size do not push each other out in turns.
  bool make_room(size_t bytes, log_time now);
  // Drops the value unless make_room allows it.
  void keep(const entity_id& entity, std::string state, std::unique_ptr<value> kept, size_t bytes,
            log_time now);
  void clear() { *this = entity_cache(max_values_); }

 private:
  struct entry {
    std::string state;
    std::unique_ptr<value> kept;
    size_t bytes = 0;
    log_time last_used;
  };

  size_t max_values_;
  std::map<entity_id, entry> entries_;
  size_t bytes_ = 0;
};

}  // namespace troupe::entity_detail
