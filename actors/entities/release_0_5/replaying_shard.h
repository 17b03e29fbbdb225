// A shard that also replays the log of release 0.5.0, which has requests: each replica runs their
// handlers. Such a log has outcomes from its first decision of cluster version 5 on, which every
// leader makes before it takes a command.
#pragma once

#include <memory>

#include "actors/entities/machine/shard_machine.h"

namespace troupe::entity_detail {

class replaying_shard final : public shard_machine {
 public:
  replaying_shard(const shard_program& program, const std::string& group,
                  const std::shared_ptr<shard_accounting>& host);
  ~replaying_shard() override;

  void apply(log_index first, frames_view commands, frames& results) override;
  void set_time(log_time now) override;
  log_time due() const override;
  void migrate(machine_version to) override;
  absl::Status load(snapshot_parts snapshot) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  std::unique_ptr<digest_source> begin_digest() override;

 private:
  class request_machine;

  std::unique_ptr<request_machine> make_request_machine();
  void end_requests(log_index decision);

  std::unique_ptr<request_machine> requests_;  // null unless the state has the old form
};

}  // namespace troupe::entity_detail
