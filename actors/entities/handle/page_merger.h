// Makes one page of keys from those of all shards. Keys are spread by their hash, so it first asks
// each shard for little more than its share. Only a shard whose keys end within the page is asked
// again.
//
// It has no actor or I/O.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/program/keys.h"

namespace troupe::entity_detail {

class page_merger {
 public:
  page_merger(list_entities wanted, size_t shards);

  // By shard. Call add() for each before the next call. When there are none, the page is whole.
  std::vector<std::pair<uint64_t, list_entities>> next_requests();
  void add(uint64_t shard, entity_keys part);
  entity_keys page() &&;

 private:
  list_entities wanted_;
  uint32_t next_limit_;
  std::vector<std::optional<std::string>> goes_on_after_;  // by shard; nothing: it has no more
  entity_keys merged_;
};

}  // namespace troupe::entity_detail
