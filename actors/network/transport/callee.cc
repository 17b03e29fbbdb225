// The acceptor, and the callee actors that it spawns: the ends of connections that take requests.
#include "actors/network/channel.h"
#include "actors/network/transport/connections.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/messages/message_name.h"
#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"

namespace troupe {
namespace {

constexpr size_t max_connections = 1024;

class callee final : public compat::event_actor {
 public:
  callee(caf::actor_config& config, connection_end end, accept_options o)
      : compat::event_actor(config), end_(std::move(end)), options_(std::move(o)) {}

  const char* name() const override { return "callee"; }
  void on_exit() override { end_.port = nullptr; }

  caf::behavior make_behavior() override {
    lifetime::manage(this);
    end_.port->inbox->add(end_.own, this);
    compat::monitor_owner(this, options_.server);
    set_down_handler([this](const caf::down_msg&) {
      end_.send(proto::Envelope::RESET);
      quit();
    });
    offer(exchanges());
    on_heard();
    return {[this](envelope& e) { on_envelope(e); },
            [this](const committed& m) { end_.send(proto::Envelope::NOTICE, {}, wire::encode(m)); },
            [this](const tick& t) {
              if (silence_.on_tick(this, t)) quit();
            }};
  }

 private:
  template <class... Exchange>
  void offer(exchange_list<Exchange...> /*all*/) {
    handlers_ = {{message_name<typename Exchange::request>(), &callee::serve<Exchange>}...};
    proto::Envelope head;
    for (const auto& [request_name, handler] : handlers_) head.add_names(request_name);
    end_.send(proto::Envelope::ACCEPT, head);
  }

  void on_heard() { silence_.set(this, clock().now() + connection_timeout(options_.timing)); }

  void on_envelope(envelope& e) {
    if (e.head.from() != end_.other) return;
    on_heard();
    if (e.head.kind() == proto::Envelope::RESET) return quit();
    if (e.head.kind() == proto::Envelope::PING) end_.send(proto::Envelope::PONG, e.head);
    if (e.head.kind() != proto::Envelope::REQUEST || e.head.call() <= last_call_) return;
    last_call_ = e.head.call();
    const auto handler = handlers_.find(e.head.names().empty() ? "" : e.head.names(0));
    if (handler == handlers_.end())
      fail(last_call_, raft_errc::invalid);
    else
      (this->*handler->second)(e);
  }

  // The request counts among the inbox's bytes until it is answered.
  template <class Exchange>
  void serve(envelope& e) {
    const auto call = e.head.call();
    typename Exchange::request m;
    if (!wire::decode(std::move(e.body), m)) return fail(call, raft_errc::invalid);
    request(options_.server, caf::infinite, std::move(m))
        .then(
            [this, call, counted = e.counted](const typename Exchange::reply& reply) {
              proto::Envelope head;
              head.set_call(call);
              if (!end_.send(proto::Envelope::REPLY, head, wire::encode(reply)))
                fail(call, raft_errc::outcome_unknown);
            },
            [this, call](const caf::error& why) {
              fail(call, code_of(why, raft_errc::outcome_unknown));
            });
  }

  void fail(uint64_t call, raft_errc why) const {
    proto::Envelope head;
    head.set_call(call);
    head.set_code(static_cast<uint32_t>(why));
    end_.send(proto::Envelope::FAILURE, head);
  }

  connection_end end_;
  const accept_options options_;
  std::map<std::string, void (callee::*)(envelope&)> handlers_;
  uint64_t last_call_ = 0;
  alarm silence_;
};

caf::behavior acceptor(caf::event_based_actor* self, const std::shared_ptr<transport_port>& port,
                       const accept_options& o) {
  lifetime::manage(self);
  lifetime::escalate(self, o.server.address());
  port->inbox->add(transport_inbox::acceptor, self);
  self->monitor(o.server);
  const auto open = std::make_shared<size_t>(0);
  self->set_down_handler([self, open, server = o.server.address()](const caf::down_msg& m) {
    if (m.source == server)
      self->quit();
    else
      --*open;
  });
  // Neither the inbox nor a monitor keeps an actor alive. CAF drops this handle when it exits.
  self->attach_functor([alive = caf::actor(self)] {});
  return {[self, port, o, open](const envelope& e) {
    const auto& head = e.head;
    const auto over = head.urgent() ? transport::lane::urgent : transport::lane::bulk;
    if (head.kind() != proto::Envelope::CONNECT && head.kind() != proto::Envelope::RESET)
      connection_end::reset(port, head);
    const bool is_for_me = head.node() == 0 || head.node() == o.self.value;
    if (head.kind() != proto::Envelope::CONNECT || !is_for_me || *open == max_connections) return;
    ++*open;
    self->spawn<callee, caf::monitored>(
        connection_end{port, head.address(), over, connection_end::new_number(), head.from()}, o);
  }};
}

}  // namespace

void accept_over(caf::actor_system& system, std::shared_ptr<transport_port> port,
                 accept_options options) {
  system.spawn(acceptor, std::move(port), std::move(options));
}

}  // namespace troupe
