// Stands for the senders of a front's requests at a program that deals with its clients
// (client_table.h): it reports who has exited, keeps the session alive, and delivers notices.
//
// Each report gives the agent a lease that ends before the session could expire. The agent delivers
// notices only under a lease, and tells the monitored clients when the lease ends. So a client that
// was granted something by a notice, such as a lock, learns of the loss before the handlers do.
//
// The actor may begin a new life behind the handle: it is restored, or removed and created again.
// Then the clients that the old life knew count as gone.
//
// Part of the front actor. It runs a delivery_loop in which a report acknowledges notices.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "actors/programs/description/actor_description.h"
#include "actors/programs/effects/client_table.h"
#include "actors/programs/effects/delivery_loop.h"
#include "actors/programs/effects/news_poller.h"
#include "actors/programs/sessions/server_rotation.h"
#include "actors/protocol/messages/alarm.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

class client_agent {
 public:
  client_agent(caf::event_based_actor* self, const actor_description& program, uint64_t session,
               server_rotation servers, duration attempt_timeout);

  // Returns the sender's client::number. A new sender gets the next number, and is monitored.
  uint64_t number_of(const caf::strong_actor_ptr& sender);
  void on_down(const caf::actor_addr& sender);
  // Notes that these clients' writes were applied at log index `at`, in this life of the actor (0:
  // unknown). The agent polls at least up to that index, since the writes may have caused notices.
  void on_written(log_index at, uint64_t life, const std::vector<uint64_t>& senders);
  void on_exit();
  void on_tick(const tick& t);

 private:
  instant now() const { return self_->clock().now(); }
  void advance();
  void watch_lease();
  void poll();
  void report();
  template <class Request, class Then>
  void ask(Request m, Then then);
  bool is_other_life(uint64_t life) const;
  void note_life(uint64_t life);
  void apply_news(const client_news& news);
  void release_clients(const client_news& news, log_index at);
  void deliver(const notice& n, const translator& to_own);
  void give_up(uint64_t number);
  void forget(uint64_t number);

  caf::event_based_actor* self_;
  const actor_description& program_;
  server_rotation servers_;
  const duration attempt_timeout_;
  delivery_loop loop_;
  news_poller poller_;
  std::map<caf::actor_addr, uint64_t> numbers_;
  std::map<uint64_t, caf::actor_addr> alive_;
  uint64_t last_number_ = 0;
  // The agent holds a strong reference to each monitored client, as a plain actor does that stores
  // its sender. Only the news after a client's last write tells whether it is monitored, so every
  // client that has written is held until that news arrives.
  struct held_client {
    caf::strong_actor_ptr actor;
    log_index written;
  };
  std::map<uint64_t, held_client> held_;
  uint64_t life_ = 0, previous_life_ = 0;

  client_report next_;  // the next report; `gone` has the monitored clients that are not alive
  std::set<uint64_t> monitored_;
  bool has_to_report_ = false;
  instant lease_until_ = instant::min(), renew_at_ = instant::min();
  log_index written_;
  alarm alarm_;
};

}  // namespace troupe
