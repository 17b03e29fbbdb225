// The messages that a Sentinel publishes when its master changes. It has no actor and no clock.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/network/dialer.h"
#include "proto/ids.h"
#include "tools/kv/format/entry.h"

namespace troupe::tools {

class sentinel_events {
 public:
  struct event {
    std::string channel, payload;

    bool operator==(const event&) const = default;
  };
  // An election takes less, and is no reason for clients to leave this Sentinel.
  static constexpr std::chrono::seconds down_after{1};

  explicit sentinel_events(const std::vector<std::string>& names)
      : names_(names.begin(), names.end()) {}

  // Whether one of these channels or patterns matches a channel of the events.
  static bool are_wanted_by(kv::arguments subscription);

  // A client has asked for the master by this name, and will ignore messages about others.
  void add_name(std::string_view name);
  // Call it whenever the master may have changed, and again and again while there is none.
  std::vector<event> on_master(const std::optional<endpoint>& master, instant now);

 private:
  std::set<std::string> names_;
  std::optional<endpoint> last_;
  std::optional<instant> lost_at_;
  bool is_down_ = false;  // that was published
};

}  // namespace troupe::tools
