#include "actors/entities/release_0_5/request_machine.h"

#include <algorithm>

#include "actors/entities/machine/shard_format.h"
#include "actors/entities/outside/shard_queries.h"
#include "actors/replicated/agreement/type_agreement.h"
#include "proto/check.h"

namespace troupe::entity_detail {

constexpr char requires_outcomes[] = "requires cluster version 5";

request_machine::request_machine(const shard_identity& identity, const log_context& context)
    : actor_machine(std::make_unique<request_state>(identity.program)),
      store_(identity, library_, context_) {
  context_ = context;
  requests_.attach(store_);
}

void request_machine::set_clock(log_time now) {
  actor_machine::set_clock(now);
  requests_.set_clock(now);
}

void request_machine::evaluate(moment /*now*/, frames_view commands, frames& replacements) {
  const auto members = members_in(commands);
  if (!members) return replacements.add_all(commands);
  type_agreement agreement(program_, readers_in(*members, library_.agreed));
  const bool has_decided = agreement.catch_up();
  TROUPE_CHECK(has_decided, "a new cluster version is a decision");
  replace_by_decision(agreement.agreed()->command(), commands.size(), replacements);
}

bool request_machine::has_switched() const {
  return library_.agreed && library_.agreed->cluster >= cluster_version::outcomes;
}

std::pair<library_state, shard_content> request_machine::hand_over() {
  auto& content = store_.content();
  if (requests_.has_seen_requests()) content.requests_up_to = context_.at.value;
  // Which empty tables a replica has depends on its program and its snapshots.
  std::erase_if(content.tables, [](const auto& t) { return t.second.size() == 0; });
  content.index.large_calls.clear();
  content.index.extra_calls.clear();
  return {std::move(library_), std::move(content)};
}

std::string request_machine::answer_own(const own_entry& entry) {
  using enum shard_request;
  const auto what = shard_request_in(entry);
  if (what == entity || what == due_tasks || what == tasks ||
      entry.is<own_request::failures, own_request::held_work>())
    return answer_query(store_, entry);
  if (what) return error_result(make_error(raft_errc::not_ready, requires_outcomes));
  return actor_machine::answer_own(entry);
}

command_format::filter without_shard_commands(command_format::filter filter) {
  return [filter = std::move(filter)](frames_view commands) -> std::optional<frames> {
    const auto is_refused = [](std::string_view command) {
      const auto own = own_entry_in(command);
      return own && (is_shard_command(*own) || own->is<own_request::cancel_held>());
    };
    if (std::none_of(commands.begin(), commands.end(), is_refused)) return filter(commands);
    const auto refusal = bytes_of({own_request::refused{}, requires_outcomes});
    frames allowed;
    for (const auto command : commands) allowed.add(is_refused(command) ? refusal : command);
    return filter(allowed).value_or(allowed);
  };
}

}  // namespace troupe::entity_detail
