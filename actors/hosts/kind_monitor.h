// What a kind of group adds to the metrics and the status page of its host. Thread safe.
#pragma once

#include <cstdint>
#include <string>

#include "proto/ids.h"

namespace troupe {

class exposition;

class kind_monitor {
 public:
  virtual ~kind_monitor() = default;
  // A front of this host has responded. `type` may be a message of another kind.
  virtual void count_request(uint32_t type, duration latency, bool is_error) = 0;
  virtual void add_metrics(exposition& to) const = 0;
  virtual std::string json() const = 0;
};

}  // namespace troupe
