// The state machine of a shard. Its leader evaluates, and every replica applies the outcomes.
#pragma once

#include <memory>
#include <string>

#include "actors/entities/machine/shard_evaluator.h"
#include "actors/replicated/library_machine.h"

namespace troupe::entity_detail {

class shard_machine final : public library_machine {
 public:
  // `memory` is that of the host's entities, and must outlive the machine.
  shard_machine(const shard_identity& identity, entity_memory& memory, const log_context& context)
      : library_machine(identity.program.description(), context),
        store_(identity, library_, context_),
        evaluator_(store_, library_, memory) {}

  // Replaces the whole state by that after the entry `last`.
  void set_state(library_state library, shard_content content, log_index last);
  const shard_store& store() const { return store_; }

  void apply(log_index first, frames_view commands, frames& results) override;
  void evaluate(moment now, frames_view commands, frames& replacements) override {
    evaluator_.evaluate(now, commands, replacements);
  }
  log_time due() const override;
  void set_time(log_time now) override;
  void set_clock(log_time now) override;
  void begin_new_cluster(log_index last) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status load(snapshot_parts snapshot) override;
  std::unique_ptr<digest_source> begin_digest() override;
  log_index unreadable_up_to() const override;

 private:
  void apply_request(const message_entry& entry) override;
  void apply_own(const own_entry& entry) override;
  bool read(const message_entry& entry, std::string& result) const override {
    return run_read(store_, clock_, entry, result);
  }
  std::string problem() const override;
  bool takes_late_responses() const override { return store_.sets_calls_aside(); }
  std::string answer_own(const own_entry& entry) override;

  void apply_outcomes(std::string_view payload);
  void follow_agreed_types();

  shard_store store_;
  shard_evaluator evaluator_;
  log_time clock_;               // for reads
  outcome_entry applied_entry_;  // kept for the memory of its steps
};

}  // namespace troupe::entity_detail
