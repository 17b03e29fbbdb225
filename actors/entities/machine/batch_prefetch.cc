#include "actors/entities/machine/batch_prefetch.h"

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "actors/entities/machine/shard_format.h"
#include "actors/entities/program/shard_requests.h"

namespace troupe::entity_detail {
namespace {

using keys_by_table = std::map<type_hash, std::vector<std::string>>;

// What cannot be decoded is left out. Its error comes when it is run or applied.
void prefetch(const shard_store& store, frames_view commands, const auto& add_keys_of) {
  if (!store.content().records->is_on_disk() || commands.size() < 2) return;
  keys_by_table all;
  for (const auto command : commands)
    if (const auto entry = parse_entry(command)) add_keys_of(*entry, all);
  for (const auto& [type, keys] : all)
    if (const auto* table = store.table_of(type)) table->prefetch(keys);
}

}  // namespace

void prefetch_for_requests(const shard_store& store, frames_view commands) {
  prefetch(store, commands, [&](const message_entry& entry, keys_by_table& into) {
    const auto add = [&](const auto& request) {
      if (const auto m = store.program().address(request)) into[m->to.type].push_back(m->to.key);
    };
    if (const auto own = own_entry_in(entry); !own)
      add(entry);
    else if (own->is<own_request::idempotent>())
      add(payload_of<idempotent_request>(*own).entry);
  });
}

void prefetch_for_outcomes(const shard_store& store, frames_view commands) {
  prefetch(store, commands, [](const message_entry& entry, keys_by_table& into) {
    const auto own = own_entry_in(entry);
    if (!own || !has_outcomes_of_leader(*own)) return;
    for (const auto& step : payload_of<outcome_entry>(*own).steps) {
      if (const auto* row = std::get_if<row_step>(&step))
        into[row->record.type].push_back(row->record.key);
      if (const auto* o = std::get_if<entity_outcome>(&step);
          o != nullptr && o->state.how != state_change::kind::none)
        into[o->entity.type].push_back(o->entity.key);
    }
  });
}

}  // namespace troupe::entity_detail
