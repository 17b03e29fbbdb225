// A simulated cluster for written scenes: the real actors in virtual time, while the judge watches.
// A test sets the cluster up, says which node fails when, and checks the result.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "caf/event_based_actor.hpp"
#include "testing/simulator/cluster/client.h"
#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/cluster/judge.h"

namespace troupe::sim {

// The answer to a request, once there is one.
template <class Reply>
using pending = std::shared_ptr<std::optional<Reply>>;

class stage {
 public:
  // The network is quick and loses nothing. The seed still decides the order of events.
  explicit stage(cluster_options options, uint64_t seed = 1,
                 const scheduler::setup& also = nullptr);
  ~stage();

  cluster& nodes() { return *cluster_; }
  network& net() { return net_; }
  scheduler& time() { return scheduler_; }
  dice& chance() { return chance_; }
  instant now() { return scheduler_.now(); }
  const core::timing& timing() const { return options_.timing; }
  // The first rule that the cluster broke; empty in every test.
  const std::string& broken() const { return judge_.failure(); }

  // -- links --
  // A deaf node receives nothing; nothing that a mute one sends arrives.
  void deafen(node_id victim);
  void mute(node_id victim);

  // -- time --
  void run_for(duration d);
  // Returns false when `limit` passed first.
  bool run_until(const std::function<bool()>& done, duration limit);

  // -- requests of clients and operators, over links that are never cut --
  // `count` commands of `bytes` bytes each, in one message.
  pending<outcome> begin_write(node_id at, size_t bytes = 16, size_t count = 1,
                               bool frees_space = false);
  pending<outcome> begin_read(node_id at, read_mode mode = read_mode::linearizable);
  pending<admin_reply> begin(node_id at, admin_command command,
                             duration patience = std::chrono::seconds(5));
  template <class Message, class Reply>
  pending<Reply> ask(node_id at, Message m, duration deadline);
  // The same, but wait for the answer; outcome_unknown when there is none within `limit`.
  outcome write(node_id at, duration limit = std::chrono::seconds(5), size_t bytes = 16);
  outcome read(node_id at, read_mode mode = read_mode::linearizable,
               duration limit = std::chrono::seconds(5));
  admin_reply admin(node_id at, admin_command command, duration patience = std::chrono::seconds(5));
  // Tries all nodes, one after another, until a write succeeds; returns how long it took.
  std::optional<duration> write_somewhere(duration limit);

  // -- what can be seen --
  // The only node that leads and is in touch with a quorum; 0 when there is none.
  node_id leader();
  node_id await_leader(duration limit = std::chrono::seconds(10));
  // The status of a node, which must be up.
  status of(node_id id);
  // The term of the node's vote.
  uint64_t term_of(node_id id);
  // How many commands the node has applied.
  uint64_t applied_at(node_id id) { return cluster_->machine_of(id).last().position; }

 private:
  void step(instant limit);
  peer_actor door(node_id at);
  outcome wait_for(const pending<outcome>& answer, duration limit);

  cluster_options options_;
  dice chance_;
  judge judge_;
  oracle truth_;
  scheduler scheduler_;
  network net_;
  std::map<node_id, peer_actor> doors_;
  uint64_t requests_ = 0;
  std::unique_ptr<cluster> cluster_;
};

template <class Message, class Reply>
pending<Reply> stage::ask(node_id at, Message m, duration deadline) {
  auto answer = std::make_shared<std::optional<Reply>>();
  scheduler_.system().spawn([=, to = door(at)](caf::event_based_actor* self) {
    self->request(to, deadline, m)
        .then([=](const Reply& r) { *answer = r; },
              [=](const caf::error& e) {
                Reply failed;
                if constexpr (requires { failed.code; })
                  failed.code = code_of(e, raft_errc::outcome_unknown);
                *answer = failed;
              });
  });
  return answer;
}

}  // namespace troupe::sim
