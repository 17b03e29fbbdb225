#include "actors/entities/machine/shard_format.h"

#include <map>
#include <stdexcept>
#include <tuple>
#include <utility>

#include "actors/entities/program/shard_requests.h"
#include "actors/protocol/messages/errors.h"

namespace troupe::entity_detail {
namespace {

using descriptions_by_id = std::map<uint64_t, std::string>;

auto fields_of_readers(auto& r, descriptions_by_id& others) {
  return std::tie(others, r.has_all, r.may_switch, r.version.value, r.founding, r.cluster);
}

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

frames shard_format::opening_for(const readers& members) const {
  descriptions_by_id others;
  for (const auto& [id, other] : members.descriptions)
    if (other != description()) others[id.value] = other;
  auto commands =
      only({for_shard(shard_request::members), codec::encode(fields_of_readers(members, others))});
  commands.add(bytes_of({for_shard(shard_request::due_work)}));
  return commands;
}

std::string_view shard_format::privileged_command(std::string_view command) const {
  const auto own = own_entry_in(command);
  if (!own) return {};
  if (own->is<own_request::calls>()) return "a delivery";  // only shards call a shard
  const auto what = shard_request_in(*own);
  return what ? privileged_name(*what, own->as<own_request::other>()->field)
              : actor_format::privileged_command(command);
}

command_format::release_review shard_format::review_state(machine& loaded) const {
  using findings = std::pair<std::vector<std::string>, std::vector<std::string>>;
  frames answer;
  loaded.query(bytes_of({for_shard(shard_request::review_runs)}), answer);
  if (auto found = value_in_result<findings>(*answer.begin()))
    return {std::move(found->first), std::move(found->second)};
  // A shard that logs requests, as a new one does at first, refuses the query, and has no runs.
  const auto why = error_in(*answer.begin());
  if (why == raft_errc::not_ready) return {};
  return {{"its runs cannot be replayed: " + to_text(why)}};
}

bool has_outcomes_of_leader(const own_entry& entry) {
  return shard_request_in(entry) == shard_request::outcomes &&
         entry.approved_for >= last_version_without_barrier;
}

std::optional<std::string_view> members_in(frames_view commands) {
  const auto own = commands.size() >= opening_size ? own_entry_in(*commands.begin()) : std::nullopt;
  if (!own || shard_request_in(*own) != shard_request::members) return std::nullopt;
  return own->payload;
}

command_format::readers readers_in(std::string_view members,
                                   const std::optional<agreed_types>& agreed) {
  command_format::readers found;
  descriptions_by_id others;
  if (auto fields = fields_of_readers(found, others);
      !codec::reader(members).get_all(fields) || found.cluster < cluster_version::outcomes)
    throw std::invalid_argument("the opening is malformed");
  for (auto& [id, description] : others) found.descriptions[node_id(id)] = std::move(description);
  if (agreed) found.decision = agreed->command();
  return found;
}

void replace_by_decision(std::string_view decision, uint32_t count, frames& replacements) {
  replacements.add(decision);
  while (--count > 0) replacements.add({});
}

}  // namespace troupe::entity_detail
