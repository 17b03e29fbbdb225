#include "actors/hosts/placement/move_runner.h"

#include <utility>

#include "absl/strings/escaping.h"
#include "actors/hosts/placement/announcement_json.h"
#include "actors/hosts/placement/announcer.h"
#include "proto/trace.h"

namespace troupe::planning {

void move_runner::set_waiting(const std::vector<replica_move>& moves) {
  queue_.set_waiting(moves);
  begin_waiting();
}

void move_runner::cancel(const std::string& group) {
  queue_.cancel(group);
  running_.erase(group);
}

void move_runner::cancel_all() {
  queue_.set_waiting({});
  for (const auto& [group, m] : std::exchange(running_, {})) queue_.cancel(group);
}

void move_runner::on_tick(const tick& t) {
  for (const auto& [group, m] : running_)
    if (m->next_look.on_tick(self_, t)) look(m);
}

void move_runner::begin_waiting() {
  while (const auto next = queue_.begin_next(now())) {
    const running_move begun{{*next, queue_.stall_timeout(next->group), now()}};
    look(running_[next->group] = std::make_shared<running_move>(begun));
  }
}

void move_runner::look(const move_ptr& m) {
  const auto& what = m->steps.move();
  auto asked = what.voters;
  asked.insert({what.from, what.to});
  hosts_.survey(asked, what.group, std::chrono::seconds(1),
                [this, weak = std::weak_ptr(m)](host_survey found) {
                  found.find_foreign(found);
                  if (const auto running = weak.lock()) take_step(running, found);
                });
}

void move_runner::take_step(const move_ptr& m, const host_survey& found) {
  const auto step = m->steps.next(found, now());
  if (const auto* end = std::get_if<absl::Status>(&step)) return finish(m->steps.move(), *end);
  const auto* order = std::get_if<move_steps::order>(&step);
  if (order == nullptr) return look_later(*m);
  const auto on_reply = [this, weak = std::weak_ptr(m),
                         host = order->host](const admin_reply& reply) {
    const auto running = weak.lock();
    if (!running) return;
    const auto status = running->steps.on_reply(host, reply);
    if (!status.ok()) return finish(running->steps.move(), status);
    look_later(*running);
  };
  if (!hosts_.ask(order->host, order->request, on_reply)) look_later(*m);
}

void move_runner::finish(const replica_move& m, const absl::Status& result) {
  if (result.ok())
    TROUPE_EVENT(info) << "moved " << text_of(to_proto(m));
  else
    TROUPE_EVENT(warn) << "could not move " << text_of(to_proto(m)) << ": "
                       << absl::CHexEscape(result.message());
  queue_.finish(m.group, result, now());
  running_.erase(m.group);
  begin_waiting();
}

}  // namespace troupe::planning
