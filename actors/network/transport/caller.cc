// The caller actor: the end of a connection that sends requests.
#include <map>

#include "actors/network/channel.h"
#include "actors/network/transport/connections.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/messages/message_name.h"
#include "actors/protocol/messages/tell.h"
#include "actors/protocol/messages/wire_vocabulary.h"
#include "actors/runtime/compat/actor.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"

namespace troupe {
namespace {

class caller final : public compat::event_actor {
 public:
  caller(caf::actor_config& config, std::shared_ptr<transport_port> port, connect_options o)
      : compat::event_actor(config),
        options_(std::move(o)),
        end_{std::move(port), options_.address, options_.over, connection_end::new_number()} {}

  const char* name() const override { return "caller"; }
  caf::behavior make_behavior() override { return behavior_for(exchanges()); }
  void on_exit() override {
    calls_.clear();
    opener_ = {};
    end_.port = nullptr;
  }

 private:
  // More than a peer_link has in flight. The calls whose messages were lost stay until then.
  static constexpr size_t max_calls = 1 << 19;
  // In connection timeouts: how long large messages may hold up the bulk lane.
  static constexpr int bulk_timeouts = 20;

  struct call {
    caf::response_promise promise;
    caf::message (*decode)(wire::received);  // empty: the bytes are no reply
  };

  template <class... Exchange>
  caf::behavior behavior_for(exchange_list<Exchange...> /*all*/) {
    lifetime::manage(this);
    end_.port->inbox->add(end_.own, this);
    names_ = {{message_name<typename Exchange::request>(), typeid(typename Exchange::request)}...};
    return {[this](const typename Exchange::request& m) { this->ask<Exchange>(m); }...,
            [this](caf::connect_atom) {
              opener_ = make_response_promise();
              keep_alive();
            },
            [this](envelope& e) { on_envelope(e); },
            [this](const tick& t) {
              if (next_.on_tick(this, t)) keep_alive();
            }};
  }

  template <class Exchange>
  void ask(const typename Exchange::request& m) {
    static const auto request_name = message_name<typename Exchange::request>();
    link_ = current_sender();
    call c{make_response_promise(), [](wire::received bytes) {
             typename Exchange::reply reply;
             return wire::decode(std::move(bytes), reply) ? caf::make_message(std::move(reply))
                                                          : caf::message();
           }};
    proto::Envelope head;
    head.set_call(++last_call_);
    head.add_names(request_name);
    if (!end_.send(proto::Envelope::REQUEST, head, wire::encode(m)))
      return c.promise.deliver(make_error(raft_errc::too_large));
    calls_.emplace(last_call_, std::move(c));
    if (calls_.size() > max_calls)
      calls_.extract(calls_.begin())
          .mapped()
          .promise.deliver(make_error(raft_errc::outcome_unknown));
  }

  void keep_alive() {
    const auto timeout = connection_timeout(options_.timing);
    if (clock().now() > std::min(heard_ + timeout, heard_in_lane_ + bulk_timeouts * timeout))
      return quit();
    proto::Envelope head;
    head.set_node(options_.peer.value);
    head.set_urgent(options_.over == transport::lane::urgent);
    const bool connected = end_.other != transport_inbox::acceptor;
    end_.send(connected ? proto::Envelope::PING : proto::Envelope::CONNECT, head);
    if (connected && !head.urgent()) {
      head.set_urgent(true);
      end_.send(proto::Envelope::PING, head);
    }
    next_.set(this, clock().now() + (connected ? timeout / 8 : options_.timing.heartbeat_interval));
  }

  void on_envelope(envelope& e) {
    const auto kind = e.head.kind();
    if (kind == proto::Envelope::ACCEPT && opener_.pending()) on_accepted(e.head);
    if (e.head.from() != end_.other)
      return kind == proto::Envelope::ACCEPT ? connection_end::reset(end_.port, e.head) : void();
    heard_ = clock().now();
    if (!e.head.urgent() || end_.over == transport::lane::urgent) heard_in_lane_ = heard_;
    if (kind == proto::Envelope::RESET) return quit();
    if (kind == proto::Envelope::REPLY || kind == proto::Envelope::FAILURE) return on_reply(e);
    if (committed notice;
        kind == proto::Envelope::NOTICE && wire::decode(std::move(e.body), notice))
      tell(this, link_, notice);
  }

  void on_accepted(const proto::Envelope& head) {
    end_.other = head.from();
    for (const auto& known : head.names()) names_.erase(known);
    greeting g{ctrl()};
    for (const auto& [text, request] : names_) g.unknown.insert(request);
    std::exchange(opener_, {}).deliver(std::move(g));
  }

  void on_reply(envelope& e) {
    auto waiting = calls_.extract(e.head.call());
    if (!waiting) return;
    auto& [promise, decode] = waiting.mapped();
    if (e.head.kind() == proto::Envelope::FAILURE)
      return promise.deliver(make_error(wire::code_of(e.head.code())));
    auto reply = decode(std::move(e.body));
    if (reply.empty())
      promise.deliver(make_error(raft_errc::outcome_unknown));
    else
      promise.deliver(std::move(reply));
  }

  const connect_options options_;
  connection_end end_;
  std::map<std::string, std::type_index> names_;  // of the requests that the peer has not listed
  caf::response_promise opener_;
  caf::strong_actor_ptr link_;
  std::map<uint64_t, call> calls_;
  uint64_t last_call_ = 0;
  instant heard_ = clock().now(), heard_in_lane_ = heard_;
  alarm next_;
};

}  // namespace

caf::actor connect_over(caf::actor_system& system, std::shared_ptr<transport_port> port,
                        connect_options options) {
  return system.spawn<caller>(std::move(port), std::move(options));
}

}  // namespace troupe
