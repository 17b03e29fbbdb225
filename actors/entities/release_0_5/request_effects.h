// How release 0.5.0 limits and applies what a handler has done. Frozen: old logs replay by it.
#pragma once

#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

class request_effects final : public effect_limits {
 public:
  request_effects(shard_content& content, agenda& asked, const shard_program& program)
      : content_(content), asked_(asked), program_(program) {}

  bool is_full(queue_id calls, const entity_id& caller) const override;
  caf::error check_task() const override;

  void apply(entity_outcome o);
  // The call with this id no longer waits.
  void on_response(uint64_t id);

 private:
  void end_event(const entity_id& entity, event_end event);
  void add_call(entity_effect call);
  void cancel_timer(const entity_id& owner, uint64_t id);
  void erase(const entity_id& entity);
  entity_table& table_of(type_hash type);

  shard_content& content_;
  agenda_index& index_ = content_.index;
  agenda& asked_;
  const shard_program& program_;
};

}  // namespace troupe::entity_detail
