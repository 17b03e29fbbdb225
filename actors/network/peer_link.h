// The peer_link actor: a local, reconnecting stand-in for the server of another node.
//
// It keeps two connections to the peer. Votes, heartbeats and transfers have one of their own, so
// they never wait behind entries and snapshots, which may take minutes on a slow link. While only
// one of them is there, it carries everything.
//
// A request that cannot be sent is answered at once. When its connection breaks, the outcome of a
// request that was sent is unknown. A peer that was cut off breaks none for a while, so the link
// gives up what clients have asked of it as soon as another node leads. A request that the peer's
// version does not know is not sent. The requests that were sent and not answered are bounded in
// bytes. Between two hosts, one link serves all groups of a strand.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/core/timing.h"
#include "actors/network/dialer.h"
#include "actors/network/line.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"

namespace troupe {

class peer_link {
 public:
  static constexpr const char* actor_name = "peer_link";
  static constexpr bool is_quick = true;
  static constexpr raft_errc after_exit = raft_errc::not_leader;
  using handle = peer_link_actor;
  using options = link_options;

  peer_link(handle::pointer self, options o);
  // Answers the requests under way.
  ~peer_link();
  handle::behavior_type behavior();

  // Passes a request to the peer, and the reply back.
  template <class Exchange>
  caf::result<typename Exchange::reply> relay(const typename Exchange::request& m);

 private:
  struct flight {
    const line* over;
    byte_count size;
    instant until;
    caf::message_id response;
    std::function<void(raft_errc)> fail;
    bool for_leader;  // a client's write or read
    // The proposal, and the actor that wants to hear of its commit; few do.
    request_id id;
    caf::strong_actor_ptr proposer;
    group_id group;
  };

  template <class Request>
  const line* line_for(const Request& m) const;
  void on_exit(const caf::exit_msg& m);
  void on_down(const caf::down_msg& m);
  void fail_if(const std::function<bool(const flight&)>& over);
  void fail_late();
  void ask_later(duration pause);
  void ask_who_leads();
  void ask_who_leads(group_id group);
  void on_answer(group_id group, bool another_leads);
  bool land(uint64_t ticket);
  void on_committed(const committed& m);

  handle::pointer self_;
  options options_;
  line urgent_;
  line bulk_;
  uint64_t tickets_ = 0;
  std::map<uint64_t, flight> flights_;
  byte_count unanswered_;
  alarm late_;               // for the first deadline of a flight
  alarm doubt_;              // whether the peer still leads
  size_t groups_asked_ = 0;  // when `doubt_` last rang
  alarm end_;
};

// Starts a link on this network.
peer_actor spawn_peer_link(caf::actor_system& system, link_options o,
                           const network_options& network);
// A `resolver` whose links have these options, but their own owner, peer and address.
std::function<peer_actor(const server_actor&, node_id, const std::string&)> resolver_of_links(
    caf::actor_system& system, link_options common, const network_options& network);
// Logs a warning if the middleman's settings keep dead connections.
void warn_of_middleman_settings(caf::actor_system& system, const network_options& network);

}  // namespace troupe
