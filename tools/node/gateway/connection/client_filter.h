// Which clients CLIENT KILL means.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tools/node/gateway/commands/translate.h"

namespace troupe::redis {

struct client_filter {
  // `options`: the words behind KILL, which outlive it. Returns an error, or nothing.
  std::string read(words options);
  bool matches(const client& other, const client& sender, instant now) const;

  bool is_old_form = false;  // one address
  bool skips_sender = true;
  std::optional<int64_t> id, max_age;
  std::optional<std::string_view> address, user_name;
  std::optional<std::string> type;
};

}  // namespace troupe::redis
