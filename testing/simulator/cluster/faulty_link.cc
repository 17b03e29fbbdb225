#include "testing/simulator/cluster/faulty_link.h"

#include <memory>

#include "actors/protocol/messages/wire.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"
#include "testing/simulator/cluster/judge.h"

namespace troupe::sim {
namespace {

using self_ptr = link_actor::stateful_pointer<link_state>;

template <class Request>
constexpr bool may_duplicate =
    std::is_same_v<Request, core::vote_request> || std::is_same_v<Request, core::append_request> ||
    std::is_same_v<Request, core::snapshot_request>;

// The message as the other side decodes it.
template <class T>
T recoded(const T& m) {
  auto out = wire::encode(m);
  wire::received in{std::move(out.header), {}};
  for (const auto* payload : out.payloads) in.payloads.push_back(*payload);
  T copy;
  TROUPE_CHECK(wire::decode(std::move(in), copy), "what was encoded can be decoded");
  return copy;
}

// These replies must be on the sender's disk before the other side receives them.
void observe(judge& observer, node_id from, const core::vote_reply& reply) {
  observer.on_vote_reply(from, reply);
}
void observe(judge& observer, node_id from, const core::append_reply& reply) {
  observer.on_append_reply(from, reply);
}
template <class Reply>
void observe(judge&, node_id, const Reply&) {}

// The estimated size of a message on a line is this header and its payload.
constexpr byte_count header(100);
template <class Message>
byte_count size_of(const Message&) {
  return header;
}
template <>
byte_count size_of(const core::append_request& m) {
  byte_count size = header;
  for (const auto& b : m.batches) size += b->size().value;
  return size;
}
template <>
byte_count size_of(const core::snapshot_request& m) {
  return header + m.bytes.size();
}
template <>
byte_count size_of(const propose& m) {
  return header + m.commands.bytes().size();
}
template <>
byte_count size_of(const outcome& m) {
  return header + m.results.bytes().size();
}

// The way of one request and its reply.
template <class Request, class Reply>
class journey : public std::enable_shared_from_this<journey<Request, Reply>> {
 public:
  journey(self_ptr self, network* net, endpoint from, node_id to, const std::string& address)
      : self_(self),
        net_(*net),
        from_(from),
        to_(to),
        address_(address),
        promise_(self->template make_response_promise<Reply>()) {}
  ~journey() { compat::abandon(promise_); }  // a lost message is not answered

  caf::result<Reply> start(const Request& m) {
    auto promise = promise_;
    group_ = m.group;
    if (!net_.alive(from_)) return promise;
    if (net_.deserted(address_)) return find_nobody(m), promise;
    show(from_.id, to_, m);
    const auto arrivals = net_.fate(from_.id, to_, may_duplicate<Request>);
    const auto line = net_.pass(from_.id, to_, size_of(m), now());
    if (arrivals.empty()) lost();
    const auto request = net_.recodes() ? recoded(m) : m;
    for (const auto delay : arrivals)
      after(line + delay, [me = this->shared_from_this(), request] { me->arrive(request); });
    return promise;
  }

 private:
  // The process and the data directory that took the request.
  struct receiver {
    endpoint process;
    judge* observer;
    uint64_t directory;
  };

  instant now() const { return self_->clock().now(); }
  uint64_t directory_seen_by(const judge* observer) const {
    if (observer == nullptr || !observer->seen().disks.contains(to_)) return 0;  // as of a copy
    return observer->seen().disks.at(to_).incarnation;
  }

  template <class Message>
  void show(node_id sender, node_id receiver, const Message& m) {
    if (const auto& witness = net_.watched_by()) witness(sender, receiver, caf::make_message(m));
  }

  void after(duration delay, std::function<void()> what) {
    self_->delayed_send(self_, delay, arrival{std::move(what)});
  }

  void lost() {
    if (net_.tells_unreachable()) finish(make_error(raft_errc::unreachable));
  }

  // The sender is told that its request was not sent, as by a peer_link.
  void find_nobody(const Request& m) {
    if constexpr (std::is_same_v<Reply, outcome>)
      finish(outcome{m.id, raft_errc::not_leader, {}, {}, {}});
    else
      finish(make_error(raft_errc::unreachable));
  }

  // A host's courier is a client too. A really restored host would refuse it by the id of its
  // cluster map, but an impostor keeps the old one.
  bool is_of_client(const Request& m) const {
    if constexpr (std::is_same_v<Request, propose>)
      if (m.hops == 0) return true;
    return from_.incarnation == 0;
  }

  void arrive(const Request& m) {
    const auto target = net_.current(to_);
    if (!target.server || !net_.connected(from_.id, to_) || net_.deserted(address_)) return lost();
    if (target.is_impostor && is_of_client(m)) return lost();
    auto* observer = net_.observer(to_, group_);
    const receiver there{{to_, target.incarnation}, observer, directory_seen_by(observer)};
    self_->request(target.server, caf::infinite, m)
        .then([me = this->shared_from_this(), there](const Reply& r) { me->go_back(there, r); },
              [me = this->shared_from_this(), there](caf::error& e) { me->go_back(there, e); });
  }

  template <class Answer>
  void go_back(const receiver& there, const Answer& answer) {
    if (!net_.alive(there.process)) return lost();
    show(to_, from_.id, answer);
    // A host's journal may answer for a replica whose directory has been deleted since.
    if (there.observer != nullptr && directory_seen_by(there.observer) == there.directory &&
        !net_.current(to_).is_impostor)
      observe(*there.observer, to_, answer);
    const auto arrivals = net_.fate(to_, from_.id, false);
    const auto line = net_.pass(to_, from_.id, size_of(answer), now());
    if (arrivals.empty()) return lost();
    after(line + arrivals[0], [me = this->shared_from_this(), answer] { me->come_back(answer); });
  }

  void come_back(const caf::error& e) { finish(e); }
  void come_back(Reply reply) {
    if constexpr (std::is_same_v<Reply, core::append_reply>)
      reply.versions.cluster = net_.version_of(to_);
    if constexpr (requires { reply.lease; })
      if (net_.hides_leases()) reply.lease = {};
    finish(net_.recodes() ? recoded(reply) : reply);
  }

  template <class Answer>
  void finish(const Answer& answer) {
    if (finished_ || !net_.alive(from_) || !net_.connected(to_, from_.id)) return;
    finished_ = true;
    promise_.deliver(answer);
  }

  self_ptr self_;
  network& net_;
  endpoint from_;
  node_id to_;
  group_id group_;
  const std::string address_;
  caf::typed_response_promise<Reply> promise_;
  bool finished_ = false;
};

template <class Exchange>
auto carry(self_ptr self, network* net, endpoint from, node_id to, const std::string& address) {
  using request = typename Exchange::request;
  using reply = typename Exchange::reply;
  return [=](const request& m) -> caf::result<reply> {
    return std::make_shared<journey<request, reply>>(self, net, from, to, address)->start(m);
  };
}

template <class... Exchange>
link_actor::behavior_type carry_all(exchange_list<Exchange...>, self_ptr self, network* net,
                                    endpoint from, node_id to, const std::string& address) {
  return {carry<Exchange>(self, net, from, to, address)..., [](const arrival& a) { a.happens(); }};
}

}  // namespace

link_actor::behavior_type faulty_link(self_ptr self, network* net, endpoint from, node_id to,
                                      std::string address) {
  return carry_all(exchanges(), self, net, from, to, address);
}

}  // namespace troupe::sim
