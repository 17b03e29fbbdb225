// The runs that have started or joined a run, and have not been told its end.
#pragma once

#include <optional>
#include <utility>

#include "actors/entities/workflows/run_store.h"

namespace troupe::entity_detail {

class run_waiters {
 public:
  // `store` must outlive it.
  explicit run_waiters(run_store& store) : store_(store) {}

  size_t size() const { return head_.parents.size() + head_.waiter_rows; }
  bool contains(const entity_id& run) const {
    return head_.parents.contains(run) || (head_.waiter_rows != 0 && store_.find_item(key_of(run)));
  }

  void add(const entity_id& run) {
    if (contains(run)) return;
    auto in_state = size_of(run);
    for (const auto& other : head_.parents) in_state += size_of(other);
    if (in_state <= store_.room_in_state()) {
      head_.parents.insert(run);
    } else {
      store_.put_item(key_of(run), {});
      ++head_.waiter_rows;
    }
  }
  void remove(const entity_id& run) {
    if (head_.parents.erase(run) == 0 && store_.erase_item(key_of(run))) --head_.waiter_rows;
  }
  // Removes any of them; nullopt if there is none.
  std::optional<entity_id> take() {
    if (!head_.parents.empty())
      return std::move(head_.parents.extract(head_.parents.begin()).value());
    if (head_.waiter_rows == 0) return std::nullopt;
    const auto found = store_.first_items(journal_item::kind::waiter, std::nullopt, 1);
    if (found.empty()) {  // an import may have any journal
      head_.waiter_rows = 0;
      return std::nullopt;
    }
    entity_id run{std::get<1>(found.front().first), std::get<3>(found.front().first)};
    remove(run);
    return run;
  }

 private:
  static size_t size_of(const entity_id& run) { return 16 + run.key.size(); }
  static journal_item::key key_of(const entity_id& run) {
    return {journal_item::kind::waiter, run.type, 0, run.key};
  }

  run_store& store_;
  journal& head_ = store_.head();
};

}  // namespace troupe::entity_detail
