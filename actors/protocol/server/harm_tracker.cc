#include "actors/protocol/server/harm_tracker.h"

#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/core/suspect_table.h"

namespace troupe {

// The nodes resume in the order of their ids, and the victim last.
void harm_tracker::hear(const core::suspect& s) {
  const bool knows_handler =
      s.type != 0 && node_.format && !node_.format->name_of_type(s.type).empty();
  if (s.is != core::suspect::state::harmful || !knows_handler) return;
  const auto others = peers_.all();
  if (others.empty()) return;
  std::set<node_id> earlier;
  for (const auto& [id, peer] : others)
    if (id != s.at && (id < node_.id || s.at == node_.id)) earlier.insert(id);
  node_.policy->holds->add({s.type, s.at}, s.has_crashed, earlier, now());
  reported_[{s.type, s.at}] = now();
  renew_holds();
}

void harm_tracker::on_tick(const tick& t) {
  if (next_renewal_.on_tick(self_, t)) renew_holds();
}

void harm_tracker::renew_holds() {
  auto& holds = *node_.policy->holds;
  for (const auto& [harm, reported] : std::map(reported_))
    if (!awaits_victim(harm, reported) || !holds.renew(harm, now())) end_hold(harm);
  std::string problem;
  for (const auto& [harm, reported] : reported_)
    if (holds.victim_of(harm.type, now()) == harm.at)
      problem = absl::StrCat(node_.format->name_of_type(harm.type), " has hung or crashed node ",
                             harm.at.value, ", and is held back until that node runs again");
  problem_.set(problem);
  if (!reported_.empty()) next_renewal_.set(self_, now() + handler_holds::lifetime / 8);
}

void harm_tracker::end_hold(handler_holds::harm h) {
  reported_.erase(h);
  self_->send(machine_, handler_news{{.at = h.at, .type = h.type, .has_crashed = true}});
}

// An early answer proves nothing: a process that has crashed lives on for up to two seconds, and
// one that hangs repeats its report.
bool harm_tracker::awaits_victim(handler_holds::harm h, instant reported) {
  if (now() < reported + 3 * core::suspect_table::report_interval) return true;
  const auto victim = peers_.find(h.at);
  if (!victim) return members().nodes().contains(h.at) && h.at != node_.id;
  ask_peer(victim, status_request{}, [this, h, reported](const status&) {
    if (reported_.contains(h) && reported_.at(h) == reported) end_hold(h);
  });
  return true;
}

}  // namespace troupe
