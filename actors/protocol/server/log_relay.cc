#include "actors/protocol/server/log_relay.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "actors/protocol/server/log_repairer.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using storage::batch_name;

// Whether the batches are consecutive, and `end` names the last one.
bool is_chain_to(batch_name end, const std::vector<batch_ptr>& batches) {
  for (auto b = batches.rbegin(); b != batches.rend(); ++b) {
    if (!end.names((*b)->tail())) return false;
    end = batch_name::before(**b);
  }
  return !batches.empty();
}

}  // namespace

log_relay::log_relay(const server_part& base, const own_leader& leader)
    : server_part(base),
      leader_(leader),
      timeout_(timing().rpc_timeout(log_repairer::piece),
               timing().rpc_timeout(byte_count(batch::max_size)) + timing().slowest_disk) {}

// While this node leads, only the log store knows where the log begins.
void log_relay::begin() {
  if (attempt_ || !leader_) return;
  attempt_ = attempt{voter_.saved()};
  self_->request(node_.store, caf::infinite, describe_log{})
      .then([this](const log_state& s) { ask_for_statuses(s.purged); },
            [this](const caf::error&) { attempt_.reset(); });
}

void log_relay::ask_for_statuses(const log_id& goal) {
  const auto others = peers_.contacts(members());
  if (others.empty()) return attempt_.reset();
  attempt_->goal = goal;
  attempt_->unanswered = others.size();
  for (const auto& from : others)
    self_->request(from.peer, timing().rpc_timeout(), status_request{})
        .then([this, from](const status& s) { on_status(from, s); },
              [this, from](const caf::error&) { on_status(from, {}); });
}

void log_relay::cancel() {
  if (attempt_) attempt_->cancelled = true;
  timeout_.reset();
  attempts_ = 0;
}

void log_relay::on_status(const contact& from, const status& s) {
  auto& a = *attempt_;
  const bool has_state = s.state_lost.empty() && s.machine.halted.empty();
  if (from.is_sender_of(s))
    a.logs.push_back({from, s.purged, std::max(s.purged, s.committed), s.last, has_state});
  if (--a.unanswered > 0) return;
  if (!is_current() || !choose_receiver()) return attempt_.reset();
  if (attempts_ == 1)  // attempts that fail are repeated every few seconds
    TROUPE_EVENT(info) << "node " << node_.id << " relays the entries up to " << a.goal
                       << " to node " << a.receiver().member.id << ", which has a state";
  a.ends.push_back({a.goal});
  continue_attempt();
}

// The receiver must have a state and a commit index below the goal, and the members' logs together
// must cover the entries between its log and the goal. Otherwise the relay would meet a gap.
bool log_relay::choose_receiver() {
  auto& a = *attempt_;
  std::ranges::sort(a.logs, std::greater{}, &member_log::last);
  auto covered_after = a.goal.index;
  std::vector<member_log*> receivers;
  for (auto& log : a.logs) {
    if (log.last < covered_after) break;
    covered_after = std::min(covered_after, log.purged);
    if (log.has_state && log.committed < a.goal.index) receivers.push_back(&log);
  }
  if (receivers.empty()) return false;
  std::swap(a.logs.front(), *receivers[attempts_++ % receivers.size()]);
  return true;
}

bool log_relay::is_current() const {
  return !attempt_->cancelled && leader_ && voter_.saved() == attempt_->leader;
}

void log_relay::continue_attempt() {
  auto& a = *attempt_;
  if (!is_current()) return attempt_.reset();
  // A receiver that had all entries still has to learn that they are committed.
  if (a.ends.empty())
    return append(a.goal, {}, [this](const core::append_reply&) { attempt_.reset(); });
  const auto end = a.ends.back().last.index;
  if (end <= a.receiver().purged)
    ask_for_id(end);
  else
    fetch(0);
}

// An append needs the id of the entry before it, which every log may have purged. So the relay
// sends the receiver a probe, and takes the id from the answer. That is safe only for an entry that
// the receiver has purged. An entry below its commit index would not do: a power failure can bring
// back entries that a leader had replaced there.
void log_relay::ask_for_id(log_index purged) {
  const log_id probe{attempt_->goal.leader, purged};
  append(probe, {}, [this, probe](const core::append_reply& reply) {
    if (reply.verdict == core::verdict::matched) return on_reached(probe);
    const bool found = reply.verdict == core::verdict::conflict && reply.hint.index == probe.index;
    if (found)
      on_reached(reply.hint);
    else
      attempt_.reset();
  });
}

// Asks for the next piece, at `source` and then at the later logs that may have it.
void log_relay::fetch(size_t source) {
  const auto& a = *attempt_;
  if (source == a.logs.size()) return attempt_.reset();
  const auto& log = a.logs[source];
  const auto end = a.ends.back();
  if (end.last.index <= log.purged || log.last < end.last.index) return fetch(source + 1);
  const auto after = a.reached ? a.reached->index : a.receiver().purged;
  self_
      ->request(log.member.peer, timeout_.value(),
                fetch_request{voter_.cluster(), {after, end}, {}, voter_.founding()})
      .then(
          [this, source, end](const fetch_reply& reply) {
            if (is_chain_to(end, reply.batches))
              on_fetched(source, reply.batches);
            else
              fetch(source + 1);
          },
          [this, source](const caf::error& e) {
            timeout_.on_error(e);
            // The log counts as empty from now on, or each further piece would wait for it too.
            attempt_->logs[source].last = {};
            fetch(source + 1);
          });
}

void log_relay::on_fetched(size_t source, const std::vector<batch_ptr>& batches) {
  auto& a = *attempt_;
  const auto last = batches.back()->last();
  if (source == 0) return on_reached(last);  // the receiver has the piece
  const auto before = batch_name::before(*batches.front());
  const bool has_gap_before_piece = !a.reached || before.last.index > a.reached->index;
  if (has_gap_before_piece) {
    a.ends.push_back(before);
    return continue_attempt();
  }
  append(*a.reached, batches, [this, last](const core::append_reply& reply) {
    if (reply.verdict == core::verdict::matched)
      on_reached(last);
    else
      attempt_.reset();
  });
}

void log_relay::on_reached(const log_id& last) {
  attempt_->reached = last;
  attempt_->ends.pop_back();
  continue_attempt();
}

// To the receiver this is a request of the leader like any other, so it ends with the leadership.
template <class Handler>
void log_relay::append(const log_id& previous, std::vector<batch_ptr> batches, Handler on_reply) {
  const auto& a = *attempt_;
  if (!is_current()) return attempt_.reset();
  const auto to = a.receiver().member.id;
  core::append_request m;
  m.to = to;
  m.session.leader = a.leader;
  m.previous = previous;
  m.committed = a.goal.index;
  m.cluster = voter_.cluster();
  m.founding = voter_.founding();
  m.set_directory(members().directory_of(to));
  m.batches = std::move(batches);
  m.time_offset.reset();
  self_->request(a.receiver().member.peer, timeout_.value(), std::move(m))
      .then(std::move(on_reply), [this](const caf::error& e) {
        timeout_.on_error(e);
        attempt_.reset();
      });
}

}  // namespace troupe
