// AUTH and ACL: who the client is, and what the users of the node may do.
#include <algorithm>

#include "tools/node/gateway/commands/local_commands.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

void append_category(std::string_view name, std::string& out) {
  const auto* const at =
      std::ranges::find_if(kv::categories, [&](auto n) { return same_word(n, name); });
  if (at == std::end(kv::categories))
    return append_error(out, "ERR Unknown category '" + shown(name) + "'");
  const uint32_t bit = uint32_t{1} << (at - std::begin(kv::categories));
  const auto belongs = [bit](const permission& p) { return p.is_in(bit); };
  append_array(out, std::ranges::count_if(kv::all_commands(), belongs));
  for (const permission& p : kv::all_commands())
    if (belongs(p)) append_bulk(out, p.name);
}

void append_user(const client& who, const user& u, std::string& out) {
  append_map(who, 6, out);
  append_bulk(out, "flags");
  append_array(out, u.needs_no_password() ? 2 : 1);
  append_bulk(out, u.on() ? "on" : "off");
  if (u.needs_no_password()) append_bulk(out, "nopass");
  append_bulk(out, "passwords");
  resp::append_strings(out, u.password_hashes());
  append_bulk(out, "commands");
  append_bulk(out, u.command_rules());
  append_bulk(out, "keys");
  append_bulk(out, u.key_rules());
  append_bulk(out, "channels");
  append_bulk(out, u.channel_rules());
  append_bulk(out, "selectors");
  append_array(out, 0);
}

void on_auth(gateway_call& c) {
  if (c.args.size() > 3) return append_error(c.out.bytes, kv::syntax_error);
  if (c.args.size() == 2 && c.who.rights.all().fallback().needs_no_password())
    return append_error(
        c.out.bytes,
        "ERR AUTH <password> called without any password configured for the default user. "
        "Are you sure your configuration is correct?");
  if (!c.who.rights.log_in(c.args.size() == 2 ? "default" : c.args[1], c.args.back()))
    return append_error(c.out.bytes, wrong_password);
  answer_ok(c);
}

void on_acl_whoami(gateway_call& c) { append_bulk(c.out.bytes, c.who.rights.who()->name()); }

void on_acl_cat(gateway_call& c) {
  if (c.args.size() > 3) return append_wrong_number("acl|cat", c.out.bytes);
  if (c.args.size() == 3) return append_category(c.args[2], c.out.bytes);
  resp::append_strings(c.out.bytes, kv::categories);
}

void on_acl_getuser(gateway_call& c) {
  const user* found = c.who.rights.all().find(c.args[2]);
  if (found != nullptr)
    append_user(c.who, *found, c.out.bytes);
  else
    append_nil(c.who, c.out.bytes);
}

template <bool WithRules>
void list_users(gateway_call& c) {
  const auto& all = c.who.rights.all().all();
  append_array(c.out.bytes, all.size());
  for (const auto& [name, u] : all) append_bulk(c.out.bytes, WithRules ? u.line() : name);
}

void on_acl_load(gateway_call& c) {
  if (c.who.rights.limited()) return ask_node<admin_request::load_users>(c);
  append_error(c.out.bytes, "ERR this node has no ACL file; --users names one");
}

constexpr kv::command table[] = {
    {{"auth", -2, fast_connection}, on_auth, {.always = true}},
    {{"acl", -2, slow}, on_unknown_subcommand},
    {{"acl|whoami", 2, slow}, on_acl_whoami},
    {{"acl|cat", -2, slow}, on_acl_cat},
    {{"acl|list", 2, for_admins}, list_users<true>},
    {{"acl|users", 2, for_admins}, list_users<false>},
    {{"acl|getuser", 3, for_admins}, on_acl_getuser},
    {{"acl|load", 2, for_admins}, on_acl_load},
};
const kv::registration of_users{table};

}  // namespace
}  // namespace troupe::redis
