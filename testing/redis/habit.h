// Something that Redis clients do in a simulation, and the rules for the answers that they get.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "testing/redis/redis_client.h"
#include "testing/simulator/cluster/judge.h"

namespace troupe::sim {

class habit {
 public:
  using lists = std::function<std::vector<std::string>(const std::string& key)>;

  explicit habit(judge& observer) : observer_(observer) {}
  virtual ~habit() = default;
  habit(const habit&) = delete;
  habit& operator=(const habit&) = delete;

  // One client does it once and calls `done`.
  virtual void begin(redis_client& who, std::function<void()> done) = 0;
  // Nothing is under way any more, and these are the lists that the machines have.
  virtual void inspect(const lists& /*left*/) {}

  // When it last worked from beginning to end.
  instant worked_at() const { return worked_at_; }

 protected:
  // For answers that come at once.
  static constexpr auto patience = std::chrono::seconds(1);

  void note_success(const answer& a) { worked_at_ = a.came; }
  void require(bool holds, const std::string& why) {
    if (!holds) observer_.complain("redis clients: " + why);
  }

 private:
  judge& observer_;
  instant worked_at_;
};

}  // namespace troupe::sim
