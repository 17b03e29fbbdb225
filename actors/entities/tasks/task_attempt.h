// One attempt of a task, as its courier has made it.
#pragma once

#include <atomic>
#include <string>

#include "actors/entities/program/outcome.h"
#include "actors/protocol/messages/task_messages.h"

namespace troupe::entity_detail {

// For so long after the end of its attempt, a result is still of use.
inline constexpr std::chrono::hours late_result_timeout{1};

struct task_attempt {
  bool is_suspect() const { return doubts >= attempt_record::suspect_from; }
  bool is_begun_by_leader() const { return id == attempt_id::by_offer_of(id.courier); }
  bool runs_alone() const { return doubts >= attempt_record::alone_from; }

  caf::actor_addr courier;
  attempt_id id;
  // These three are as in due_task.
  uint64_t agenda_id = 0, failed_attempts = 0, doubts = 0;
  type_hash type = 0, wrapper = 0, owner = 0;  // of the task, its task_of, and its entity
  std::string task_id, body;
  // It is set for the function, whose thread has no mailbox.
  mutable std::atomic<bool> should_stop = false;
};

}  // namespace troupe::entity_detail
