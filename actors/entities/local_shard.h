// One shard with all keys, without a cluster or a clock: the part of entity_world (entities.h) that
// knows no types. It plays the leader and the courier.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "../programs/description/actor_description.h"
#include "../programs/description/own_entries.h"

namespace troupe::entity_detail {

// Without sessions.
std::shared_ptr<machine> machine_of_all_keys(const actor_description& program);

class local_shard {
 public:
  local_shard(const actor_description& program, log_time start);

  log_time now() const { return now_; }
  // Both return the entry's result.
  std::string write(const std::string& entry);
  std::string read(const std::string& entry);
  // Reads or writes, as the entry's handler does, and then delivers the calls. An entry of the
  // library must be a query.
  std::string ask(const std::string& entry, const std::optional<std::string>& idempotency_key = {});
  // Delivers calls and responses until none is left. Throws std::runtime_error if they never end.
  void deliver_calls();
  // Fires each timer at its time, and delivers its calls then.
  void advance_to(log_time end);
  // Gives each pending task of this type its last attempt, and returns their number.
  using worker = std::function<std::string(const std::string& id, std::string_view task)>;
  size_t run_tasks(type_hash task, const worker& work);
  // One line for each timer, response and call that keeps failing.
  std::vector<std::string> failures();

 private:
  std::string apply(std::string_view command);
  bool respond_to_cancelled();
  void deliver(const std::string& target, uint64_t caller, const numbered_entries& calls);

  const actor_description& program_;
  std::shared_ptr<machine> machine_;
  log_time now_;
  log_index next_{1};
};

}  // namespace troupe::entity_detail
