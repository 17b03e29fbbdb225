#include "actors/entities/release_0_5/request_effects.h"

#include <utility>

#include "actors/protocol/messages/errors.h"
#include "proto/check.h"

namespace troupe::entity_detail {

// Each target has an equal share of the waiting calls, whoever has made them.
bool request_effects::is_full(queue_id calls, const entity_id& /*caller*/) const {
  const auto& target = target_of(calls);
  const auto& extra = index_.extra_calls;
  const auto waiting =
      asked_.calls().count(target) + (extra.contains(target) ? extra.at(target) : 0);
  return waiting >= entity_write::max_waiting_calls / program_.shard_count();
}

caf::error request_effects::check_task() const {
  return make_error(raft_errc::not_ready, "a task requires cluster version 5");
}

void request_effects::apply(entity_outcome o) {
  if (o.event) end_event(o.entity, *std::move(o.event));
  if (o.state.how == state_change::kind::whole)
    table_of(o.entity.type).put(o.entity.key, o.state.bytes);
  for (auto& effect : o.effects) {
    if (effect.is_call()) {
      add_call(std::move(effect));
    } else {
      const auto id = asked_.add_timer(log_time(effect.due), std::move(effect.entry));
      index_.pending[{o.entity, id}] = id;
    }
  }
  for (const auto id : o.cancelled) cancel_timer(o.entity, id);
  if (o.erases()) erase(o.entity);
}

entity_table& request_effects::table_of(type_hash type) {
  return content_.table_for(type, program_.at(type).schema);
}

// The state has no text of an error, since that may differ between the replicas.
void request_effects::end_event(const entity_id& entity, event_end event) {
  if (event.is_timer) index_.pending.erase({entity, event.id});
  if (!event.retry) {
    index_.failing.erase(event.id);
    return;
  }
  const auto again = asked_.add_timer(log_time(event.retry->due), std::move(event.retry->entry));
  if (event.is_timer) index_.pending[{entity, event.id}] = again;
  if (!event.error.empty()) index_.failing[event.id] = {program_.at(entity.type).name, entity.key};
}

// A large call counts as several. The index has how many more, by its id and in sum by its target.
void request_effects::add_call(entity_effect call) {
  const auto extra = counted_size_of_call(program_, call.entry) / entity_write::bytes_per_call;
  const auto& target = target_of(call.queue);
  const auto id = asked_.add_call(target, std::move(call.entry));
  if (extra == 0) return;
  index_.large_calls[id] = {target, extra};
  index_.extra_calls[target] += extra;
}

void request_effects::on_response(uint64_t id) {
  const auto call = index_.large_calls.find(id);
  if (call == index_.large_calls.end()) return;
  const auto& [target, extra] = call->second;
  auto& sum = index_.extra_calls[target];
  TROUPE_CHECK(sum >= extra, "the sum of a target includes each of its large calls");
  sum -= extra;
  if (sum == 0) index_.extra_calls.erase(target);
  index_.large_calls.erase(id);
}

void request_effects::cancel_timer(const entity_id& owner, uint64_t id) {
  asked_.cancel_timer(std::as_const(index_.pending).at({owner, id}));
  index_.pending.erase({owner, id});
  index_.failing.erase(id);
}

void request_effects::erase(const entity_id& entity) {
  table_of(entity.type).erase(entity.key, served_time(asked_.now().value));
  for (;;) {
    const auto first = index_.pending.lower_bound({entity, 0});
    if (first == index_.pending.end() || first->first.first != entity) return;
    cancel_timer(entity, first->first.second);
  }
}

}  // namespace troupe::entity_detail
