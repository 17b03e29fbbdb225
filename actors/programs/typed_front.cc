#include "actors/programs/typed_front.h"

#include <algorithm>
#include <memory>
#include <optional>

#include "absl/strings/str_cat.h"
#include "actors/operations/api/api_operation.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/client_agent.h"
#include "actors/types/value_hash.h"

namespace troupe {
namespace {

class typed_bundles final : public bundle_wrapper {
 public:
  typed_bundles(caf::event_based_actor* self, const actor_description& program,
                const front::options& o)
      : own_(program.types),
        session_(o.session),
        takes_any_result_(o.takes_any_result),
        describes_results_(program.logs_outcomes && !o.takes_any_result),
        client_timeout_ms_(program.client_timeout / std::chrono::milliseconds(1)) {
    if (o.has_notices)
      agent_.emplace(self, program, o.session, server_rotation(o.servers, o.find_servers),
                     o.attempt_timeout);
  }

  std::string envelope_for(calls messages) override {
    types_envelope made{session_};
    std::vector<type_hash> ids;
    for (const auto& call : messages) {
      if (std::ranges::find(ids, call.kind->type) == ids.end()) ids.push_back(call.kind->type);
      if (agent_) made.senders.push_back(call.sender);
    }
    if (ids != ids_) {
      used_types used, results;
      for (const auto id : ids) {
        const auto* type = own_.find(id);
        if (type == nullptr) continue;
        used[id] = {type->schema, codec::hash_of(type->result)};
        results[id] = {type->result};
      }
      types_ = codec::encode(used);
      result_types_ = describes_results_ ? codec::encode(results) : "";
      ids_ = std::move(ids);
    }
    made.types = types_;
    made.target = result_types_;
    made.client_timeout_ms = client_timeout_ms_;
    return bytes_of({own_request::types{messages.size()}, codec::encode(made)});
  }

  frames results_of(calls messages, frames_view results) override {
    if (results.empty()) return {};
    const auto& to_own = decode_answer(*take_front(results, 1).begin()).to_own;
    if (!to_own) return frames(results);
    frames converted;
    for (const auto result : results) {
      if (converted.size() == messages.size()) break;
      const auto& kind = *messages[converted.size()].kind;
      const auto own = to_own->convert_result(kind.type, result);
      converted.add(own.ok() ? *own : unreadable(kind, result, own.status()));
    }
    return converted;
  }

  std::optional<std::string> with_key(std::string_view command, const std::string& key) override {
    return idempotent_.with_key(command, key);
  }

  uint64_t number_of(const caf::strong_actor_ptr& sender) override {
    return agent_ ? agent_->number_of(sender) : 0;
  }
  void on_down(const caf::actor_addr& sender) override {
    if (agent_) agent_->on_down(sender);
  }
  void on_written(log_index at, calls messages, frames_view results) override {
    if (!agent_) return;
    std::vector<uint64_t> senders;
    for (const auto& call : messages) senders.push_back(call.sender);
    agent_->on_written(at, results.empty() ? 0 : decode_answer(*results.begin()).life, senders);
  }
  void on_exit() override {
    if (agent_) agent_->on_exit();
  }
  void on_tick(const tick& t) override {
    if (agent_) agent_->on_tick(t);
  }

 private:
  // The result of an envelope. It seldom differs from the one before.
  struct envelope_answer {
    std::string bytes;
    uint64_t life = 0;
    used_types results = {};                // those that differ from this program's
    std::optional<translator> to_own = {};  // nothing: the results need no conversion
  };

  const envelope_answer& decode_answer(std::string_view bytes) {
    if (bytes == answer_.bytes) return answer_;
    const auto decoded = value_in_result<types_envelope>(bytes).value_or(types_envelope());
    answer_ = {std::string(bytes), decoded.source,
               codec::decode<used_types>(decoded.types).value_or(used_types())};
    if (!decoded.types.empty())
      answer_.to_own.emplace(decoded.types, own_, translator::part::client_result);
    return answer_;
  }

  std::string unreadable(const request_kind& kind, std::string_view result,
                         const absl::Status& why) const {
    if (takes_any_result_)
      return foreign_result{answer_.results.at(kind.type).schema, std::string(result)}.bytes();
    const auto text = absl::StrCat("this program cannot read ", why.message());
    return error_result(
        kind.is_read ? rollout_error(text)
                     : make_error(raft_errc::outcome_unknown, "it was handled, but " + text));
  }

  const program_types& own_;
  uint64_t session_;
  bool takes_any_result_, describes_results_;
  uint32_t client_timeout_ms_;
  std::optional<client_agent> agent_;
  // The message types of the last envelope and their encoded schemas, reused while bundles have the
  // same types.
  std::vector<type_hash> ids_;
  std::string types_, result_types_;
  envelope_answer answer_;
  idempotent_commands idempotent_{own_};
};

constexpr char foreign_result_follows = 3;

request_kind encoded_kind(type_hash type, bool is_read) {
  const auto encode = [](const compat::content& m, std::string& /*scratch*/, frames& out) {
    out.add(m.get_as<std::string>(1));
    return std::optional<uint64_t>(0);
  };
  const auto respond = [](const request_result& r) {
    const bool is_untaken = r.code == raft_errc::outcome_unknown && r.has_no_effect;
    return caf::make_message(static_cast<uint8_t>(is_untaken ? raft_errc::not_leader : r.code),
                             std::string(r.results.empty() ? "" : *r.results.begin()));
  };
  return {.is_read = is_read, .encode = encode, .respond = respond, .type = type};
}

}  // namespace

std::optional<std::string> idempotent_commands::with_key(std::string_view command,
                                                         const std::string& key) {
  const auto entry = parse_entry(command);
  if (!entry || key.empty() || key.size() > max_idempotency_key_bytes) return std::nullopt;
  auto& schema = schemas_[entry->id];
  if (!schema) schema = codec::schema::parse(own_.messages.at(entry->id).schema);
  const auto fingerprint =
      schema ? codec::hash_of_value(*schema, entry->body) : codec::hash_of(entry->body);
  return bytes_of({own_request::idempotent{},
                   codec::encode(idempotent_request{key, fingerprint, std::string(command)})});
}

std::string foreign_result::bytes() const {
  return foreign_result_follows + codec::encode(std::tie(schema, result));
}

std::optional<foreign_result> foreign_result::in(std::string_view bytes) {
  if (!bytes.starts_with(foreign_result_follows)) return std::nullopt;
  auto [schema, result] = codec::decode<std::pair<std::string, std::string>>(bytes.substr(1))
                              .value_or(std::pair<std::string, std::string>());
  return foreign_result{std::move(schema), std::move(result)};
}

front::options with_program(const actor_description& program, front::options o) {
  o.kinds = program.kinds;
  o.repeats_postponed = program.logs_outcomes;
  o.has_notices = program.decode_notice != nullptr;
  o.make_wrapper = [&program](caf::event_based_actor* self, const front::options& final) {
    return std::make_unique<typed_bundles>(self, program, final);
  };
  return o;
}

front::options with_encoded_requests(front::options o) {
  for (auto& kind : o.kinds) kind = encoded_kind(kind.type, kind.is_read);
  o.has_notices = false;  // no sender is left to get one
  o.is_quick = true;
  o.is_of_kind = [](const compat::content& m, const request_kind& kind) {
    return m.match_elements<uint64_t, std::string>() &&
           type_of_entry(m.get_as<std::string>(1)) == kind.type;
  };
  o.group_of = [](const compat::content& m, size_t /*groups*/) -> size_t {
    return m.get_as<uint64_t>(0);
  };
  return o;
}

}  // namespace troupe
