#include "actors/entities/program/run_listing.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "actors/protocol/messages/errors.h"

namespace troupe::entity_detail {
namespace {

uint64_t age_rank(std::optional<run_time> started) {
  return INT64_MAX - std::max<int64_t>(started.value_or(run_time()).time_since_epoch().count(), 0);
}

std::string bytes_of_rank(uint64_t rank) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(rank >> shift);
  return bytes;
}

// A date such as 20300131 would count as milliseconds, and the wrong runs might be erased.
bool is_plausible(std::optional<run_time> bound) {
  const auto begin_of = [](int year) {
    return std::chrono::sys_days(std::chrono::year(year) / 1 / 1);
  };
  return !bound || (*bound >= begin_of(2000) && *bound < begin_of(2200));
}

bool is_cursor(const std::string& text) {
  const auto is_digit = [](char c) { return absl::ascii_isxdigit(c) && !absl::ascii_isupper(c); };
  return text.size() % 2 == 0 && text.size() / 2 > time_bytes_in_position &&
         text.size() / 2 <= time_bytes_in_position + entity_limits::key_bytes &&
         std::ranges::all_of(text, is_digit);
}

std::string position_at(const std::string& cursor) {
  std::string position;
  for (size_t at = 0; at < cursor.size(); at += 2)
    position += static_cast<char>(std::stoi(cursor.substr(at, 2), nullptr, 16));
  return position;
}

}  // namespace

std::string position_of_run(std::optional<run_time> started, std::string_view key) {
  return bytes_of_rank(age_rank(started)).append(key);
}

std::string cursor_of(const run_summary& run) {
  return absl::BytesToHexString(position_of_run(run.started, run.key));
}

position_range positions_in(const list_runs& m) {
  constexpr run_time first_time(std::chrono::milliseconds(1));
  const auto from =
      m.from || m.before ? std::max(m.from.value_or(first_time), first_time) : run_time();
  position_range range{m.before ? bytes_of_rank(age_rank(m.before) + 1) : "",
                       bytes_of_rank(age_rank(from) + 1)};
  if (!m.after.empty()) range.from = std::max(range.from, position_at(m.after) + '\0');
  return range;
}

caf::error check_listing(const list_runs& m) {
  if (m.phase == run_phase::none) return make_error(raft_errc::invalid, "phase: no run has `none`");
  if (!is_plausible(m.from) || !is_plausible(m.before))
    return make_error(
        raft_errc::invalid,
        "from, before: expected a time from 2000 to 2199, such as 2030-01-31T12:00:00Z");
  if (!m.after.empty() && !is_cursor(m.after))
    return make_error(raft_errc::invalid, "after: it must be the `next` of an earlier page");
  return check_listing(list_entities{.prefix = m.prefix, .limit = m.limit});
}

}  // namespace troupe::entity_detail
