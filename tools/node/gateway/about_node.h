// What clients ask about the node itself: STATUS, INFO, CLIENT LIST, MEMBERS and LOGHASH; and ACL
// LOAD.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/protocol/messages/interfaces.h"
#include "caf/io/broker.hpp"
#include "tools/node/gateway/about_members.h"
#include "tools/node/gateway/connection/connection.h"
#include "tools/node/gateway/info.h"
#include "tools/node/gateway/users_file.h"

namespace troupe::tools {

using loaded_atom = caf::ok_atom;

class about_node {
 public:
  struct options {
    std::string machine;                // where the node keeps the state
    std::shared_ptr<users_file> users;  // null: there are none to load
    std::function<const traffic&()> count_traffic;
    std::function<std::string(uint64_t id)> client_list;  // of that one; 0: of all
    uint16_t port = 0, sentinel_port = 0;
    std::vector<std::string> master_names;
    bool followers_as_replicas = false;
  };
  using told = about_members::told;
  using failed = about_members::failed;

  about_node(caf::io::broker* self, server_actor server, duration deadline, options o);

  // Calls one of the two, now or later.
  void ask(const redis::action& a, port_kind asked_at, told tell, failed fail);
  // The file of users was read again. `why`: what is wrong with it, or nothing.
  void on_loaded(uint64_t load, const std::string& why);
  // Gives up files that were not read in time.
  void look(instant now);
  about_members& members() { return members_; }

 private:
  void hash_log_up_to(log_index index, told tell, failed fail);
  void show(bool members, told tell, failed fail);
  void inform(uint64_t sections, port_kind asked_at, told tell, failed fail);
  void count_keys(std::function<void(const outcome&)> then);
  void reset_statistics(told tell);
  statistics statistics_since_reset();
  void load_users(told tell);

  caf::io::broker* self_;
  server_actor server_;
  duration deadline_;
  options options_;
  about_members members_;
  const instant started_;
  statistics at_reset_;  // the counters go on, for the metrics and for the ids of clients
  struct load {
    instant until;
    told tell;
  };
  std::map<uint64_t, load> loads_;
  uint64_t last_load_ = 0;
};

}  // namespace troupe::tools
