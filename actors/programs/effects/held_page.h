// What waits for an operator's release (agenda::is_held), page by page.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "actors/programs/effects/agenda.h"

namespace troupe {

struct held_item {
  enum class kind : uint8_t { timer, task, output, call };

  uint64_t id = 0;  // in the agenda
  kind what = kind::timer;
  std::string entry;
  uint64_t due = 0;         // the log time of a timer
  std::string target = {};  // of a call

  friend auto inspect(auto& f, held_item& i) { return f(i.id, i.what, i.entry, i.due, i.target); }
};

struct held_page {
  static constexpr size_t max_items = 1000;

  bool is_held = false;
  std::vector<held_item> items = {};  // in the order of their ids; none: the end

  friend auto inspect(auto& f, held_page& p) { return f(p.is_held, p.items); }
};

// The timers, outputs and calls after that id.
held_page held_timers_and_deliveries(const agenda& asked, uint64_t after_id);
// The timers and tasks after that id, for a program whose calls and other jobs stay within the
// cluster, and so go on.
held_page held_timers_and_tasks(const agenda& asked, uint64_t after_id,
                                absl::FunctionRef<bool(uint64_t job)> is_task);

}  // namespace troupe
