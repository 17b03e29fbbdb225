// What the shards and fronts of one host count for each type and message. No key appears in it.
// Thread safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "actors/entities/program/shard_program.h"
#include "actors/prometheus/exposition.h"
#include "actors/protocol/board/measurements.h"
#include "actors/runtime/strands.h"

namespace troupe::entity_detail {

struct type_usage {
  int64_t count = 0, bytes = 0, tasks = 0, rows = 0;
  run_counts runs = {};
  bool operator==(const type_usage&) const = default;
};

class entity_metrics {
 public:
  explicit entity_metrics(const shard_program& program);

  // The attempts of a task count as the runs of a handler.
  void count_handler(type_hash message, type_hash entity, duration time, bool is_error);
  // Ignores a message that is not of the program.
  void count_request(type_hash message, duration latency, bool is_error);
  // The usage of one replica has changed.
  void replace_usage(type_hash type, const type_usage& before, const type_usage& now);

  void add_to(exposition& to) const;
  std::string json() const;

 private:
  struct timings {
    std::string json() const;

    mutable std::mutex mutex;
    histogram times{time_bounds};
    uint64_t errors = 0, longest_ns = 0;
  };
  // Each strand counts by itself, since all requests would else share one lock.
  struct timings_by_strand {
    void add(duration time, bool is_error);
    std::unique_ptr<timings> sum() const;

    std::array<timings, runtime::max_strands> strands;
  };
  struct of_message {
    std::string type, name;
    bool is_request = false;
    timings_by_strand handler, requests;
  };
  struct of_type {
    std::string name;
    bool is_workflow = false, has_rows = false;
    std::atomic<int64_t> count = 0, bytes = 0, tasks = 0, rows = 0;
    std::array<std::atomic<int64_t>, run_phase_names.size()> runs = {};

    std::string json() const;
  };

  // Neither map changes after the constructor.
  std::map<std::pair<type_hash, type_hash>, of_message> messages_;  // by message and entity
  std::map<type_hash, of_type> types_;
};

}  // namespace troupe::entity_detail
