// Timers and jobs as snapshots and digests have them: one list, in the order of their ids. There
// may be millions, so the list is made in small steps, between which the tables may change.
#pragma once

#include <string>

#include "actors/programs/effects/job_table.h"
#include "actors/programs/effects/timer_table.h"
#include "actors/programs/sessions/snapshot_section.h"

namespace troupe {

uint64_t saved_size_of_timer(uint64_t id, uint64_t due, const std::string& entry);

// `before`, and then the bytes of a timer_table::timers_by_id.
section_content save_timers(std::string before, const timer_table& timers, const job_table& jobs);
// The id, due time and type of each, between `before` and `after`.
byte_pieces outline_timers(std::string before, const timer_table& timers, const job_table& jobs,
                           std::string after);

}  // namespace troupe
