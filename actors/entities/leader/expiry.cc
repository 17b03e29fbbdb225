#include "actors/entities/leader/expiry.h"

#include <algorithm>
#include <string>
#include <vector>

#include "actors/entities/replica/row_tables.h"

namespace troupe::entity_detail {
namespace {

// A record of table_of_ages, under the name of its type. These fields are in logs.
struct change_ages {
  struct mark {
    uint64_t change = 0, time = 0;  // no change up to this number is later than this log time
    friend auto inspect(auto& f, mark& m) { return f(m.change, m.time); }
  };

  uint64_t erased_up_to = 0;  // no entity has a change up to this number
  std::vector<mark> marks = {};
  friend auto inspect(auto& f, change_ages& a) { return f(a.erased_up_to, a.marks); }
};

class expiry_of_type {
 public:
  // The type must have a table.
  expiry_of_type(const shard_store& store, type_hash id)
      : store_(store), id_(id), type_(store.program().at(id)), table_(*store.table_of(id)) {
    const auto* all = store.table_of(table_of_ages());
    if (const auto found = all != nullptr ? all->find(type_.name) : std::nullopt)
      ages_ = codec::decode<change_ages>(found->bytes).value();
  }

  log_time due() const { return earlier_of(next_mark(), next_erasure()); }

  void add_step(outcome_maker& maker) {
    const auto now = maker.draft().now();
    if (!due() || due() > now) return;
    if (next_mark() && next_mark() <= now) {
      // The later mark stands for both, so a backlog of erasures only makes ages less exact.
      if (ages_.marks.size() == 2 * marks_per_lifetime) ages_.marks.pop_back();
      ages_.marks.push_back({table_.changes().last(), now.value});
    }
    if (next_erasure() && next_erasure() <= now) erase_some(maker);
    maker.add_record({table_of_ages(), type_.name}, codec::encode(ages_));
  }

 private:
  static constexpr size_t marks_per_lifetime = 64;

  log_time next_mark() const {
    constexpr uint64_t min_interval_ms = 1000;
    const auto& marks = ages_.marks;
    const auto marked = marks.empty() ? ages_.erased_up_to : marks.back().change;
    if (table_.size() == 0 || table_.changes().last() <= marked) return {};
    if (marks.empty()) return store_.asked().now().next();
    return log_time(marks.back().time +
                    std::max(type_.lifetime_ms / marks_per_lifetime, min_interval_ms));
  }

  log_time next_erasure() const {
    return ages_.marks.empty() ? log_time()
                               : log_time(ages_.marks.front().time + type_.lifetime_ms);
  }

  void erase_some(outcome_maker& maker) {
    const auto up_to = ages_.marks.front().change;
    auto left = store_.program().description().max_timers_per_batch;
    bool is_done = true;
    table_.changes().scan_stored(ages_.erased_up_to, [&](uint64_t change, const std::string& key) {
      if (change > up_to) return false;
      is_done = left-- != 0 && maker.take_turn(turns::source::expiry);
      if (!is_done) return false;
      maker.add_outcome({{id_, key}, {state_change::kind::erased}});
      ages_.erased_up_to = change;
      return true;
    });
    if (!is_done) return;
    ages_.erased_up_to = up_to;
    ages_.marks.erase(ages_.marks.begin());
  }

  const shard_store& store_;
  const type_hash id_;
  const entity_type& type_;
  const entity_table& table_;
  change_ages ages_;
};

bool expires(const shard_store& store, type_hash id) {
  return store.has_expiry() && store.program().at(id).lifetime_ms != 0 &&
         store.table_of(id) != nullptr;
}

}  // namespace

log_time next_expiry_step(const shard_store& store) {
  log_time first;
  for (const auto id : store.program().type_ids())
    if (expires(store, id)) first = earlier_of(first, expiry_of_type(store, id).due());
  return first;
}

void add_expiry_step(outcome_maker& maker) {
  const auto& store = maker.draft().store();
  for (const auto id : store.program().type_ids())
    if (expires(store, id)) expiry_of_type(store, id).add_step(maker);
}

}  // namespace troupe::entity_detail
