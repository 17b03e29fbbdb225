// Replaces the commands that were proposed to a shard by their outcomes. It keeps what a leader
// knows between evaluations, which is no part of the state.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/entities/leader/due_work.h"
#include "actors/entities/leader/outcome_encoder.h"
#include "actors/entities/leader/turns.h"
#include "actors/entities/replica/entity_memory.h"
#include "actors/programs/open_envelope.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe::entity_detail {

class shard_evaluator {
 public:
  // All arguments must outlive it.
  shard_evaluator(shard_store& store, const library_state& library, entity_memory& memory)
      : store_(store), library_(library), memory_(memory) {}

  // As wrapper_hooks::evaluate_outcomes and machine::due.
  evaluated_commands evaluate(machine::moment now, const command_format::readers& members,
                              frames_view commands);
  log_time due() const { return due_work_.due(store_); }

  void on_decision() { encoder_ = nullptr; }
  // A courier that has outlived its leadership withdraws only its own offer.
  void on_offer(const attempt_offer& offer) {
    if (!offer.max_running.empty() || offer.courier == offer_.courier) offer_ = offer;
  }
  // Another leader may have brought an entity to an equal state, and with other rows.
  void set_leader(leader_id leader) {
    if (std::exchange(leader_, leader) != leader) cache_.clear();
  }
  // What it has evaluated will not be applied, so it starts again from the applied state.
  void start_over();

 private:
  struct evaluations;

  void prepare_encoder(const command_format::readers& members);
  evaluated_commands outcomes_of(machine::moment now, frames_view commands);
  void add_replacement(evaluations& p, std::string_view command, frames& into);
  std::optional<std::string> evaluate_own(evaluations& p, const own_entry& entry);
  std::optional<std::string> evaluate_command(evaluations& p, shard_request what,
                                              const own_entry& entry);

  shard_store& store_;
  const library_state& library_;
  entity_memory& memory_;
  std::unique_ptr<outcome_encoder> encoder_;
  command_format::readers members_;  // for which the encoder was made
  open_envelope envelope_;
  due_work due_work_;
  turns turns_;
  attempt_offer offer_;
  leader_id leader_;
  // Each value may have a thread.
  entity_cache cache_{std::max<size_t>(8, 1024 / store_.program().shard_count())};
};

}  // namespace troupe::entity_detail
