// The questions that the node answers about itself (about_node.h).
#include "tools/gateway/commands/local_commands.h"

namespace troupe::redis {
namespace {

template <admin_request What>
void ask_node(gateway_call& c) {
  c.out.kind = request_kind::admin;
  c.out.admin = What;
}

void on_loghash(gateway_call& c) {
  int64_t index = 0;
  if (!kv::parse_integer(c.args[1], index) || index < 0)
    return set_error(kv::not_an_integer, c.out);
  ask_node<admin_request::log_hash>(c);
  c.out.argument = static_cast<uint64_t>(index);
}

// INFO [section …]
void on_info(gateway_call& c) {
  ask_node<admin_request::info>(c);
  if (c.args.size() == 1) c.out.argument = UINT64_MAX;
  for (const std::string_view word : c.args.subspan(1)) {
    const bool all =
        same_word(word, "all") || same_word(word, "default") || same_word(word, "everything");
    for (size_t i = 0; i < std::size(info_sections); ++i)
      if (all || same_word(word, info_sections[i])) c.out.argument |= uint64_t{1} << i;
  }
}

constexpr kv::command table[] = {
    {{"status", 1, dangerous}, ask_node<admin_request::status>},
    {{"members", 1, dangerous}, ask_node<admin_request::members>},
    {{"loghash", 2, dangerous}, on_loghash},
    {{"info", -1, dangerous}, on_info},
};
const kv::registration of_node{table};

}  // namespace
}  // namespace troupe::redis
