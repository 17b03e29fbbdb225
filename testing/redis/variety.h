// Streams, databases and the other commands of version 1. All nodes must answer them alike
// (twin.h), also after snapshots and restarts. And a consumer group hands out each entry once.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "testing/redis/habit.h"

namespace troupe::sim {

class variety final : public habit {
 public:
  using habit::habit;

  void begin(redis_client& who, std::function<void()> done) override;

 private:
  void consume(redis_client& who, const std::function<void()>& done);

  std::set<std::string> consumed_;  // ids
};

}  // namespace troupe::sim
