#include "tools/node/gateway/connection/client_filter.h"

#include "tools/node/kv/engine/reply_builder.h"
#include "tools/node/resp/text.h"

namespace troupe::redis {

std::string client_filter::read(words options) {
  if (options.size() == 1) {
    is_old_form = true;
    skips_sender = false;
    address = options[0];
    return {};
  }
  for (; options.size() >= 2; options = options.subspan(2)) {
    const auto name = options[0], value = options[1];
    if (same_word(name, "id")) {
      if (!kv::parse_integer(value, id.emplace()) || *id < 1)
        return "ERR client-id should be greater than 0";
    } else if (same_word(name, "maxage")) {
      if (!kv::parse_integer(value, max_age.emplace()))
        return "ERR maxage is not an integer or out of range";
      if (*max_age < 1) return "ERR maxage should be greater than 0";
    } else if (same_word(name, "addr")) {
      address = value;
    } else if (same_word(name, "user")) {
      user_name = value;
    } else if (same_word(name, "type")) {
      type = lower(value.substr(0, 128));
      if (type != "normal" && type != "pubsub" && type != "master" && type != "replica" &&
          type != "slave")
        return "ERR Unknown client type '" + *type + "'";
    } else if (same_word(name, "skipme") && (same_word(value, "yes") || same_word(value, "no"))) {
      skips_sender = same_word(value, "yes");
    } else {
      break;
    }
  }
  return std::string(options.empty() ? "" : kv::syntax_error);
}

bool client_filter::matches(const client& other, const client& sender, instant now) const {
  const user* const own = other.rights.who();
  return !(skips_sender && other.id == sender.id) &&
         (!id || static_cast<uint64_t>(*id) == other.id) &&
         (!max_age || (now - other.connected_at) / std::chrono::seconds(1) >= *max_age) &&
         (!address || address == other.address) &&
         (!user_name || (own != nullptr && user_name == own->name())) &&
         (!type || type == (other.topics.empty() ? "normal" : "pubsub"));
}

}  // namespace troupe::redis
