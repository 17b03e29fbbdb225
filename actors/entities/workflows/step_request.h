// What the function of a workflow asks of a step, and what the step's target answers.
#pragma once

#include <optional>
#include <string>

#include "../../programs/effects/timer_delay.h"
#include "journal.h"

namespace troupe::entity_detail {

struct step_request {
  journal_step::kind what = journal_step::kind::call;
  std::string name;
  entity_id target = {};
  // Of a call, task or child: the program's message, and its wrapper.
  type_hash wrapper = 0;
  machine_version since = {};
  const codec::schema* schema = nullptr;
  std::string message = {};
  timer_delay delay = {};
  bool may_be_deadline = false;  // a timer, and no `sleep`
};

// The response to a call or a task, or the end of a child.
struct step_answer {
  uint64_t effect = 0;
  const std::string* schema = nullptr;
  std::optional<std::string> value = {};
  // These two are as in a response.
  std::string error = {};
  bool is_result_lost = false;
  uint16_t http_status = 0;  // of a child's error; the text of any other has its status
};

}  // namespace troupe::entity_detail
