// For tests: clusters of replicated actors in virtual time.
#pragma once

#include <future>
#include <memory>
#include <string>
#include <vector>

#include "actors/protocol/handle/raft_fixture.h"
#include "actors/replicated.h"

namespace troupe {

class actor_cluster_test : public virtual_raft_test {
 protected:
  // Nodes 1 to 3 found one cluster, and later ones may be added. They may run different programs.
  struct cluster {
    std::shared_ptr<in_process_network> network = std::make_shared<in_process_network>();
    std::vector<raft> nodes;
    bool holds_elections = true;
    bool is_group = false;  // the nodes' machines are made as for a group of a host

    raft& leader() { return *std::ranges::find_if(nodes, &raft::is_leader); }
    bool has_leader() const { return std::ranges::any_of(nodes, &raft::is_leader); }
  };

  template <class T>
  replicated<T> add_node(cluster& to, const caf::actor& receiver = nullptr) {
    auto o = options_of(node_id(to.nodes.size() + 1), to.network);
    o.elections = to.holds_elections;
    if (to.nodes.size() < 3) o.genesis = members_of({1, 2, 3});
    const auto start = [&](std::shared_ptr<machine> plain) {
      o.machine = to.is_group ? kind_of<T>(receiver).make_machine("") : std::move(plain);
      return start_node(system_, o);
    };
    auto handle = untyped::as<T>(untyped::spawn(system_, typed_state<T>::describe(), start,
                                                default_request_timeout, receiver))
                      .value();
    to.network->add(to.nodes.emplace_back(nodes_.emplace_back(node_of(handle).value())));
    handles_.push_back(caf::actor_cast<caf::actor>(handle));
    return handle;
  }
  template <class T>
  std::vector<replicated<T>> add_nodes(cluster& to, const caf::actor& receiver = nullptr) {
    std::vector<replicated<T>> all;
    while (to.nodes.size() < 3) all.push_back(add_node<T>(to, receiver));
    run_until([&] { return to.has_leader(); });
    return all;
  }

  // Sends a request, and returns its response or error as text.
  template <class Handle, class Message>
  std::string ask(const Handle& to, Message m) {
    std::promise<std::string> text;
    system_.spawn([&](caf::event_based_actor* self) {
      self->request(caf::actor_cast<caf::actor>(to), caf::infinite, m)
          .then([&](int64_t n) { text.set_value(std::to_string(n)); },
                [&](const caf::error& e) { text.set_value(to_text(e)); });
    });
    return got(text.get_future());
  }
  void pass(duration time) {
    run_until([] { return false; }, time);
  }
  // Keeps the actor alive until the test ends, and kills it then.
  caf::actor keep(caf::actor a) { return handles_.emplace_back(std::move(a)); }

  void TearDown() override {
    for (auto& node : nodes_) node.stop();
    for (const auto& a : std::exchange(handles_, {}))
      caf::anon_send_exit(a, caf::exit_reason::kill);
  }

 private:
  std::vector<caf::actor> handles_;
};

}  // namespace troupe
