// What the commands share that the gateway answers without the cluster.
#pragma once

#include "tools/node/gateway/commands/translate.h"
#include "tools/node/kv/engine/reply_builder.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {

using kv::gateway_call;
using kv::in;
using resp::append_array;
using resp::append_bulk;
using resp::append_error;
using resp::append_integer;

inline constexpr uint32_t fast = in("fast"), slow = in("slow");
inline constexpr uint32_t fast_connection = fast | in("connection"),
                          slow_connection = slow | in("connection");
inline constexpr uint32_t dangerous = in("dangerous") | slow, for_admins = in("admin") | dangerous;

inline constexpr std::string_view wrong_password =
    "WRONGPASS invalid username-password pair or user is disabled.";

// Subcommands of CLIENT, in tracking_commands.cc.
void on_client_tracking(gateway_call& c);
void on_client_caching(gateway_call& c);
void on_client_getredir(gateway_call& c);
void on_client_trackinginfo(gateway_call& c);

inline void answer_ok(gateway_call& c) { c.out.bytes += resp::ok_reply; }

template <admin_request What>
void ask_node(gateway_call& c) {
  c.out.kind = request_kind::admin;
  c.out.admin = What;
}

template <admin_request What>
void pass_words(gateway_call& c) {
  set_admin(What, c.args, c.out);
}

// For the row of a command with subcommands, which runs if none of theirs does.
void on_unknown_subcommand(gateway_call& c);
void append_wrong_number(std::string_view command, std::string& out);

// The reply's shapes that RESP3 has and RESP2 has not. The elements of a map follow, each name
// before its value.
void append_map(const client& who, uint64_t pairs, std::string& out);
void append_nil(const client& who, std::string& out);

// The beginning of the text, short enough for an error message.
std::string shown(std::string_view text);

}  // namespace troupe::redis
