#include "actors/protocol/server/suspect_reporter.h"

#include "actors/core/suspect_table.h"

namespace troupe {

void suspect_reporter::on_news(const handler_news& m) {
  harms_.hear(m.request);
  if (m.request.fingerprint == 0) return;  // a hold from before this node's restart
  report_ = std::make_shared<report>(report{m, now() + core::suspect_table::lifetime, {node_.id}});
  send_report();
  if (!set_hang(m.hang)) return;
  show_(hang_.empty() ? machine_state() : machine_state{true, hang_, machine_state::cause::hung});
}

// Returns whether that is a change.
bool suspect_reporter::set_hang(const std::string& why) {
  if (std::exchange(hang_, why) == why) return false;
  problem_.set(why);
  node_.board->post([&](metrics& m) { m.hang = why; });
  return true;
}

void suspect_reporter::on_tick(const tick& t) {
  if (next_attempt_.on_tick(self_, t)) send_report();
  harms_.on_tick(t);
}

// After a start the links are not up yet, and the report must arrive before an election ends.
void suspect_reporter::send_report() {
  const status_request warning{.suspect = report_->news.request, .cluster = voter_.cluster()};
  bool is_open = false;
  for (const auto& [id, peer] : peers_.all()) {
    if (report_->warned.contains(id)) continue;
    is_open = true;
    ask_peer(peer, warning, [of = report_, id = id](const status&) { of->warned.insert(id); });
  }
  if (is_open && now() < report_->until)
    return next_attempt_.set(self_, now() + timing().heartbeat_interval);
  next_attempt_.cancel();
  report_ = nullptr;
}

}  // namespace troupe
