#include "actors/entities/machine/shard_format.h"

#include <map>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "actors/entities/program/shard_requests.h"
#include "actors/protocol/messages/errors.h"

namespace troupe::entity_detail {
namespace {

// Empty for a request that any client may send.
std::string_view privileged_name(shard_request what, uint64_t field) {
  switch (what) {
    case shard_request::retry_failures:
      return "retry-failures";
    case shard_request::drop_failure:
      return "drop-failure";
    case shard_request::refuse_calls:
      return "fail-calls";
    case shard_request::set_aside_calls:
      return "failures";
    case shard_request::entity:
      return "entity";
    case shard_request::tasks:
      return "tasks";
    case shard_request::retry_tasks:
      return "retry-tasks";
    case shard_request::fail_task:
      return "fail-task";
    case shard_request::abandon_run:
      return "abandon";
    case shard_request::summary:
    case shard_request::review_runs:
    case shard_request::export_page:
      return "entities";
    case shard_request::check_import:
    case shard_request::import_lines:
      return "entities import";
    case shard_request::freeze:
      return field != 0 ? "entities freeze" : "entities thaw";
    case shard_request::due_tasks:
    case shard_request::task_attempts:
    case shard_request::task_results:
      return "a delivery";
    default:
      return {};
  }
}

}  // namespace

std::string_view shard_format::privileged_command(std::string_view command) const {
  const auto own = own_entry_in(command);
  if (!own) return {};
  if (own->is<own_request::calls>()) return "a delivery";  // only shards call a shard
  const auto what = shard_request_in(*own);
  return what ? privileged_name(*what, own->as<own_request::other>()->field)
              : actor_format::privileged_command(command);
}

command_format::release_review shard_format::review_release(const predecessor& before) const {
  auto found = actor_format::review_release(before);
  const auto earlier = program_types::parse(before.description).value_or(types_);
  for (const auto& [name, versions] : types_.keyed) {
    const auto listing = id_of_name(name + listing_suffix);
    if (types_.retired.contains(listing) && earlier.find(listing) != nullptr &&
        !earlier.retired.contains(listing))
      found.warnings.push_back(name + " is retired, so all its entities will be erased");
  }
  return found;
}

command_format::release_review shard_format::review_state(machine& loaded) const {
  using findings = std::pair<std::vector<std::string>, std::vector<std::string>>;
  frames answer;
  loaded.query(bytes_of({for_shard(shard_request::review_runs)}), answer);
  if (auto found = value_in_result<findings>(*answer.begin()))
    return {std::move(found->first), std::move(found->second)};
  // Before its first decision a shard refuses the query, and has no runs.
  const auto why = error_in(*answer.begin());
  if (why == raft_errc::not_ready) return {};
  return {{"its runs cannot be replayed: " + to_text(why)}};
}

bool has_outcomes_of_leader(const own_entry& entry) {
  return shard_request_in(entry) == shard_request::outcomes &&
         entry.approved_for >= newest_approval;
}

}  // namespace troupe::entity_detail
