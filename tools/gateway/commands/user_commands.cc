// AUTH and ACL: who the client is, and what the users of the node may do.
#include <algorithm>

#include "tools/gateway/commands/local_commands.h"
#include "tools/resp/writer.h"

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

void append_categories(std::string& out) {
  append_array(out, std::size(kv::categories));
  for (const std::string_view name : kv::categories) append_bulk(out, name);
}

void append_user(const client& who, const user& u, std::string& out) {
  append_map(who, 6, out);
  append_bulk(out, "flags");
  append_array(out, u.needs_no_password() ? 2 : 1);
  append_bulk(out, u.on() ? "on" : "off");
  if (u.needs_no_password()) append_bulk(out, "nopass");
  append_bulk(out, "passwords");
  append_array(out, u.password_hashes().size());
  for (const std::string& hash : u.password_hashes()) append_bulk(out, hash);
  append_bulk(out, "commands");
  append_bulk(out, u.command_rules());
  append_bulk(out, "keys");
  append_bulk(out, u.key_rules());
  append_bulk(out, "channels");
  append_bulk(out, u.channel_rules());
  append_bulk(out, "selectors");
  append_array(out, 0);
}

}  // namespace

bool log_in(std::string_view name, std::string_view password, client& who, std::string& out) {
  if (who.rights.log_in(name, password)) return true;
  append_error(out, "WRONGPASS invalid username-password pair or user is disabled.");
  return false;
}

namespace {

void on_auth(gateway_call& c) {
  if (c.args.size() > 3) {
    append_error(c.out.bytes, kv::syntax_error);
  } else if (c.args.size() == 2 && c.who.rights.all().fallback().needs_no_password()) {
    append_error(c.out.bytes,
                 "ERR AUTH <password> called without any password configured for the default user. "
                 "Are you sure your configuration is correct?");
  } else if (log_in(c.args.size() == 2 ? "default" : c.args[1], c.args.back(), c.who,
                    c.out.bytes)) {
    c.out.bytes += resp::ok_reply;
  }
}

void on_acl(gateway_call& c) {
  const std::string_view what = c.args[1];
  const users& all = c.who.rights.all();
  if (same_word(what, "whoami")) {
    append_bulk(c.out.bytes, c.who.rights.who()->name());
  } else if (same_word(what, "cat")) {
    if (c.args.size() > 3)
      append_wrong_number("acl|cat", c.out.bytes);
    else
      c.args.size() == 2 ? append_categories(c.out.bytes) : append_category(c.args[2], c.out.bytes);
  } else if (same_word(what, "getuser")) {
    if (const user* found = all.find(c.args[2]))
      append_user(c.who, *found, c.out.bytes);
    else
      append_nil(c.who, c.out.bytes);
  } else if (same_word(what, "list") || same_word(what, "users")) {
    append_array(c.out.bytes, all.all().size());
    for (const auto& [name, u] : all.all())
      append_bulk(c.out.bytes, same_word(what, "list") ? u.line() : name);
  } else if (same_word(what, "load") && c.who.rights.limited()) {
    c.out.kind = request_kind::admin;
    c.out.admin = admin_request::load_users;
  } else if (same_word(what, "load")) {
    append_error(c.out.bytes, "ERR this node has no ACL file; --users names one");
  } else {
    append_unknown_subcommand("acl", what, c.out.bytes);
  }
}

constexpr kv::command table[] = {
    {{"auth", -2, fast_connection}, on_auth, {.always = true}},
    {{"acl", -2, slow}, on_acl},
    {{"acl|whoami", 2, slow}},
    {{"acl|cat", -2, slow}},
    {{"acl|list", 2, for_admins}},
    {{"acl|users", 2, for_admins}},
    {{"acl|getuser", 3, for_admins}},
    {{"acl|load", 2, for_admins}},
};
const kv::registration of_users{table};

}  // namespace
}  // namespace troupe::redis
