// The cluster as a Redis master with replicas, each of which is a Sentinel too: the replies to ROLE
// and SENTINEL, and the same facts for INFO.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/protocol/messages/messages.h"
#include "tools/node/gateway/advertisement.h"
#include "tools/node/gateway/commands/translate.h"
#include "tools/node/gateway/sentinel_events.h"

namespace troupe::tools {

// Where a client has connected.
enum class port_kind : uint8_t { clients, sentinel };

// The leader that the node knows. None if that is the node itself, and no quorum answers it.
node_id working_leader(const status& s);
// For how long the leader has not heard from a quorum.
duration quorum_silence(const status& leader);
// Whether the leader reaches this follower.
bool is_connected(const status::peer& follower);
// 40 hexadecimal digits, other ones after each start.
std::string run_id(const status& s);

class sentinel_view {
 public:
  // `answers`: the status of this node, and then those of the members that have answered.
  sentinel_view(const std::vector<status>& answers, port_kind asked_at);
  // A member that has not answered, with the status that it told so long ago.
  void add_silent(const status& last, duration silence);

  // Where clients should write. Nothing: they should ask another Sentinel.
  std::optional<endpoint> master() const;
  // Whether INFO and HELLO say so of this node.
  bool is_replica() const { return members_.front().ports.as_replica && master_ != 0U; }
  // Whether each has answered. The master is among the replicas, since it may become one.
  std::map<sentinel_events::instance, bool> instances(port_kind at) const;

  // `names`: what clients call the master.
  std::string role(const std::vector<std::string>& names) const;
  std::string reply(redis::sentinel_question question, const std::vector<std::string>& names) const;
  // Lines of INFO.
  std::string replication_info() const;
  std::string sentinel_info(const std::vector<std::string>& names) const;

 private:
  struct member {
    advertisement ports;
    std::string run_id;
    log_index applied;
    std::optional<duration> silence = {};  // empty: it has answered
  };

  // These include the silent members.
  std::vector<member> replicas() const;
  std::vector<member> other_sentinels(port_kind at) const;
  size_t count_other_sentinels() const;
  std::string check_quorum() const;
  std::string describe(const member& m, const std::string& name, const std::string& flags) const;

  port_kind asked_at_;
  std::vector<member> members_;  // that clients can reach; this node is the first
  std::vector<member> silent_;
  core::membership membership_;
  std::set<node_id> answered_;
  std::optional<size_t> master_;  // the leader, if it has answered
};

}  // namespace troupe::tools
