#include "actors/replicated/courier.h"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/compat/actor.h"
#include "actors/messages/lifetime.h"
#include "actors/replicated/call_courier.h"
#include "actors/replicated/own_entries.h"
#include "actors/replicated/stall_report.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"

namespace troupe {
namespace {

constexpr std::chrono::seconds response_timeout(10);
constexpr std::chrono::milliseconds retry_pause(200);

class courier final : public compat::event_actor {
 public:
  courier(caf::actor_config& config, raft node, const actor_description* program,
          caf::actor receiver)
      : compat::event_actor(config),
        node_(std::move(node)),
        program_(*program),
        receiver_(std::move(receiver)) {}

  const char* name() const override { return "courier"; }
  caf::behavior make_behavior() override {
    lifetime::manage(this);
    fetch();
    return {[this](const wake&) { fetch(); }};
  }
  void on_exit() override {
    stalls_.end_all();
    // A timer may keep this actor, and the clock must not drop the program's (compat::droppable).
    receiver_ = nullptr;
  }

 private:
  // What this node has applied is committed, so a stale read is enough.
  void fetch() {
    if (acknowledged_ < delivered_) return acknowledge();
    read m{{}, only({{own_request::kind::outputs_after, delivered_}}), read_mode::stale};
    m.min_applied = fetched_at_.next();
    request(node_.server(), 2 * m.patience, m)
        .then(
            [this](const outcome& o) {
              // That is the answer when nothing was applied in time.
              if (o.code == raft_errc::not_leader) return fetch();
              if (o.results.empty()) return retry_later();
              fetched_ =
                  codec::decode<numbered_entries>(*o.results.begin()).value_or(numbered_entries());
              fetched_at_ = fetched_.empty() ? o.index : log_index();
              sent_ = oldest_ = 0;
              answered_.clear();
              deliver_more();
            },
            [this](const caf::error&) { retry_later(); });
  }

  // After a failure it waits for those in flight, and goes back to the oldest without a response.
  void deliver_more() {
    const auto window = is_probing_ ? 1 : std::max<size_t>(program_.outputs_in_flight, 1);
    while (!has_failed_ && sent_ < fetched_.size() && sent_ < oldest_ + window) {
      const auto position = sent_++;
      const auto entry = parse_entry(fetched_[position].second);
      auto output =
          entry ? program_.decode_output(fetched_[position].first, *entry) : caf::message();
      ++in_flight_;
      if (output.empty()) return on_response(position, make_error(raft_errc::invalid));
      request(receiver_, response_timeout, std::move(output))
          .then([this, position] { on_response(position, {}); },
                [this, position](const caf::error& e) { on_response(position, e); });
    }
    if (in_flight_ == 0) std::exchange(has_failed_, false) ? retry_later() : fetch();
  }

  void on_response(size_t position, const caf::error& error) {
    --in_flight_;
    if (error) {
      has_failed_ = is_probing_ = true;
      stalls_.on_failure("outputs", to_text(error), clock().now());
    } else {
      answered_.insert(position);
    }
    while (answered_.erase(oldest_) != 0) {
      delivered_ = fetched_[oldest_++].first;
      is_probing_ = has_failed_;
      stalls_.on_progress("outputs");
    }
    deliver_more();
  }

  void acknowledge() {
    const propose m{{}, only({{own_request::kind::acknowledge, delivered_}})};
    request(node_.server(), response_timeout, m)
        .then(
            [this](const outcome& o) {
              if (o.code != raft_errc::none) return retry_later();
              acknowledged_ = delivered_;
              fetch();
            },
            [this](const caf::error&) { retry_later(); });
  }

  void retry_later() { delayed_send(this, retry_pause, wake{}); }

  raft node_;
  const actor_description& program_;
  caf::actor receiver_;
  stall_report stalls_{node_};
  uint64_t delivered_ = 0, acknowledged_ = 0;  // ids
  log_index fetched_at_;                       // the state that had no more outputs
  numbered_entries fetched_;
  // Positions in `fetched_`.
  size_t sent_ = 0, oldest_ = 0;
  std::set<size_t> answered_;  // after `oldest_`
  size_t in_flight_ = 0;
  bool has_failed_ = false;  // one of those in flight
  bool is_probing_ = false;  // after a failure, one at a time until one succeeds
};

}  // namespace

void attach_couriers(caf::actor_system& system, raft node, const actor_description& program,
                     const caf::actor& receiver) {
  if (program.decode_output == nullptr && program.calls.empty()) return;
  node.on_cluster_leader_change(
      [&system, node, &program, receiver, running = std::vector<caf::actor>()](
          leader_id, leader_id now) mutable {
        for (const auto& old : std::exchange(running, {}))
          caf::anon_send_exit(old, caf::exit_reason::kill);
        if (now.node != node.id()) return;
        if (program.decode_output != nullptr)
          running.push_back(system.spawn<courier>(node, &program, receiver));
        if (!program.calls.empty()) running.push_back(system.spawn<call_courier>(node, &program));
      });
}

}  // namespace troupe
