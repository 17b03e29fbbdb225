#include "actors/programs/api/json_message.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/programs/typed_front.h"
#include "actors/protocol/messages/http_error.h"
#include "actors/runtime/compat/errors.h"

namespace troupe {
namespace {

std::vector<std::string> without_namespaces(std::vector<std::string> names) {
  std::ranges::transform(names, names.begin(), codec::without_namespace);
  return names;
}

// Clients and proxies repeat a request after 503, so that is only for one without an effect.
int http_status_of(raft_errc code, api_effect effect) {
  switch (code) {
    case raft_errc::outcome_unknown:
      return 504;
    case raft_errc::too_large:
      return 413;
    case raft_errc::read_only:
      return 507;
    case raft_errc::machine_failed:
      return 500;
    case raft_errc::invalid:
    case raft_errc::not_allowed:
    case raft_errc::precondition_failed:
      return 422;
    default:
      return effect == api_effect::none ? 503 : 422;
  }
}

}  // namespace

codec::json_style style_of(const public_form& form) {
  return {form.ignores_unknown_fields, form.has_times_as_text, /*is_for_caller=*/true};
}

std::vector<std::string> type_names_in_paths(const program_types& program, const public_form& form,
                                             const std::string& kind) {
  return without_namespaces(kind.empty() || kind == program.state_name ? form.type_names
                                                                       : std::vector{kind});
}

codec::schema request_schema(const codec::schema& logged, const public_form& form,
                             bool is_wrapped) {
  const auto whole = form.rules.applied_to(logged);
  return is_wrapped ? whole.of_last_field() : whole;
}

absl::StatusOr<std::string> read_request(const codec::schema& message, const public_form& form,
                                         const api_request& request) {
  return request.body.empty() ? codec::from_query(message, request.query, style_of(form))
                              : codec::from_json(message, request.body, style_of(form));
}

http::reply json_reply(const codec::schema& result, const public_form& form, std::string_view bytes,
                       api_effect effect) {
  auto text = codec::to_json(result, bytes, style_of(form));
  if (text.ok()) return {{200, *std::move(text), "application/json"}};
  return api_error(500, absl::StrCat("the result has no JSON form: ", text.status().message()),
                   effect);
}

api_operation describe_operation(const std::vector<std::string>& types,
                                 const std::vector<std::string>& messages, const public_form& form,
                                 const codec::schema& message, const codec::schema& result,
                                 bool is_read) {
  api_operation o{types.front(),
                  "",
                  messages.front(),
                  is_read,
                  {types.begin() + 1, types.end()},
                  {messages.begin() + 1, messages.end()}};
  const auto style = style_of(form);
  o.schemas = codec::json_schemas(message, o.schema_name(), result, o.result_schema_name(), style);
  o.doc = message.root().doc;
  if (is_read) o.query_parameters = codec::query_parameters(message, style);
  return o;
}

json_message::json_message(const actor_description& program,
                           const actor_description::public_message& which)
    : program_(program),
      which_(which),
      form_(program.types.public_forms.value().at(which.id)),
      is_read_(program.types.is_read.at(which.id)),
      message_(request_schema(*which.message, form_, !program.types.keyed.empty())),
      result_(*which.result) {}

api_operation json_message::describe(const std::string& kind, std::string key_name) const {
  auto o = describe_operation(type_names_in_paths(program_.types, form_, kind),
                              without_namespaces(form_.message_names), form_, message_, result_,
                              is_read_);
  o.key_name = std::move(key_name);
  o.doc_of_type = which_.doc_of_type;
  o.has_tags = is_read_;
  o.awaits_run = awaits_run();
  return o;
}

absl::StatusOr<std::string> json_message::entry_for(std::string_view prefix,
                                                    std::string_view message) const {
  std::string entry;
  begin_entry(which_.id, which_.since, entry);
  const auto head_size = entry.size();
  entry.append(prefix).append(message);
  if (is_readable(std::string_view(entry).substr(head_size))) return entry;
  return absl::InvalidArgumentError(
      "a map or set has a key twice, or the message's `inspect` refuses it");
}

// In the log, an entry that cannot be decoded would stop every node.
bool json_message::is_readable(std::string_view body) const try {
  return program_.is_readable.at(which_.id)(body);
} catch (...) {
  return false;
}

http::reply json_message::reply_with(const codec::schema& type, std::string_view result) const {
  return json_reply(type, form_, result.substr(1),
                    is_read_ ? api_effect::none : api_effect::possible);
}

std::string json_message::awaited_entry(std::string_view prefix) const {
  std::string entry;
  begin_entry(which_.awaits, {}, entry);
  return entry.append(prefix);
}

http::reply json_message::open_run_reply() {
  return api_error(202, compat::to_plain(open_run_error()).text, api_effect::possible);
}

http::reply json_message::reply_for(raft_errc code, const std::string& result, bool is_read) const {
  const auto if_handled = is_read ? api_effect::none : api_effect::possible;
  if (code == raft_errc::not_leader || (is_read && code == raft_errc::outcome_unknown))
    return api_error(503, "no leader answered in time");
  const bool has_result = code == raft_errc::none;
  if (has_result && result.starts_with(value_follows)) return reply_with(result_, result);
  // The caller gets what a host with the other program would give it.
  if (const auto foreign = foreign_result::in(result))
    if (const auto schema = codec::schema::parse(foreign->schema))
      return reply_with(*schema, foreign->result);
  const auto error = has_result ? error_in(result) : make_error(code);
  if (is_read && awaits_run() && result == error_result(open_run_error())) return open_run_reply();
  auto text = compat::to_plain(error).text;
  if (text.empty()) text = to_text(error);
  code = code_of(error, raft_errc::invalid);
  // Such a result is of another version of the program, or was too large to keep.
  if (has_result && code == raft_errc::outcome_unknown)
    return api_error(is_read ? 503 : 500, text, if_handled);
  // In a log of requests, what a handler has changed before an error stays.
  const bool keeps_changes =
      has_result && !program_.logs_outcomes && !is_declined(result, which_.since);
  const auto effect =
      keeps_changes || code == raft_errc::outcome_unknown ? if_handled : api_effect::none;
  const auto chosen = http_status_in(error);
  // A run that has failed has had its steps.
  if (is_read && awaits_run() && chosen != 0 && chosen != 404)
    return api_error(chosen, text, api_effect::possible);
  return api_error(chosen != 0 ? chosen : http_status_of(code, effect), text, effect);
}

}  // namespace troupe
