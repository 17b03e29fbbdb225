#include "actors/protocol/recorder/replay_check.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"

namespace troupe {

replay_check::replay_check(recorder in, std::vector<core::result_mark> expected,
                           machine_activity& activity, const node_config& config)
    : recorder_(std::move(in)),
      history_(recorder_.access().marks, std::move(expected)),
      activity_(activity),
      config_(config) {
  activity_.collect_types(is_replaying());
}

std::optional<replay_check::difference> replay_check::add(const log_tail& end, uint64_t checksum) {
  std::optional<difference> found;
  const auto first = history_.verified().next();
  if (const auto entries = history().add(end, checksum)) found = describe(*entries);
  if (found && found->is_accepted && std::exchange(has_accepted_, true)) found.reset();
  if (history_.verified() == end.last.index) activity_.collect_types(is_replaying());
  if (found && !found->is_accepted)
    recorder_.access().refused_from = first;
  else if (!is_replaying() && std::exchange(has_accepted_, false))
    history_.begin_series();
  return found;
}

std::string replay_check::why_tainted(log_index stored) {
  auto& refused = recorder_.access().refused_from;
  if (stored < refused || stored <= config_.accept_replay) refused = {};
  if (!refused) return "";
  return absl::StrCat(
      "the machine's own files have the effects of a replay that differed from entry ",
      refused.value, " on. Delete them, and start the previous program");
}

void replay_check::jump_to(const log_tail& end) {
  history().jump_to(end);
  start_ = end.last.index;
  activity_.collect_types(is_replaying());
}

// An operator who skips an entry has asked for other results from there on.
replay_check::difference replay_check::describe(const core::entry_range& entries) const {
  const auto types = activity_.collected_types();
  auto text =
      absl::StrCat("the replay of ", entries.text(), types.empty() ? "" : " (" + types + ")",
                   " gives other results or effects than before");
  const auto& skipped = config_.skip_entries;
  if (entries.last <= config_.accept_replay ||
      skipped.upper_bound(start_) != skipped.upper_bound(entries.last))
    return {text + ", which the options accept", true};
  return {absl::StrCat(text,
                       ": a rule or an initial value has changed without a machine version, or a "
                       "handler is not deterministic. ",
                       "Start the program that applied them, and give the change a version. ",
                       "To let this program's results count instead, add --troupe.accept-replay=",
                       history_.replay_end().value)};
}

std::vector<core::result_mark> replay_check::marks_after(log_index index) const {
  constexpr ptrdiff_t earlier = 8;
  auto marks = recorder_.access().marks.sorted();
  const auto later = std::ranges::upper_bound(marks, index, {}, &core::result_mark::at);
  marks.erase(marks.begin(), later - std::min(earlier, later - marks.begin()));
  return marks;
}

}  // namespace troupe
