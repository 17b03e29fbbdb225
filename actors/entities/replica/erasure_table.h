// The keys whose entity was erased while responses to it were outstanding, by which a response
// knows that it is for an earlier entity. Replicated state, from cluster version 6 on.
#pragma once

#include <map>
#include <set>
#include <utility>

#include "actors/entities/program/shard_messages.h"

namespace troupe::entity_detail {

class erasure_table {
 public:
  // Whether this call or task belongs to an entity that was erased.
  bool is_earlier(const entity_id& key, uint64_t id) const {
    const auto found = erased_.find(key);
    return (found != erased_.end() && id <= found->second) ||
           (!follow_ups_.empty() && follow_ups_.contains({key, id}));
  }

  // All ids of this key up to that one do.
  bool has(const entity_id& key) const { return erased_.contains(key); }
  void add(const entity_id& key, uint64_t up_to) {
    if (erased_.insert_or_assign(key, up_to).second) key_bytes_ += key.key.size();
  }
  void forget(const entity_id& key) { key_bytes_ -= erased_.erase(key) * key.key.size(); }

  // So does what the response to one of them has asked for, such as a refund.
  void add_follow_up(const entity_id& key, uint64_t id) { follow_ups_.emplace(key, id); }
  void on_response(const entity_id& key, uint64_t id) {
    if (!follow_ups_.empty()) follow_ups_.erase({key, id});
  }

  // A call that its target has set aside is in no queue of this shard, so it is noted here. See
  // late_response_step.
  void toggle_late_response(const entity_id& caller, uint64_t id) {
    if (late_.erase({caller, id}) == 0) late_.emplace(caller, id);
  }
  bool awaits_late_response(const entity_id& caller) const {
    const auto first = late_.lower_bound({caller, 0});
    return first != late_.end() && first->first == caller;
  }

  bool empty() const { return erased_.empty() && follow_ups_.empty() && late_.empty(); }
  size_t bytes() const {
    constexpr size_t overhead = 96;
    return key_bytes_ + overhead * (erased_.size() + follow_ups_.size() + late_.size());
  }
  // Call it after `inspect` has loaded the table.
  void recount() {
    for (const auto& [key, up_to] : erased_) key_bytes_ += key.key.size();
  }
  friend auto inspect(auto& f, erasure_table& t) { return f(t.erased_, t.follow_ups_, t.late_); }

 private:
  std::map<entity_id, uint64_t> erased_;
  std::set<std::pair<entity_id, uint64_t>> follow_ups_, late_;
  size_t key_bytes_ = 0;  // derived
};

}  // namespace troupe::entity_detail
