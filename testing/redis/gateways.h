// The gateways of a simulated cluster: each run of a node has one.
#pragma once

#include <map>
#include <memory>

#include "testing/redis/connections.h"
#include "testing/simulator/cluster/cluster.h"
#include "tools/node/kv/engine/invitations.h"
#include "tools/node/kv/engine/message_feed.h"
#include "tools/node/kv/engine/quotas.h"

namespace troupe::sim {

class gateways {
 public:
  struct machine_links {
    std::shared_ptr<kv::invitations> invited = std::make_shared<kv::invitations>();
    std::shared_ptr<kv::memory_gauge> gauge = std::make_shared<kv::memory_gauge>();
    std::shared_ptr<kv::message_feed> feed = std::make_shared<kv::message_feed>();
  };
  using invited = std::map<node_id, machine_links>;

  // `by` has those of each node's present machine. `slow`: how much longer than usual an answer
  // may take. `retries`: for how long commands are repeated; the machines then need sessions.
  gateways(scheduler& time, const network& net, const cluster& nodes, const invited& by,
           duration slow, duration retries = {})
      : time_(time), net_(net), nodes_(nodes), invited_(by), slow_(slow), retries_(retries) {}

  struct door {
    endpoint node;
    connection_ptr connection;  // null while nobody listens there
  };
  door connect(node_id to, connection::listener told);
  // Whether that run of the node goes on. Afterwards nothing gets out of it.
  bool alive(const endpoint& node) const { return net_.alive(node); }

  duration slow() const { return slow_ + retries_; }
  instant now() const { return time_.now(); }

 private:
  scheduler& time_;
  const network& net_;
  const cluster& nodes_;
  const invited& invited_;
  const duration slow_, retries_;
  std::map<node_id, uint64_t> served_;  // the incarnations that have got a gateway
};

}  // namespace troupe::sim
