// Locks that expire, as in tools/docs/redis/transactions.md: nobody loses one before its time, no
// two clients hold one at once, and nobody finds one long after its end. True time decides,
// whatever the clocks of the nodes show.
#pragma once

#include <map>

#include "testing/redis/habit.h"

namespace troupe::sim {

class locks final : public habit {
 public:
  // `inexact`: the time of the log may be wrong by so much.
  locks(judge& observer, duration inexact) : habit(observer), inexact_(inexact) {}

  void begin(redis_client& who, std::function<void()> done) override;

 private:
  struct holder {
    std::string name;
    duration lasts;
    instant asked, came;                  // when the lock was taken: between these
    instant given_back = instant::max();  // not before this
  };

  void look(redis_client& who, const std::string& lock, const holder& h,
            const std::function<void()>& done);
  void take(const std::string& lock, const holder& fresh);
  void check(const holder& h, const answer& a, bool holds);

  std::map<std::string, std::vector<holder>> holders_;  // of each lock, in the order of answers
  const duration inexact_;
  uint64_t names_ = 0;
};

}  // namespace troupe::sim
