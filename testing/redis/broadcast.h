// Publish and subscribe: a script counts, and publishes each number. As long as a subscriber is
// connected, it gets them without a gap or a repeat.
#pragma once

#include <functional>
#include <string>

#include "testing/redis/habit.h"

namespace troupe::sim {

class broadcast final : public habit {
 public:
  using habit::habit;

  void begin(redis_client& who, std::function<void()> done) override {
    if (who.chance().chance(0.15))
      return who.listen(who.chance().chance(0.5) ? "SUBSCRIBE news" : "PSUBSCRIBE n*", 4, patience,
                        [this, done](const answer& a) {
                          check(a);
                          done();
                        });
    who.ask(R"x(EVAL "return redis.call('publish', 'news', redis.call('incr', 'issue'))" 0)x",
            patience, [this, done](const answer& a) {
              if (a.outcome() == answer::fate::done) note_success(a);
              done();
            });
  }

 private:
  void check(const answer& a) {
    const auto number = [&](size_t i) { return std::stoll(list_in(a.replies[i].get()).back()); };
    for (size_t i = 2; i < a.replies.size(); ++i)
      require(number(i) == number(i - 1) + 1, "a subscriber gets message " +
                                                  std::to_string(number(i)) + " after " +
                                                  std::to_string(number(i - 1)));
  }
};

}  // namespace troupe::sim
