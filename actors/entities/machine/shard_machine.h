// The state machine of a shard. Its leader evaluates, and every replica applies the outcomes.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/entities/machine/shard_accounting.h"
#include "actors/entities/machine/shard_evaluator.h"
#include "actors/programs/library_machine.h"

namespace troupe::entity_detail {

class shard_machine : public library_machine {
 public:
  // With an empty `group`, the shard takes all keys. `program` must outlive the machine.
  shard_machine(const shard_program& program, const std::string& group,
                const std::shared_ptr<shard_accounting>& host);

  void apply(log_index first, frames_view commands, frames& results) override;
  void query(std::string_view question, frames& results) override;
  evaluated_commands evaluate_outcomes(moment now, const command_format::readers& members,
                                       frames_view commands) override;
  log_time due() const override;
  void set_leader(leader_id leader, bool follows_outage) override;
  bool has_no_news(std::string_view question, std::string_view result) const override;
  void set_time(log_time now) override;
  void set_clock(log_time now) override;
  void begin_new_cluster(log_index last) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status load(snapshot_parts snapshot) override;
  std::unique_ptr<digest_source> begin_digest() override;
  absl::StatusOr<bool> remove_erased() override;
  log_index unreadable_up_to() const override;
  std::shared_ptr<const command_format> format() const override;
  version_range supported_versions() const override { return store_.program().machine_versions(); }
  std::optional<operations> operation_counts() const override {
    return operations{.writes = applied_commands_, .keys = store_.entity_count()};
  }

 protected:
  // Call it when the whole state has been replaced.
  void on_new_state();
  void update_account() { account_.update(store_, library_.keys); }

  shard_account account_;
  shard_store store_;

 private:
  void apply_request(const message_entry& entry) override;
  void apply_own(const own_entry& entry) override;
  bool read(const message_entry& entry, std::string& result) const override {
    return run_read(store_, clock_, entry, result);
  }
  std::string problem() const override;
  std::string answer_own(const own_entry& entry) override;

  void apply_outcomes(std::string_view payload);
  void follow_agreed_types();
  // A snapshot or a digest may have met the failure, and neither ends the replica.
  void check_disk() const { store_.content().records->check(); }
  bool has_rows_erased_before(uint64_t entry) const;

  shard_evaluator evaluator_{store_, library_, account_.host().memory};
  log_time clock_;               // for reads
  outcome_entry applied_entry_;  // kept for the memory of its steps
  uint64_t applied_commands_ = 0;
  std::optional<uint64_t> removal_began_at_;  // an outcome_entry::number
};

}  // namespace troupe::entity_detail
