// Answers `read_entries` from the log, each as soon as the machine has applied its first entry.
//
// Part of the state_machine actor.
#pragma once

#include <functional>
#include <map>

#include "actors/protocol/context/node_context.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe {

class subscribers {
 public:
  using self_ptr = state_machine_actor::pointer;
  // Reads delay the log store's appends, so few run at once.
  static constexpr size_t max_requests = 256, max_reads = 2;
  static constexpr byte_count max_slice = MiB(16);

  // `usable`: whether the machine may be called now.
  subscribers(self_ptr self, const node_context& node, machine& of, std::function<bool()> usable)
      : self_(self), node_(node), hooks_(hooks_of(of)), usable_(std::move(usable)) {}

  // Takes the request that the actor is handling.
  void add(const read_entries& m);
  // The machine is usable, and has applied this much.
  void serve(log_index applied);
  void on_tick(const tick& t);

 private:
  struct request {
    uint64_t number;
    log_index from;
    byte_count most;
    instant until;
    route to;
  };

  void read(const request& r);
  void on_read(const request& r, entry_slice slice);
  entry_slice slice_of(const request& r, const log_slice& found, log_index applied) const;
  std::vector<std::string> commands_at(const batch& b, log_index at, std::string_view entry,
                                       const wrapper_hooks::effect_reader& read) const;
  void refuse(const request& r);

  self_ptr self_;
  const node_context& node_;
  const wrapper_hooks& hooks_;
  std::function<bool()> usable_;
  std::multimap<log_index, request> waiting_;
  log_index applied_;
  uint64_t requests_ = 0;
  size_t reading_ = 0;
  alarm expiry_;
};

}  // namespace troupe
