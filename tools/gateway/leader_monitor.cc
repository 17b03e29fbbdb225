#include "tools/gateway/leader_monitor.h"

#include <utility>

namespace troupe::tools {

leader_monitor::leader_monitor(caf::io::broker* self, about_members& members, listeners tell)
    : self_(self), members_(members), tell_(std::move(tell)), events_(members.master_names()) {}

void leader_monitor::start() {
  if (!std::exchange(started_, true)) poll();
}

void leader_monitor::poll() {
  members_.survey(
      about_members::scope::this_node, [this](const auto& answers) { on_status(answers.front()); },
      [this](const caf::error&) { poll_later(); });
}

void leader_monitor::on_status(const status& own) {
  const node_id leader = working_leader(own);
  if (!leader) return on_survey({own});
  if (leader == announced_) return poll_later();
  members_.survey(
      about_members::scope::all, [this](const auto& answers) { on_survey(answers); },
      [this](const caf::error&) { poll_later(); });
}

void leader_monitor::on_survey(const std::vector<status>& answers) {
  const sentinel_view view(answers, port_kind::clients);
  tell_.on_role(view.is_replica());
  for (const auto& event : events_.on_master(view.master(), self_->clock().now()))
    tell_.on_event(event);
  announced_ = view.master() && !events_.delays_switch() ? answers.front().leader : node_id();
  poll_later();
}

void leader_monitor::poll_later() {
  self_->delayed_send(self_, std::chrono::milliseconds(100), leader_atom());
}

}  // namespace troupe::tools
