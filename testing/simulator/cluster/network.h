// The network between simulated nodes: which nodes are alive, which directions are cut, and the
// fate of each message. faulty_link carries messages through it.
//
// A node's incarnation here is one run of its process. After a crash the actors of that run may go
// on for a while, but the network drops all that an earlier incarnation sends, and delivers nothing
// to it.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/protocol/messages/interfaces.h"
#include "testing/simulator/cluster/dice.h"

namespace troupe::sim {

class judge;

// The first address of a node.
inline std::string address_of(node_id id) { return "n" + std::to_string(id.value); }

// The place in the network of a node's copy (impostor.h).
inline node_id elsewhere(node_id id) { return id + 50; }

// An incarnation of a node, or a client (incarnation 0, always alive).
struct endpoint {
  node_id id;
  uint64_t incarnation = 0;

  bool operator==(const endpoint&) const = default;
};

// The quality of the network. Probabilities are for each message and direction.
struct weather {
  double loss = 0;
  double duplication = 0;
  double long_delay = 0;   // instead of an ordinary one
  double unreachable = 0;  // of the lost messages: the sender gets an error
  double recode = 0;       // the message goes through the wire format
  duration delay_min = std::chrono::microseconds(50);
  duration delay_max = std::chrono::milliseconds(2);
  duration long_delay_max = std::chrono::milliseconds(800);
};

// The capacity of one direction between two nodes. Messages pass one after another, in order.
struct line {
  double rate = 0;    // bytes a second; 0: unlimited
  duration delay{0};  // of each message, beyond the time that its bytes take
};

class network {
 public:
  // The judge of a node's replies to the requests of a group; null: there is none.
  using judges = std::function<judge*(node_id, group_id)>;

  network(dice& chance, judges observers) : chance_(chance), observers_(std::move(observers)) {}
  network(dice& chance, judge& observer)
      : network(chance, [&observer](node_id, group_id) { return &observer; }) {}

  // -- nodes ------------------------------------------------------------------------------------

  struct server_at {
    uint64_t incarnation = 0;
    server_actor server;       // empty while the node is down
    bool is_impostor = false;  // neither the judge nor clients know it (impostor.h)
  };
  void join(node_id id, uint64_t incarnation, server_actor server);
  // `place` is a node that is down, or elsewhere() of any node.
  endpoint reserve_for_impostor(node_id place);
  void join_as_impostor(const endpoint& at, server_actor server);
  void leave(node_id id);
  server_at current(node_id id) const;
  bool alive(const endpoint& e) const;

  // -- addresses --------------------------------------------------------------------------------

  std::string address(node_id id) const;
  // The node gets another address. Whoever looks for it at the old one finds nobody.
  void move(node_id id);
  bool deserted(const std::string& address) const {
    return deserted_.contains(address) || address.starts_with("unknown-");
  }

  // -- faults -----------------------------------------------------------------------------------

  void set_weather(const weather& w) { weather_ = w; }
  void cut(node_id from, node_id to) { cut_.emplace(from, to); }
  void heal() { cut_.clear(); }
  void set_line(node_id from, node_id to, const line& l) { lines_[{from, to}] = {l}; }

  // The node answers leaders as one of the last release.
  void make_older(node_id id) { older_.insert(id); }
  void upgrade(node_id id) { older_.erase(id); }
  cluster_version version_of(node_id id) const {
    return older_.contains(id) ? cluster_version::oldest_peer : cluster_version::newest;
  }

  // Where clocks drift, a node's timeouts stand for the rate of its clock. No real node could
  // report that rate, so the replies then name no lease.
  void hide_leases() { hides_leases_ = true; }
  bool hides_leases() const { return hides_leases_; }

  // When the copies of a message will arrive, counted from now; none when it is lost.
  std::vector<duration> fate(node_id from, node_id to, bool may_duplicate);
  // How much later a message of `size` bytes arrives because of the line and the messages before
  // it.
  duration pass(node_id from, node_id to, byte_count size, instant now);
  // How long a message that is sent now waits for its turn on the line.
  duration backlog(node_id from, node_id to, instant now) const;
  // All bytes that were sent to the line, cut or not. Counted only after a line was set.
  byte_count handed(node_id from, node_id to) const;
  bool connected(node_id from, node_id to) const { return !cut_.contains({from, to}); }
  bool tells_unreachable() { return chance_.chance(weather_.unreachable); }
  bool recodes() { return chance_.chance(weather_.recode); }

  judge* observer(node_id at, group_id group) { return observers_(at, group); }

  // Is shown every message when it is sent, also one that will be lost.
  using witness = std::function<void(node_id from, node_id to, const caf::message&)>;
  void watch(witness w) { witness_ = std::move(w); }
  // The same for the messages of one type.
  template <class Message, class Witness>
  void watch_for(Witness w) {
    watch([w](node_id from, node_id to, const caf::message& m) {
      if (m.match_elements<Message>()) w(from, to, m.get_as<Message>(0));
    });
  }
  const witness& watched_by() const { return witness_; }

 private:
  struct line_in_use {
    line what;
    instant free;  // when it has sent all messages so far
    byte_count handed;
  };

  dice& chance_;
  judges observers_;
  witness witness_;
  weather weather_;
  std::map<node_id, server_at> servers_;
  uint64_t impostors_ = 0;
  std::map<node_id, uint64_t> moves_;
  std::set<std::string> deserted_;
  std::set<std::pair<node_id, node_id>> cut_;
  std::set<node_id> older_;
  bool hides_leases_ = false;
  std::map<std::pair<node_id, node_id>, line_in_use> lines_;
};

}  // namespace troupe::sim
