#include "actors/protocol/recorder/harm_record.h"

#include <algorithm>
#include <chrono>
#include <ranges>

namespace troupe {
namespace {

// A mark, and the node that was harmed. The mark is a fingerprint, or stands for a hold.
using harm_slot = decltype(harmful_requests::newest)::value_type;

uint64_t mark_of_hold(uint32_t type) { return uint64_t{type} << 1; }
uint32_t type_of_hold(uint64_t mark) { return static_cast<uint32_t>(mark >> 1); }
bool is_hold(uint64_t mark) { return mark != 0 && (mark & fingerprint_bit) == 0; }

}  // namespace

void harm_record::note(const core::suspect& s) {
  const bool has_hold = s.has_crashed && s.type != 0;
  if (s.is == core::suspect::state::returned) {
    const harm_slot ended(has_hold ? mark_of_hold(s.type) : s.fingerprint, s.at);
    std::ranges::replace(file_.access().harmful.newest, ended, harm_slot());
  } else if (s.is == core::suspect::state::harmful) {
    add(s.fingerprint, s.at);
    if (has_hold) add(mark_of_hold(s.type), s.at);
  }
}

// All requests share one time of expiry, which each new mark puts off.
void harm_record::add(uint64_t mark, node_id at) {
  auto& [until, newest] = file_.access().harmful;
  const auto now = std::chrono::system_clock::now();
  const auto is_request = [](const harm_slot& slot) { return !is_hold(slot.first); };
  if (now > until) std::ranges::replace_if(newest, is_request, harm_slot());
  until = std::chrono::floor<std::chrono::seconds>(now + core::suspect_table::lifetime);
  const harm_slot added(mark, at);
  if (std::ranges::count(newest, added) != 0) return;
  // It takes the first free slot, or else that of the oldest.
  const auto slot = std::find(newest.begin(), newest.end() - 1, harm_slot());
  std::shift_right(newest.begin(), slot + 1, 1);
  newest.front() = added;
}

harm_record::recalled harm_record::recall(bool has_failed) {
  constexpr auto harmful = core::suspect::state::harmful;
  const auto before = std::exchange(file_.access().harmful, {});
  const bool keeps_requests = has_failed || std::chrono::system_clock::now() <= before.until;
  recalled found;
  for (const auto& [mark, node] : std::views::reverse(before.newest)) {
    if (!is_hold(mark) && (mark == 0 || !keeps_requests)) continue;
    if (is_hold(mark))
      found.holds.push_back(
          {.at = node, .is = harmful, .type = type_of_hold(mark), .has_crashed = true});
    else
      found.requests.push_back({node, mark, {}, harmful});
    add(mark, node);
  }
  return found;
}

}  // namespace troupe
