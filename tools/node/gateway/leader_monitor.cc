#include "tools/node/gateway/leader_monitor.h"

#include <utility>

namespace troupe::tools {

leader_monitor::leader_monitor(caf::io::broker* self, about_members& members, listeners tell)
    : self_(self), members_(members), tell_(std::move(tell)) {
  for (const auto port : {port_kind::clients, port_kind::sentinel})
    events_.emplace(port, members.master_names());
}

void leader_monitor::on_query(std::string_view name) {
  for (auto& [port, events] : events_) events.on_query(name, self_->clock().now());
}

void leader_monitor::start() {
  if (!std::exchange(started_, true)) poll();
}

void leader_monitor::poll() {
  members_.survey(
      about_members::scope::this_node, [this](const auto& answers) { on_status(answers.front()); },
      [this](const caf::error&) { poll_later(); });
}

void leader_monitor::on_status(const status& own) {
  constexpr std::chrono::milliseconds survey_interval(500);
  const bool is_settled = announced_ && working_leader(own) == announced_;
  if (is_settled && self_->clock().now() < surveyed_at_ + survey_interval) return poll_later();
  members_.survey(
      about_members::scope::all, [this](const auto& answers) { on_survey(answers); },
      [this](const caf::error&) { poll_later(); });
}

void leader_monitor::on_survey(const std::vector<status>& answers) {
  const auto now = surveyed_at_ = self_->clock().now();
  const auto view = members_.view_of(answers, port_kind::clients);
  const auto master = view.master();
  tell_.on_role(view.is_replica());
  for (auto& [port, events] : events_) {
    for (const auto& event : events.on_master(master, now)) tell_.on_event(port, event);
    for (const auto& event : events.on_instances(view.instances(port), now))
      tell_.on_event(port, event);
  }
  // Both ports hear of the same queries and masters, so they delay a switch alike.
  const bool is_announced = master && !events_.at(port_kind::clients).delays_switch();
  announced_ = is_announced ? answers.front().leader : node_id();
  poll_later();
}

void leader_monitor::poll_later() {
  self_->delayed_send(self_, std::chrono::milliseconds(100), leader_atom());
}

}  // namespace troupe::tools
