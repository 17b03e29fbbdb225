// Transactions, scripts, watched keys, and reads in all modes: clients write numbers into a list,
// which is the history that the oracle knows from the simulation's other machine.
//
// Each transaction also writes its numbers into a hash, and counts it. So one that happened in part
// would show.
#pragma once

#include "testing/redis/habit.h"
#include "testing/simulator/cluster/oracle.h"

namespace troupe::sim {

class history final : public habit {
 public:
  // `reads`: the modes in which clients may read.
  history(judge& observer, const std::vector<read_mode>& reads);

  void begin(redis_client& who, std::function<void()> done) override;
  void inspect(const lists& left) override;

 private:
  using then = std::function<void()>;

  void write(redis_client& who, size_t watched, const then& done);
  void watch(redis_client& who, const then& done);
  void read(redis_client& who, const then& done);
  void end_write(oracle::operation op, const answer& a, size_t watched);
  void end_read(oracle::operation op, const answer& a);
  // The state that the reply to LRANGE shows.
  std::vector<entry> learn(const std::vector<std::string>& list);

  std::vector<read_mode> reads_;
  oracle truth_;
};

}  // namespace troupe::sim
