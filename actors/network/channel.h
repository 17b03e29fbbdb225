// The channel actor: one TCP connection between two nodes. It speaks BASP 3, the protocol of CAF
// 0.17, with Troupe's own code: no message passes CAF's middleman.
//
//   peer_link ──request──► channel ══ TCP ══ channel ──► server
//   peer_link ◄───reply─── channel ══ TCP ══ channel ◄── server
//
// CAF has one broker for all connections of a process. When two nodes connect to each other at
// once, it moves their messages from one connection to the other, and what was under way is lost
// without a notice. A channel is a broker for one connection alone. The server's proxy ends with
// it, so whoever monitors that learns that no answer will come.
//
// A channel uses none of the middleman's settings or routes. It has its own heartbeats and timeout,
// and its own CAF node id, so no broker takes it for another connection of the same process.
//
// The channel parses each frame itself: a stranger can send requests to the node's
// server, replies to those who have asked other nodes, and nothing else. A connection is alive
// while bytes arrive, however large the message is that they belong to.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <typeindex>

#include "actors/core/timing.h"
#include "actors/network/address_hints.h"
#include "actors/network/admission.h"
#include "actors/network/basp.h"
#include "actors/network/encryption.h"
#include "actors/network/frame_reader.h"
#include "actors/network/peer_role.h"
#include "actors/network/proxy.h"
#include "actors/network/refusals.h"
#include "actors/network_options.h"
#include "actors/protocol/messages/interfaces.h"
#include "actors/runtime/loop_broker.h"

namespace troupe {

// The answer to caf::connect_atom, which the opener of a channel sends to it.
struct greeting {
  caf::strong_actor_ptr server;     // null: there is no connection
  std::set<std::string> interface;  // of the server
  std::string why;                  // there is no connection
  // In place of `interface`, from a connection that is no channel: the requests that it lacks.
  std::set<std::type_index> unknown = {};
  uint64_t process = 0;  // as in address_hint; 0: it has not said
  node_id node = {};     // 0: likewise, or it has no id yet
};

// A channel's notice to its listener that the other side has greeted. If it was refused, the notice
// is a `refused`.
struct greeted {
  uint64_t number = 0;
};

// It allows for a busy machine: what is in flight when a connection ends is lost.
inline duration connection_timeout(const core::timing& timing) {
  return std::max<duration>(timing.rpc_timeout(), std::chrono::seconds(3));
}

// What the channels of a node have in common.
struct network_identity {
  node_id self;  // 0: an operator's tool
  // That the other side may send requests to. Null: nobody.
  server_actor server;
  troupe::security security;
  // A member's address; empty: it is none, or this side does not know its members.
  std::function<std::string(node_id)> address_of = [](node_id) { return std::string(); };
  duration timeout = connection_timeout({});  // for a connection on which nothing arrives
  bool has_groups = false;                    // `server` is the router of a host
  bool is_client = false;
  size_t max_clients = network_options().max_clients;  // of a listener
  std::string cluster_name = {};
  access_rules access = {};  // with security::roles
  // Of a node that calls: its address, and the host on which it listens (address_hints.h).
  std::string address = {}, listen_host = {};

  // What a listener or greeter tells of the server.
  std::set<std::string> interface() const;
};

class channel final : public runtime::loop_broker {
 public:
  struct options {
    std::shared_ptr<const network_identity> here;
    // For a connection that this node has opened: whom it has called, and where.
    caf::io::scribe_ptr socket = nullptr;
    node_id to = {};
    std::string address = {};
    // For one that it has accepted: the listener, which knows the connection by this number, and
    // moves it here.
    caf::actor listener = nullptr;
    uint64_t number = 0;
    std::shared_ptr<admission> room = nullptr;
  };

  channel(caf::actor_config& config, options o);

  const char* name() const override { return "channel"; }
  caf::behavior make_behavior() override;

 private:
  enum class stage { greeting, open, ending };

  void on_data(const caf::io::new_data_msg& m);
  void on_closed();
  void use_socket(caf::io::connection_handle socket) override;
  bool on_handshake();
  std::string objection_to(const hello& theirs) const;
  std::string take_role(const hello& theirs);
  std::string take_place(const hello& theirs);
  void take_hint(const basp::handshake& theirs);
  void pass_on_hints();
  bool on_message();
  caf::strong_actor_ptr receiver_of(basp::role role, caf::message_id id) const;
  void refuse_request(caf::message answer);
  caf::strong_actor_ptr remote_sender();
  void forward(const basp::envelope& m);
  void on_down(const caf::down_msg& m);
  basp::buffer& output();
  void send_output();
  void send_soon();
  void send_wire();
  void on_tick();
  void greet(const std::string& refusal = {});
  void end(const std::string& why);
  void hang_up();
  void answer(greeting g);

  options options_;
  const bool accepted_;
  uint32_t strand_ = compat::strand_scope::current();  // of the side that has called
  caf::io::connection_handle socket_;
  std::string who_;  // the other side's address
  encryption encryption_;
  basp::buffer unencrypted_, wire_;  // to be sent
  bool gathers_ = false;             // a `wake` is in the mailbox
  bool caf_sends_ = false;           // what the kernel did not take
  stage stage_ = stage::greeting;
  std::shared_ptr<void> place_;  // in the listener's room
  bool is_of_client_ = options_.here->is_client;
  std::optional<peer_role> role_;  // with security::roles
  const std::shared_ptr<address_hints> hints_ = address_hints::of(system());
  std::optional<uint64_t> hints_sent_;  // their changes(); nothing: the other side takes none
  frame_reader reader_;
  const basp::node_name alias_ = basp::random_node_name();  // of this side
  const caf::node_id proxies_ = proxy::node_of(alias_);     // their node
  basp::node_name other_ = {};
  // Local actors that have sent a request over this connection, and may get replies.
  std::map<caf::actor_id, caf::strong_actor_ptr> askers_;
  caf::strong_actor_ptr remote_server_, last_sender_;  // proxies
  instant last_heard_, tick_due_;
  std::optional<greeting> greeting_;  // that nobody has asked for yet
  caf::response_promise opener_;
};

// Starts a channel in the current strand, on a connection that was just established. The channel
// owns `socket`.
caf::actor open_channel(caf::actor_system& system, int socket,
                        std::shared_ptr<const network_identity> here, node_id to,
                        std::string address);

}  // namespace troupe
