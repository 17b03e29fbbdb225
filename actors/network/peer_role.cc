#include "actors/network/peer_role.h"

#include <algorithm>
#include <array>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/interfaces.h"
#include "proto/trace.h"

namespace troupe {
namespace {

std::optional<needed_access> access_by_format(const access_rules& rules, group_id group,
                                              frames_view entries) {
  if (const auto format = rules.format_of ? rules.format_of(group) : nullptr)
    for (const auto entry : entries)
      if (const auto name = format->privileged_command(entry); !name.empty())
        return needed_access{access_role::operator_role, std::string(name)};
  return std::nullopt;
}

std::string arguments_of(const auto& command) {
  std::string text;
  if constexpr (requires { command.who; }) absl::StrAppend(&text, " ", command.who.value);
  if constexpr (requires { command.to; }) absl::StrAppend(&text, " ", command.to.value);
  if constexpr (requires { command.changes; })
    for (const auto& change : command.changes)
      for (const auto& [id, node] : change.nodes) absl::StrAppend(&text, " ", id.value);
  return text;
}

needed_access access_for(const auto& /*of_raft*/, const access_rules& /*rules*/) {
  return {access_role::member};
}
needed_access access_for(const read& m, const access_rules& rules) {
  return access_by_format(rules, m.group, m.queries).value_or(needed_access());
}
needed_access access_for(const status_request& m, const access_rules& /*rules*/) {
  return m.suspect ? needed_access{access_role::member} : needed_access();
}
needed_access access_for(const hash_log& /*m*/, const access_rules& /*rules*/) {
  return {access_role::operator_role};
}
needed_access access_for(const initialize& /*m*/, const access_rules& /*rules*/) {
  return {access_role::operator_role, "init"};
}
needed_access access_for(const backup_request& /*m*/, const access_rules& /*rules*/) {
  return {access_role::operator_role, "backup"};
}
needed_access access_for(const propose& m, const access_rules& rules) {
  if (auto own = rules.of_own_group ? rules.of_own_group(m.group, m.commands) : std::nullopt)
    return *std::move(own);
  return access_by_format(rules, m.group, m.commands)
      .value_or(needed_access{access_role::client, "a write"});
}
needed_access access_for(const admin_request& m, const access_rules& rules) {
  if (const auto* command = std::get_if<host_command>(&m.command)) {
    if (command->is_pulse || !rules.of_host_command) return {access_role::member};
    return rules.of_host_command(command->bytes);
  }
  constexpr std::array names{"a change of members",
                             "abort-change",
                             "transfer",
                             "abort-transfer",
                             "elect",
                             "snapshot",
                             "purge",
                             "upgrade",
                             "check",
                             "rebuild"};
  static_assert(names.size() + 1 == std::variant_size_v<admin_command>);
  return {access_role::operator_role,
          names.at(m.command.index()) +
              std::visit([](const auto& c) { return arguments_of(c); }, m.command)};
}

// A message that is no request needs the greatest role.
template <class... Exchange>
std::pair<needed_access, group_id> access_for_any(const caf::message& m, const access_rules& rules,
                                                  exchange_list<Exchange...> /*all*/) {
  std::pair<needed_access, group_id> found{{access_role::member}, {}};
  const auto look_for = [&]<class Request>(std::type_identity<Request>) {
    if (m.match_elements<Request>())
      found = {access_for(m.get_as<Request>(0), rules), m.get_as<Request>(0).group};
  };
  (look_for(std::type_identity<typename Exchange::request>()), ...);
  return found;
}

caf::message refusal_for(const caf::message& request, const std::string& why) {
  constexpr auto code = raft_errc::not_allowed;
  if (request.match_elements<propose>())
    return caf::make_message(outcome{request.get_as<propose>(0).id, code});
  if (request.match_elements<admin_request>())
    return caf::make_message(admin_reply{code, {}, {}, why});
  return caf::make_message(make_error(code));
}

}  // namespace

absl::Status check_roles(const security& how) {
  if (!how.tls || how.insecure || !how.tls->files().secret_file.empty())
    return absl::InvalidArgumentError(
        "roles need a certificate, and allow no secret and no plaintext");
  if (std::ranges::none_of(how.roles.members,
                           [&](const auto& name) { return how.tls->is_for(name); }))
    return absl::InvalidArgumentError("must have a name of this node's own certificate");
  const auto own = peer_role::of(how.roles, std::bind_front(&tls_settings::own_match, how.tls),
                                 /*is_tool=*/false);
  if (own && own->is_member()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "this node's own certificate is also that of a client or an operator, and so is no "
      "member's; give it an exact name that only the members' list has, and no exact name of the "
      "other lists");
}

std::optional<peer_role> peer_role::of(
    const role_names& names, const std::function<tls_name_match(const std::string&)>& match,
    bool is_tool) {
  for (const auto how : {tls_name_match::exact, tls_name_match::wildcard})
    for (const auto& [role, list] : {std::pair(access_role::client, &names.clients),
                                     std::pair(access_role::operator_role, &names.operators),
                                     std::pair(access_role::member, &names.members)})
      if (const auto name = std::ranges::find(*list, how, match); name != list->end())
        return peer_role(role, *name, is_tool || role == access_role::operator_role);
  return std::nullopt;
}

std::optional<caf::message> peer_role::refusal_of(const caf::message& request,
                                                  const access_rules& rules, instant now) {
  if (role_ == access_role::member && !is_logged_) return std::nullopt;
  auto [needed, group] = access_for_any(request, rules, exchanges());
  const bool is_allowed = needed.role <= role_;
  if (is_allowed && (!is_logged_ || needed.command.empty())) return std::nullopt;
  constexpr std::array roles{"client", "operator", "member"};
  constexpr size_t max_command_bytes = 300;
  auto line =
      absl::StrCat(roles.at(static_cast<size_t>(role_)), " ", name_,
                   is_allowed ? " asks for " : " may not ask for ",
                   needed.command.empty() ? "that" : needed.command.substr(0, max_command_bytes));
  if (group && rules.name_of_group) absl::StrAppend(&line, " in ", rules.name_of_group(group));
  if (is_news(line, now)) TROUPE_EVENT(warn) << absl::CHexEscape(line);
  return is_allowed ? std::nullopt : std::optional(refusal_for(request, line));
}

bool peer_role::is_news(const std::string& line, instant now) {
  constexpr size_t max_lines = 256;
  if (now >= logged_until_ || logged_.size() >= max_lines) {
    logged_.clear();
    logged_until_ = now + std::chrono::minutes(1);
  }
  return logged_.insert(line).second;
}

}  // namespace troupe
