// The messages that a Sentinel publishes when its master changes, or another member comes or goes.
// It has no actor and no clock.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/network/dialer.h"
#include "proto/ids.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::tools {

class sentinel_events {
 public:
  struct event {
    std::string channel, payload;

    bool operator==(const event&) const = default;
  };
  struct instance {
    enum role : uint8_t { replica, sentinel };

    role kind = replica;
    std::string host;
    uint16_t port = 0;

    auto operator<=>(const instance&) const = default;
  };
  // An election takes less, and is no reason for clients to leave this Sentinel.
  static constexpr std::chrono::seconds down_after{1};
  // ioredis and iovalkey close for good if they hear of a switch while they search for the master.
  // So after a recent query, the switch is published this much later, when they have found it.
  static constexpr std::chrono::milliseconds search_time{500};

  explicit sentinel_events(const std::vector<std::string>& names)
      : names_(names.begin(), names.end()) {}

  // Whether one of these channels or patterns matches a channel of the events.
  static bool are_wanted_by(kv::arguments subscription);
  static bool match(std::string_view pattern);

  // A client has asked for the master by this name, and will ignore messages about others.
  void on_query(std::string_view name, instant now);
  // Call it whenever the master may have changed, and again and again while there is none or a
  // switch is delayed.
  std::vector<event> on_master(const std::optional<endpoint>& master, instant now);
  bool delays_switch() const { return switch_at_.has_value(); }
  // Call it again and again, after on_master(), with the known instances and whether each answers.
  std::vector<event> on_instances(const std::map<instance, bool>& listed, instant now);

 private:
  struct health {
    std::optional<instant> lost_at;
    bool is_down = false;  // that was published
  };

  void publish(const std::string& channel, const instance& about, std::vector<event>& to) const;

  std::map<instance, health> instances_;
  std::set<std::string> names_;
  std::optional<endpoint> last_;
  std::optional<instant> lost_at_, switch_at_;
  instant asked_at_ = instant::min();
  bool is_down_ = false;  // that was published
};

}  // namespace troupe::tools
