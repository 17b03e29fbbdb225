#include "actors/replicated/api/json_message.h"

#include "absl/strings/str_cat.h"
#include "actors/replicated/json/json.h"
#include "actors/runtime/compat/errors.h"
#include "storage/try.h"

namespace troupe {
namespace {

codec::schema schema_of_message(const actor_description& program, type_hash id) {
  auto whole = codec::schema::parse(program.types.messages.at(id).schema).value();
  return program.is_shard ? whole.of_last_field() : whole;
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

json_message::json_message(const actor_description& program,
                           const actor_description::public_message& which)
    : program_(program),
      which_(which),
      is_read_(program.types.is_read.at(which.id)),
      message_(schema_of_message(program, which.id)),
      result_(codec::schema::parse(program.types.messages.at(which.id).result).value()) {}

api_operation json_message::describe(const std::string& type, std::string key_name) const {
  api_operation o{codec::without_namespace(type), std::move(key_name),
                  codec::without_namespace(which_.name), is_read_};
  o.schemas = codec::json_schemas(message_, o.schema_name(), result_, o.result_schema_name());
  if (is_read_) o.query_parameters = codec::query_parameters(message_, o.schema_name());
  return o;
}

absl::StatusOr<std::string> json_message::entry_for(std::string_view prefix,
                                                    const api_request& request) const {
  TROUPE_TRY_LET(const auto value, request.body.empty() ? codec::from_query(message_, request.query)
                                                        : codec::from_json(message_, request.body));
  std::string entry;
  begin_entry(which_.id, which_.since, entry);
  const auto head_size = entry.size();
  entry.append(prefix).append(value);
  if (is_readable(std::string_view(entry).substr(head_size))) return entry;
  return absl::InvalidArgumentError("the message's `inspect` refuses it, or a key is there twice");
}

// In the log, an entry that cannot be decoded would stop every node.
bool json_message::is_readable(std::string_view body) const try {
  return program_.is_readable.at(which_.id)(body);
} catch (...) {
  return false;
}

http::reply json_message::reply_for(raft_errc code, const std::string& result) const {
  const auto if_handled = is_read_ ? api_effect::none : api_effect::possible;
  if (code == raft_errc::not_leader || (is_read_ && code == raft_errc::outcome_unknown))
    return api_error(503, "no leader answered in time");
  const bool has_result = code == raft_errc::none;
  if (has_result && result.starts_with(value_follows)) {
    auto text = codec::to_json(result_, std::string_view(result).substr(1));
    if (text.ok()) return {{200, *std::move(text), "application/json"}};
    return api_error(500, absl::StrCat("the result has no JSON form: ", text.status().message()),
                     if_handled);
  }
  const auto error = has_result ? error_in(result) : make_error(code);
  auto text = compat::to_plain(error).text;
  if (text.empty()) text = to_text(error);
  code = code_of(error, raft_errc::invalid);
  // Such a result is of another version of the program, or was too large to keep.
  if (has_result && code == raft_errc::outcome_unknown) return api_error(500, text, if_handled);
  // Unlike an entity, a replicated actor keeps what its handler has changed before an error.
  const bool keeps_changes = has_result && !program_.is_shard && !is_declined(result, which_.since);
  const auto effect =
      keeps_changes || code == raft_errc::outcome_unknown ? if_handled : api_effect::none;
  return api_error(http_status_of(code, effect), text, effect);
}

}  // namespace troupe
