#include "actors/replicated/call_courier.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "actors/messages/lifetime.h"
#include "actors/replicated/front.h"

namespace troupe {
namespace {

constexpr std::chrono::milliseconds pause_after_failure(50);

std::string calls_to(const std::string& target) { return "calls to " + absl::CHexEscape(target); }

}  // namespace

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
    : compat::event_actor(config), node_(std::move(node)), program_(*program) {}

caf::behavior call_courier::make_behavior() {
  lifetime::manage(this);
  fetch(/*waits=*/true);
  return {[this](const wake&) { fetch(/*waits=*/true); },
          [this](const std::string& rested_target) { on_done(rested_target); }};
}

void call_courier::on_exit() {
  stalls_.end_all();
  servers_.clear();
}

// One read always waits for the next entry. Another one follows each batch, since its target may
// have more calls.
void call_courier::fetch(bool waits) {
  read m{{}, only({{own_request::kind::pending_calls}, codec::encode(busy_)}), read_mode::stale};
  if (waits) m.min_applied = fetched_at_.next();
  const auto on_outcome = [this, waits](const outcome& o) {
    auto found =
        o.results.empty() ? std::nullopt : value_in_result<call_table::batches>(*o.results.begin());
    const auto pause = found ? std::chrono::milliseconds(1) : pause_after_failure;
    if (found) on_fetched(*std::move(found));
    if (!waits) return;
    fetched_at_ = o.index;
    delayed_send(this, pause, wake{});
  };
  request(node_.server(), 2 * m.patience, m).then(on_outcome, [on_outcome](const caf::error&) {
    on_outcome({});
  });
}

// A cluster's id differs from that of any other that runs, and the time from any that ran.
void call_courier::on_fetched(call_table::batches found) {
  for (auto& batch : found.of_target) {
    const auto& target = batch.first;
    if (!busy_.insert(target).second) continue;
    if (found.identity != 0) {
      send_calls(found.identity, target, std::move(batch.second));
      continue;
    }
    const auto identity =
        codec::hash_of(codec::encode(std::pair(node_.metrics().cluster, found.now))) | 1;
    write(node_.server(), target, own_request::kind::responses, {identity},
          [this, target](std::string_view) { on_done(target); });
  }
}

void call_courier::send_calls(uint64_t identity, const std::string& target,
                              numbered_entries calls) {
  if (!servers_.contains(target)) {
    const auto find = [this, target] { return node_.extension<call_targets>().servers_of(target); };
    auto found = find();
    if (found.empty()) return on_failure(target, "this node has no such target (add_call_target)");
    servers_.try_emplace(target, std::move(found), find);
  }
  // Two names may stand for one target, which must not take their calls for one sequence.
  const types_envelope content{.source = codec::hash_of(codec::encode(std::pair(identity, target))),
                               .types = types_of(calls),
                               .messages = calls};
  write(servers_.at(target).current(), target, own_request::kind::calls, content,
        [this, target, calls = std::move(calls)](std::string_view result) {
          send_responses(target, calls,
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
  if (content.messages.empty()) return on_failure(target, why);
  content.types = types_of(content.messages);
  write(node_.server(), target, own_request::kind::responses, content,
        [this, target](std::string_view) {
          stalls_.on_progress(calls_to(target));
          timeouts_[target] /= 2;
          on_done(target);
        });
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

template <class Server>
void call_courier::write(const Server& at, const std::string& target, own_request::kind what,
                         const types_envelope& content, on_result then) {
  propose m{{}, only({{what}, codec::encode(content)})};
  const auto shortest = front::attempt_timeout(node_.config().timing);
  m.patience = std::max(timeouts_[target], shortest);
  // A target with slow disks must get through at last, so each timeout doubles the next.
  const auto fail = [this, target, shortest, timeout = m.patience,
                     sent = clock().now()](const std::string& why) {
    if (clock().now() > sent + timeout / 2)
      timeouts_[target] = std::min(2 * timeout, 16 * shortest);
    on_failure(target, why);
  };
  request(at, m.patience, m)
      .then(
          [fail, then = std::move(then)](const outcome& o) {
            if (o.results.empty()) return fail(std::string(to_string(o.code)));
            const auto result = *o.results.begin();
            if (result.starts_with(value_follows)) return then(result);
            fail(result.empty() ? "a leader runs a release of Troupe without calls"
                                : to_text(error_in(result)));
          },
          [fail](const caf::error& e) { fail(to_text(e)); });
}

void call_courier::on_failure(const std::string& target, const std::string& why) {
  stalls_.on_failure(calls_to(target), why, clock().now());
  if (const auto found = servers_.find(target); found != servers_.end())
    found->second.on_failure(found->second.position());
  delayed_send(this, pause_after_failure, target);
}

void call_courier::on_done(const std::string& target) {
  busy_.erase(target);
  fetch(/*waits=*/false);
}

}  // namespace troupe
