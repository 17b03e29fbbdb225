#include "actors/replicated/effects/call_courier.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"

namespace troupe {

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
    : courier(config, std::move(node), *program,
              /*pause_between_polls=*/std::chrono::milliseconds(1),
              /*pause_after_failure=*/std::chrono::milliseconds(50)) {}

void call_courier::on_exit() {
  courier::on_exit();
  servers_.clear();
}

frames call_courier::query() const {
  return only({{own_request::kind::pending_calls}, codec::encode(loop_.busy())});
}

bool call_courier::deliver(std::string_view result) {
  auto found = value_in_result<call_table::batches>(result);
  if (!found) return false;
  for (auto& [target, calls] : found->of_target) {
    if (!loop_.begin_delivery(target)) continue;
    if (found->identity == 0)
      store_identity(target, found->now);
    else
      send_calls(found->identity, target, std::move(calls));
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

// Targets know a caller by its identity, so that comes before the first call. A cluster's id
// differs from that of any other cluster that runs, and the time from that of any that ran.
void call_courier::store_identity(const std::string& target, uint64_t now) {
  const auto identity = codec::hash_of(codec::encode(std::pair(node_.metrics().cluster, now))) | 1;
  write_envelope(node_.server(), target, own_request::kind::responses, {identity},
                 [this, target](std::string_view) { finish(target); });
}

void call_courier::send_calls(uint64_t identity, const std::string& target,
                              numbered_entries calls) {
  if (!servers_.contains(target)) {
    const auto find = [this, target] { return node_.extension<call_targets>().servers_of(target); };
    auto found = find();
    if (found.empty()) return fail(target, "this node has no such target (add_call_target)");
    servers_.try_emplace(target, std::move(found), find);
  }
  // Two names may stand for one target, which must not take their calls for one sequence.
  const types_envelope content{.source = codec::hash_of(codec::encode(std::pair(identity, target))),
                               .types = types_of(calls),
                               .messages = calls};
  write_envelope(servers_.at(target).current(), target, own_request::kind::calls, content,
                 [this, target, calls = std::move(calls)](std::string_view result) {
                   send_responses(
                       target, calls,
                       value_in_result<types_envelope>(result).value_or(types_envelope()));
                 });
}

void call_courier::send_responses(const std::string& target, const numbered_entries& calls,
                                  const types_envelope& results) {
  auto expected = program_.types;
  for (const auto& [id, call] : program_.calls) expected.messages.at(id).result = call.result;
  const translator to_own(results.types, expected, translator::part::result);
  types_envelope content{.target = target};
  std::string why = "the target has given no result";
  for (size_t i = 0; i < std::min(calls.size(), results.messages.size()); ++i) {
    const auto request = parse_entry(calls[i].second).value_or(message_entry{});
    const auto result = to_own.convert_result(request.id, results.messages[i].second);
    const auto call = program_.calls.find(request.id);
    auto entry = result.ok() && call != program_.calls.end()
                     ? call->second.make_response(calls[i].first, request.body, *result)
                     : std::nullopt;
    if (!entry) {
      why = result.ok() ? "a response cannot be read" : std::string(result.status().message());
      break;
    }
    content.messages.emplace_back(calls[i].first, *std::move(entry));
  }
  if (content.messages.empty()) return fail(target, why);
  content.types = types_of(content.messages);
  write_envelope(node_.server(), target, own_request::kind::responses, content,
                 [this, target](std::string_view) { finish(target); });
}

std::string call_courier::types_of(const numbered_entries& messages) const {
  used_types used;
  for (const auto& [number, bytes] : messages) {
    const auto id = parse_entry(bytes).value_or(message_entry{}).id;
    const auto* own = program_.types.find(id);
    if (own == nullptr || used.contains(id)) continue;
    const auto call = program_.calls.find(id);
    used[id] = {own->schema,
                call != program_.calls.end() ? codec::hash_of(call->second.result) : 0};
  }
  return codec::encode(used);
}

void call_courier::write_envelope(const peer_actor& server, const std::string& target,
                                  own_request::kind what, const types_envelope& content,
                                  on_result then) {
  write(server, target, only({{what}, codec::encode(content)}),
        [this, target, then = std::move(then)](std::string_view result) {
          if (result.starts_with(value_follows)) return then(result);
          fail(target, result.empty() ? "a leader runs a release of Troupe without calls"
                                      : to_text(error_in(result)));
        });
}

}  // namespace troupe
