// The output_courier actor: delivers the outputs of a replicated actor while this node leads.
//
// It takes the oldest outputs from the machine and sends each to the receiver as a request. When
// the receiver has responded, it writes an acknowledgement into the log. So after a failover the
// next courier repeats what may not have arrived.
#pragma once

#include <set>

#include "actors/programs/description/own_entries.h"
#include "actors/programs/effects/courier.h"

namespace troupe {

class output_courier final : public courier {
 public:
  output_courier(caf::actor_config& config, raft node, const actor_description* program,
                 caf::actor receiver);

  const char* name() const override { return "courier"; }
  void on_exit() override;

 private:
  // The outputs of one answer, and positions in them.
  struct batch_state {
    uint64_t life = 0;
    numbered_entries outputs;
    size_t sent = 0;
    size_t oldest = 0;          // without a response
    std::set<size_t> answered;  // after `oldest`
    size_t in_flight = 0;
    std::optional<std::string> failure;
    duration longest_wait{};  // for a response
  };

  std::optional<wanted_work> wanted() const override;
  void resume_deliveries() override;
  bool deliver(std::string_view result) override;
  std::string describe(const std::string& to) const override { return to; }

  void send_more();
  void on_response(size_t position, instant sent, const caf::error& error);
  void acknowledge();
  void end_batch();
  void adjust_timeout(duration longest_wait);

  caf::actor receiver_;
  uint64_t delivered_ = 0, acknowledged_ = 0;  // ids of outputs
  batch_state batch_;
  duration response_timeout_;
  bool is_probing_ = false;  // after a failure, outputs go one at a time until one succeeds
};

}  // namespace troupe
