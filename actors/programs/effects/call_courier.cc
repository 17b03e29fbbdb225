#include "actors/programs/effects/call_courier.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/caller_table.h"
#include "proto/check.h"

namespace troupe {
namespace {

// The target has handled the call, so a result that this program cannot read counts as lost. But
// groups that log outcomes have one program, so their handler waits for the end of the rollout
// instead.
std::optional<std::string> response_to(const actor_description& program, uint64_t id,
                                       std::string_view call, std::string_view result,
                                       const translator& to_own) {
  const auto request = parse_entry(call).value_or(message_entry{});
  if (program.is_late_response(request.id) ||
      (program.logs_outcomes && result == no_response_result))
    return "";
  const auto known = program.calls.find(request.id);
  if (known == program.calls.end()) return std::nullopt;
  const auto make = known->second.make_response;
  const auto own = to_own.convert_result(request.id, result);
  if (!own.ok() && program.logs_outcomes &&
      !program.unhandled_responses.contains(known->second.response))
    return std::nullopt;
  auto entry = own.ok() ? make(id, request.body, *own) : std::nullopt;
  return entry ? entry : make(id, request.body, caller_table::lost_value());
}

}  // namespace

numbered_entries responses_to(const actor_description& program, const numbered_entries& calls,
                              const types_envelope& results) {
  program_types expected;
  for (const auto& [number, bytes] : calls)
    if (const auto call = program.calls.find(type_of_entry(bytes));
        call != program.calls.end() && !expected.messages.contains(call->first))
      expected.messages[call->first] = {.name = program.types.messages.at(call->first).name,
                                        .result = call->second.result};
  const translator to_own(results.types, expected, translator::part::result);
  numbered_entries responses;
  for (size_t i = 0; i < std::min(calls.size(), results.messages.size()); ++i) {
    const auto& [id, call] = calls[i];
    auto entry = response_to(program, id, call, results.messages[i].second, to_own);
    if (!entry) break;
    responses.emplace_back(id, *std::move(entry));
  }
  return responses;
}

void call_targets::add(const std::string& name, server_rotation::finder find) {
  const std::lock_guard lock(mutex_);
  named_[name] = std::move(find);
}

void call_targets::set_fallback(lookup find) {
  const std::lock_guard lock(mutex_);
  fallback_ = std::move(find);
}

std::vector<peer_actor> call_targets::servers_of(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  if (named_.contains(name)) return named_.at(name)();
  return fallback_ ? fallback_(name) : std::vector<peer_actor>();
}

call_courier::call_courier(caf::actor_config& config, raft node, const actor_description* program)
    : courier(config, std::move(node), *program, std::chrono::milliseconds(50)) {}

void call_courier::on_exit() {
  courier::on_exit();
  servers_.clear();
  state_problem_.set("");
}

std::optional<courier::wanted_work> call_courier::wanted() const {
  const wanted_calls asked{loop_.busy(), loop_.failing()};
  return wanted_work{bytes_of({own_request::pending_calls{}, codec::encode(asked)}),
                     result_with(call_batches{.problem = last_problem_})};
}

bool call_courier::deliver(std::string_view result) {
  auto found = value_in_result<call_batches>(result);
  if (!found) return false;
  last_problem_ = found->problem;
  state_problem_.set(std::move(found->problem));
  for (const auto& target : found->idle) loop_.on_idle(target);
  for (auto& [target, batch] : found->of_target) {
    if (!loop_.begin_delivery(target)) continue;
    if (found->unnamed)
      store_identity(target, *found->unnamed);
    else
      send_calls(target, std::move(batch), found->takes_late_responses);
  }
  return true;
}

std::string call_courier::describe(const std::string& target) const {
  return "calls to " + absl::CHexEscape(target);
}

void call_courier::on_failed(const std::string& target) {
  if (const auto found = servers_.find(target); found != servers_.end())
    found->second.on_failure(found->second.position());
}

void call_courier::send_calls(const std::string& target, call_batches::batch batch,
                              bool may_respond_late) {
  TROUPE_CHECK(!batch.calls.empty(), "only a target with waiting calls has a batch");
  if (!servers_.contains(target)) {
    const auto find = [this, target] { return node_.extension<call_targets>().servers_of(target); };
    auto found = find();
    if (found.empty()) return fail(target, "this node has no such target (add_call_target)");
    servers_.try_emplace(target, std::move(found), find);
  }
  const types_envelope content{.source = batch.caller,
                               .types = types_of(batch.calls),
                               .messages = batch.calls,
                               .target = may_respond_late ? takes_late_responses : ""};
  write_checked(servers_.at(target).current(), target,
                only({own_request::calls{batch.since}, codec::encode(content)}),
                [this, target, calls = std::move(batch.calls)](std::string_view result) {
                  send_responses(
                      target, calls,
                      value_in_result<types_envelope>(result).value_or(types_envelope()));
                });
}

void call_courier::send_responses(const std::string& target, const numbered_entries& calls,
                                  const types_envelope& results) {
  types_envelope content{.messages = responses_to(program_, calls, results), .target = target};
  if (content.messages.empty()) return fail(target, "no response can be made");
  content.types = types_of(content.messages);
  write_checked(node_.server(), target, only({own_request::responses{}, codec::encode(content)}),
                [this, target](std::string_view) { finish(target); });
}

std::string call_courier::types_of(const numbered_entries& messages) const {
  used_types used;
  for (const auto& [number, bytes] : messages) {
    const auto id = type_of_entry(bytes);
    const auto* own = program_.types.find(id);
    if (own == nullptr || used.contains(id)) continue;
    const auto call = program_.calls.find(id);
    used[id] = {own->schema,
                call != program_.calls.end() ? codec::hash_of(call->second.result) : 0};
  }
  return codec::encode(used);
}

}  // namespace troupe
