#include "actors/entities/leader/turns.h"

#include <functional>
#include <utility>

#include "actors/protocol/recorder/machine_activity.h"

namespace troupe::entity_detail {

// A cycle ends with an evaluation that had time for all backlogs that were still to be served.
// A front or courier needs a moment to offer its work again, so the cycle waits for it.
void turns::begin_evaluation() {
  constexpr size_t max_backlogs = 1024, max_waits = 64;
  if (of_backlogs_.is_cut_short) {
    served_.insert(of_backlogs_.last);
    waiting_.erase(of_backlogs_.last);
    waits_ = 0;
  } else if (waiting_.empty() || ++waits_ == max_waits) {
    served_.clear();
    waiting_.clear();
  }
  if (backlogs_.size() == max_backlogs) *this = {};
  if (of_others_.is_cut_short) backlogs_.insert(of_others_.last);
  of_backlogs_ = of_others_ = {};
  running_ = nullptr;
}

bool turns::take(source kind, std::string_view name) {
  const auto now = machine_activity::now();
  if (auto* ended = std::exchange(running_, nullptr)) ended->used += now - since_;
  const auto asking = std::hash<std::string_view>()(name) + static_cast<size_t>(kind);
  if (served_.contains(asking)) return false;
  auto& own = backlogs_.contains(asking) ? of_backlogs_ : of_others_;
  own.is_cut_short = own.used >= machine_activity::time_slice::length;
  if (own.is_cut_short && &own == &of_backlogs_) waiting_.insert(asking);
  if (own.is_cut_short) return false;
  waiting_.erase(asking);
  own.last = asking;
  running_ = &own;
  since_ = now;
  return true;
}

}  // namespace troupe::entity_detail
