// For tests of fronts in virtual time: one node, behind servers that delay each bundle of writes.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "actors/exactly_once.h"
#include "actors/programs/sessions/front.h"
#include "actors/protocol/handle/raft_fixture.h"

namespace troupe {

class front_fixture : public virtual_raft_test {
 protected:
  static constexpr duration timeout = std::chrono::seconds(1);

  void SetUp() override {
    auto o = options_of(node_id(1), network_);
    o.genesis = members_of({1});
    o.machine = exactly_once(o.machine);
    nodes_.push_back(start_node(system_, std::move(o)).value());
    ASSERT_TRUE(run_until([this] { return leader() != nullptr; }));
  }
  void TearDown() override {
    // A server that still delays a bundle holds a promise that refers to itself, and would leak.
    run_until([] { return false; }, timeout);
    nodes_[0].stop();
    run();
  }

  // The options of a front whose server passes each bundle of writes on after `next_delay()`. If
  // that returns nullopt, the server answers that it does not lead.
  front::options delayed_front(const std::function<std::optional<duration>()>& next_delay) {
    const auto relay = [this, next_delay](caf::event_based_actor* self) -> caf::behavior {
      const auto waiting = std::make_shared<std::pair<caf::response_promise, propose>>();
      return {
          [=, this](const propose& m) -> caf::result<outcome> {
            const auto delay = next_delay();
            if (!delay) return outcome{m.id, raft_errc::not_leader};
            ++bundles_;
            *waiting = {self->make_response_promise(), m};
            self->delayed_send(self, *delay, wake{});
            return caf::delegated<outcome>();
          },
          [=, this](const read& m) { return self->delegate(nodes_[0].server(), m); },
          [=, this](const wake&) { waiting->first.delegate(nodes_[0].server(), waiting->second); }};
    };
    const auto plain = spawn_session(system_, nodes_[0], timeout);
    auto options = dynamic_cast<front&>(*caf::actor_cast<caf::abstract_actor*>(plain)).settings();
    options.session = ++sessions_;
    options.servers = {caf::actor_cast<peer_actor>(system_.spawn(relay))};
    return options;
  }

  static propose write_of(const std::string& command) {
    propose m;
    m.commands.add(command);
    return m;
  }

  int bundles_ = 0;  // that the servers have accepted

 private:
  uint64_t sessions_ = 0;
};

}  // namespace troupe
