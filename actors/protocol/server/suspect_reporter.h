// Warns the other members of a request that is slow here, hangs or has crashed, and takes this node
// out of service while it hangs.
//
// Part of the server actor.
#pragma once

#include <functional>
#include <memory>
#include <set>

#include "actors/protocol/board/problem_slot.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/harm_tracker.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class suspect_reporter : server_part {
 public:
  suspect_reporter(const server_part& base, state_machine_actor machine,
                   std::function<void(const machine_state&)> show)
      : server_part(base), show_(std::move(show)), harms_(base, std::move(machine)) {}

  void on_news(const handler_news& m);
  void on_warning(const core::suspect& of_member) { harms_.hear(of_member); }
  // The machine's own news prove that it does not hang.
  void on_machine_state() { set_hang(""); }
  bool hangs() const { return !hang_.empty(); }
  void on_tick(const tick& t);

 private:
  struct report {
    handler_news news;
    instant until;
    std::set<node_id> warned = {};
  };

  bool set_hang(const std::string& why);
  void send_report();

  const std::function<void(const machine_state&)> show_;
  harm_tracker harms_;
  std::shared_ptr<report> report_;  // the newest, until all members have it
  alarm next_attempt_;
  std::string hang_;
  problem_slot problem_{node_.board};
};

}  // namespace troupe
