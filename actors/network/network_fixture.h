// For tests of connections: processes that talk over real sockets on loopback, with small timings.
#pragma once

#include <future>

#include <gtest/gtest.h>

#include "actors/network/listener.h"
#include "actors/remote.h"
#include "actors/runtime/compat/io.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/io/middleman.hpp"
#include "caf/scoped_actor.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

using clock = std::chrono::steady_clock;

inline constexpr auto patience = std::chrono::seconds(20);
inline constexpr core::timing quick{std::chrono::milliseconds(50), std::chrono::milliseconds(100),
                                    std::chrono::milliseconds(20)};

// What a server never answers.
inline constexpr char unanswered[] = "unanswered";

// A server that answers at once; a proposal gets its own commands as results. If `leader` is given,
// the server follows that node, and refuses reads.
inline server_actor::behavior_type echo(server_actor::pointer self, node_id leader) {
  return {
      [](const core::vote_request& m) {
        core::vote_reply r;
        r.candidacy = m.candidacy;
        return r;
      },
      [](const core::append_request& m) {
        core::append_reply r;
        r.round = m.round;
        return r;
      },
      [self](const propose& m) -> caf::result<outcome> {
        if (!m.commands.empty() && *m.commands.begin() == unanswered)
          return caf::delegated<outcome>{};
        if (m.notify_commit)
          caf::anon_send(caf::actor_cast<caf::actor>(self->current_sender()),
                         committed{m.id, {{}, log_index(m.commands.size())}});
        return outcome{m.id, raft_errc::none, {}, {}, m.commands};
      },
      [leader](const read& m) -> caf::result<outcome> {
        if (leader) return outcome{m.id, raft_errc::not_leader, leader, {}, {}};
        if (!m.queries.empty() && *m.queries.begin() == unanswered)
          return caf::delegated<outcome>{};
        return outcome{m.id, raft_errc::none, {}, {}, m.queries};
      },
      [](const initialize&) { return done{}; },
      [](const core::transfer_request&) { return core::transfer_reply{true}; },
      [](const admin_request&) {
        return admin_reply{raft_errc::none, {}, {}, "done"};
      },
      [](const hash_log& m) { return log_hash{m.index.value}; },
      [](const status_request&) { return status{}; },
      [](const fetch_request&) { return fetch_reply{}; },
      [](const configure&) { return done{}; },
      [](const outvoted&) {},
      [](const machine_state&) {},
      [](const make_room&) {},
      [](const founding_committed&) {},
      [](const disk_news&) {},
      [](const snapshot_news&) {},
      [](const machine_news&) {},
      [](const handler_news&) {},
      [](const standing_query&) { return outcome{}; },
      [](const led&) {},
      [](const adopt&) { return peer_handles{}; },
      [](const handing_over&) {},
      [](const core::snapshot_request&) { return core::snapshot_reply{}; },
      [](const backup_request&) { return backup_reply{}; },
      [](const snapshot_kept&) {},
      [](const digested&) {},
      [](const wake_up&) {},
      [](const stage&) { return staged{}; },
      [](const read_entries&) { return entry_slice{}; },
      [](const tick&) {},
  };
}

// One process, as far as CAF can tell. Destroying it closes all of its connections.
class process {
 public:
  process() : server_(system_.spawn(echo, node_id())) {}
  ~process() { caf::anon_send_exit(server_, caf::exit_reason::user_shutdown); }

  caf::actor_system& system() { return system_; }
  const server_actor& server() const { return server_; }

  // The reply, or the error with which the request was refused.
  template <class Reply, class Request>
  std::variant<Reply, raft_errc> ask(const peer_actor& to, Request m) {
    auto promise = std::make_shared<std::promise<std::variant<Reply, raft_errc>>>();
    auto future = promise->get_future();
    system_.spawn([=](caf::event_based_actor* self) {
      self->request(to, patience, m)
          .then([=](const Reply& r) { promise->set_value(r); },
                [=](const caf::error& e) { promise->set_value(code_of(e, raft_errc::none)); });
    });
    return future.get();
  }

  // The port, or 0 when the process could not listen.
  uint16_t publish(uint16_t port = 0, network_identity here = {}) {
    here.server = server_;
    const auto bound =
        listen(system_, {"127.0.0.1", port}, std::make_shared<network_identity>(std::move(here)));
    return bound.ok() ? *bound : 0;
  }
  // The same as released versions do it, with CAF's own broker.
  template <class Interface>
  uint16_t publish_as_older() {
    auto bound = system_.middleman().publish(Interface{server_}, 0, "127.0.0.1", true);
    return bound ? *bound : 0;
  }

 private:
  struct config : caf::actor_system_config {
    config() { prepare_remote(*this, quick); }
  };
  config config_;
  caf::actor_system system_{config_};
  server_actor server_;
};

}  // namespace troupe
