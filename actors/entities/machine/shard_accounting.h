// Adds what each shard of a host stores to the memory and the metrics of the host's entities.
#pragma once

#include <map>
#include <memory>

#include "actors/entities/replica/entity_memory.h"
#include "actors/entities/replica/entity_metrics.h"
#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

// What the shards of one host count together.
struct shard_accounting {
  explicit shard_accounting(const shard_program& program) : metrics(program) {}
  entity_memory memory;
  entity_metrics metrics;
};

// The share of one shard, for as long as this object lives.
class shard_account {
 public:
  explicit shard_account(std::shared_ptr<shard_accounting> host) : host_(std::move(host)) {}
  shard_account(const shard_account&) = delete;
  shard_account& operator=(const shard_account&) = delete;
  ~shard_account();

  shard_accounting& host() const { return *host_; }
  void update(const shard_store& store, const idempotency_table& keys);

 private:
  const std::shared_ptr<shard_accounting> host_;
  int64_t record_bytes_ = 0, other_bytes_ = 0;
  std::map<type_hash, type_usage> types_;
};

}  // namespace troupe::entity_detail
