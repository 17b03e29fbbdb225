#include "actors/replicated/courier.h"

#include <utility>

#include "actors/messages/lifetime.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

constexpr std::chrono::seconds response_timeout(10);
constexpr std::chrono::milliseconds retry_pause(200);

frames own_entry(own_request::kind what, uint64_t id) {
  frames one;
  one.add(entry_of(own_request{what, id}, own_message));
  return one;
}

}  // namespace

void courier::attach(caf::actor_system& system, raft node, const caf::actor& receiver,
                     output_decoder decode) {
  node.on_cluster_leader_change(
      [&system, node, receiver, decode, running = caf::actor()](leader_id, leader_id now) mutable {
        caf::anon_send_exit(std::exchange(running, {}), caf::exit_reason::kill);
        if (now.node == node.id()) running = system.spawn<courier>(node, receiver, decode);
      });
}

courier::courier(caf::actor_config& config, raft node, caf::actor receiver, output_decoder decode)
    : event_based_actor(config),
      node_(std::move(node)),
      receiver_(std::move(receiver)),
      decode_(decode) {}

caf::behavior courier::make_behavior() {
  lifetime::manage(this);
  fetch();
  return {[this](const wake&) { fetch(); }};
}

// What this node has applied is committed, so a stale read is enough.
void courier::fetch() {
  if (acknowledged_ < delivered_) return acknowledge();
  const read m{{}, own_entry(own_request::kind::outputs_after, delivered_), read_mode::stale};
  request(node_.server(), response_timeout, m)
      .then(
          [this](const outcome& o) {
            if (o.results.empty()) return retry_later();
            fetched_ = codec::decode<decltype(fetched_)>(*o.results.begin())
                           .value_or(decltype(fetched_)());
            if (!fetched_.empty()) return deliver_next();
            node_.when(until::applied_at_least(o.index.next()), response_timeout,
                       [me = caf::actor(this)](waited how) {
                         if (how == waited::busy)
                           caf::delayed_anon_send(me, retry_pause, wake{});
                         else if (how != waited::shutting_down)
                           caf::anon_send(me, wake{});
                       });
          },
          [this](const caf::error&) { retry_later(); });
}

// One at a time: a receiver that has seen an id has seen all earlier ones.
void courier::deliver_next() {
  if (fetched_.empty()) return fetch();
  const auto& [id, bytes] = fetched_.front();
  const auto entry = parse_entry(bytes);
  auto output = entry ? decode_(id, *entry) : caf::message();
  if (output.empty()) return on_failure(make_error(raft_errc::invalid));
  request(receiver_, response_timeout, std::move(output))
      .then(
          [this] {
            delivered_ = fetched_.front().first;
            fetched_.pop_front();
            warned_ = false;
            deliver_next();
          },
          [this](const caf::error& e) { on_failure(e); });
}

void courier::on_failure(const caf::error& why) {
  if (!std::exchange(warned_, true))
    TROUPE_EVENT(warn) << "node " << node_.id() << ": output " << fetched_.front().first
                       << " is not delivered, and is sent again: " << to_text(why);
  retry_later();
}

void courier::acknowledge() {
  const propose m{{}, own_entry(own_request::kind::acknowledge, delivered_)};
  request(node_.server(), response_timeout, m)
      .then(
          [this](const outcome& o) {
            if (o.code != raft_errc::none) return retry_later();
            acknowledged_ = delivered_;
            fetch();
          },
          [this](const caf::error&) { retry_later(); });
}

void courier::retry_later() { delayed_send(this, retry_pause, wake{}); }

}  // namespace troupe
