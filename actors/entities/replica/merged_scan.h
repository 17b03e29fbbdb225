// Scans records with changes on top of them that are not applied yet.
#pragma once

#include <iterator>
#include <string_view>

#include "actors/entities/replica/entity_table.h"

namespace troupe::entity_detail {

// `changes` is a std::map by entity_id. `state_in` gives an optional entity_table::stored for one
// of its values, and `scan_below` takes a visitor for the records of the range. The range has an
// end.
void scan_merged(const auto& changes, type_hash type, const key_range& range, auto state_in,
                 auto scan_below, entity_table::visitor visit) {
  if (range.is_empty()) return;
  auto first = changes.lower_bound({type, range.from});
  auto last = changes.lower_bound({type, range.before});
  bool goes_on = true;
  const auto take_change = [&] {
    const auto& [record, change] = range.is_backward ? *--last : *first++;
    if (const auto state = state_in(change)) goes_on = visit(record.key, *state);
  };
  scan_below([&](std::string_view key, const entity_table::stored& state) {
    while (goes_on && first != last) {
      const auto& next = (range.is_backward ? std::prev(last) : first)->first.key;
      if (range.is_backward ? next < key : next > key) break;
      take_change();
      if (next == key) return goes_on;
    }
    return goes_on = goes_on && visit(key, state);
  });
  while (goes_on && first != last) take_change();
}

}  // namespace troupe::entity_detail
