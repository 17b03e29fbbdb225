// The messages that list the runs of a workflow, and the order of such a list.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "../../runtime/compat/inspect_std.h"
#include "keys.h"

namespace troupe {

// The first byte of a workflow's state, so that replicas know it without the program's code.
enum class run_phase : uint8_t { none, open, stopped, finished, failed, cancelled };

// Only the inspectors of CAF 1.x have that member, and they take no enum without this function.
template <class Inspector>
requires requires(Inspector& f) { f.end_associative_array(); }
bool inspect(Inspector& f, run_phase& phase) {
  auto number = static_cast<uint8_t>(phase);
  if (!f.value(number)) return false;
  if constexpr (Inspector::is_loading) phase = run_phase{number};
  return true;
}

// By the calendar of the shard's leader.
using run_time = std::chrono::sys_time<std::chrono::milliseconds>;

// Asks for the newest runs that meet all of its conditions.
struct list_runs {
  std::optional<run_phase> phase = {};
  std::string prefix = {};                         // of the key
  std::optional<run_time> from = {}, before = {};  // for the start
  std::string after = {};                          // the `next` of the previous page
  uint32_t limit = 100;

  friend auto inspect(auto& f, list_runs& m) {
    return TROUPE_FIELDS(f, m.phase, m.prefix, m.from, m.before, m.after, m.limit);
  }
};

struct run_summary {
  std::string key;
  run_phase phase = run_phase::none;
  // Times before cluster version 7 are not known.
  std::optional<run_time> started = {}, ended = {};
  std::string error = {};

  friend auto inspect(auto& f, run_summary& r) {
    return TROUPE_FIELDS(f, r.key, r.phase, r.started, r.ended, r.error);
  }
};

struct run_page {
  std::vector<run_summary> runs = {};
  std::optional<std::string> next = {};  // none: this is the last page

  friend auto inspect(auto& f, run_page& p) { return TROUPE_FIELDS(f, p.runs, p.next); }
};

namespace entity_detail {

inline constexpr std::array run_phase_names{"none",     "open",   "stopped",
                                            "finished", "failed", "cancelled"};
using run_counts = std::array<int64_t, run_phase_names.size()>;

// For a state of another type it means nothing.
inline run_phase phase_in(std::string_view state) {
  const auto first = state.empty() ? uint8_t{0} : static_cast<uint8_t>(state.front());
  return first < run_phase_names.size() ? run_phase{first} : run_phase::none;
}

// A position is `time_bytes_in_position` bytes for the start, and then the key. A list has its runs
// in the order of these bytes. A run without a time comes last, and meets no bound for it.
inline constexpr size_t time_bytes_in_position = 8;
std::string position_of_run(std::optional<run_time> started, std::string_view key);
// The `after` of the page that follows this run. Cursors have the order of their positions.
std::string cursor_of(const run_summary& run);

// The positions that a list may have.
struct position_range {
  std::string from, before;
};
// Precondition: check_listing accepts `m`.
position_range positions_in(const list_runs& m);
caf::error check_listing(const list_runs& m);

}  // namespace entity_detail
}  // namespace troupe

TROUPE_MESSAGE_TYPES(troupe::compat::first_test_type_id - 8, troupe::list_runs, troupe::run_page);
