#include "actors/replicated/request_queue.h"

#include <algorithm>
#include <utility>

#include "actors/messages/patience.h"

namespace troupe {
namespace {

constexpr size_t call_cost = sizeof(request_queue::call) + 64;
constexpr size_t full_round = 256 << 10, many_rounds = 8;
// The requests of a round have one deadline, so a round takes new ones for this long only.
constexpr std::chrono::milliseconds gathering_time(50);

request_queue::lane other(request_queue::lane l) {
  return l == request_queue::writes ? request_queue::reads : request_queue::writes;
}

}  // namespace

void request_queue::add(const request_kind& kind, const compat::content& message,
                        caf::response_promise promise, instant now, uint64_t sender_number) {
  encoded_.clear();
  std::optional<uint64_t> tag;
  try {
    tag = kind.encode(message, scratch_, encoded_);
  } catch (...) {  // NOLINT(bugprone-empty-catch): a program's `inspect` has thrown; see below
  }
  const auto cost = encoded_.bytes().size() + call_cost;
  if (!tag || bytes_ + cost > max_bytes) {
    const auto why = !tag               ? raft_errc::invalid
                     : cost > max_bytes ? raft_errc::too_large
                                        : raft_errc::busy;
    encoded_ = {}, scratch_ = {};
    return compat::deliver(promise, kind.respond({why, tag.value_or(0), {}, {}}));
  }
  bytes_ += cost;
  const auto l = kind.is_read ? reads : writes;
  const auto trace = kind.trace_of != nullptr ? kind.trace_of(message) : trace_context();
  // A round has one trace context. Where many rounds wait, the trace is given up.
  auto& all = lanes_[l];
  if (trace.sampled && !all.empty() && all.size() < many_rounds)
    all.back().closed |= all.back().trace.sampled;
  auto& r = open_round(l, now);
  if (trace.sampled && !r.trace.sampled) r.trace = trace;
  auto& sender = senders_[promise.source().get()];
  ++sender.calls;
  sender.newest[l] = r.number;
  // Once a round is waited for, it takes no request that could make it wait in turn.
  if (auto* earlier = find(other(l), sender.newest[other(l)])) {
    earlier->closed = true;
    r.after = std::max(r.after, earlier->number);
  }
  r.items.add_all(encoded_);
  r.calls.push_back({std::move(promise), &kind, *tag, encoded_.size(), sender_number});
}

request_queue::round& request_queue::open_round(lane l, instant now) {
  auto& all = lanes_[l];
  const auto deadline = now + bounded(timeout_);
  const auto takes_more = [&](const round& r) {
    return !r.closed && r.items.bytes().size() < full_round && r.deadline >= deadline;
  };
  if (all.empty() || !takes_more(all.back())) {
    all.emplace_back().number = ++numbers_[l];
    all.back().deadline = deadline + gathering_time;
  }
  return all.back();
}

request_queue::round* request_queue::find(lane l, uint64_t number) {
  auto& all = lanes_[l];
  return all.empty() || number < all.front().number ? nullptr : &all[number - all.front().number];
}

bool request_queue::may_send(lane l, const round& r) const {
  const auto& others = lanes_[other(l)];
  if (r.given_up) return !others.empty() || lanes_[l].size() > 1;  // else nobody waits for it
  return others.empty() || (others.front().number > r.after && !others.front().given_up);
}

void request_queue::respond(instant now) {
  for (const auto l : {writes, reads})
    while (!lanes_[l].empty() && settle_oldest(l, now)) lanes_[l].pop_front();
}

// Returns whether the round is done with.
bool request_queue::settle_oldest(lane l, instant now) {
  auto& oldest = lanes_[l].front();
  if (oldest.answered) return respond_to(l, oldest, *oldest.answered), true;
  if (now < oldest.deadline) return false;
  respond_to(l, oldest, {raft_errc::outcome_unknown, {}, {}});
  if (l == reads || !(oldest.in_flight || oldest.may_be_applied)) return true;
  oldest.given_up = oldest.closed = true;
  if (lanes_[l].size() == 1) return false;
  // A later round closes the session to this one as well, so one that was given up is enough.
  auto& next = lanes_[l][1];
  const bool replaced = next.answered || now >= next.deadline;
  next.may_be_applied |= replaced;
  return replaced;
}

void request_queue::abandon() {
  for (const auto l : {writes, reads}) {
    for (auto& r : lanes_[l]) {
      const bool unknown = l == writes && (r.in_flight || r.may_be_applied);
      const answer failed{unknown ? raft_errc::outcome_unknown : raft_errc::shutting_down, {}, {}};
      respond_to(l, r, r.answered ? *r.answered : failed);
    }
    lanes_[l].clear();
  }
}

void request_queue::respond_to(lane l, round& r, const answer& a) {
  bytes_ -= std::exchange(r.items, {}).bytes().size() + r.calls.size() * call_cost;
  auto index = a.before;
  frames_view rest = a.results;
  for (auto& c : std::exchange(r.calls, {})) {
    const auto sender = senders_.find(c.promise.source().get());
    if (--sender->second.calls == 0) senders_.erase(sender);
    if (l == writes && a.code == raft_errc::none) index += c.count;
    compat::deliver(c.promise, c.kind->respond({a.code, c.tag, index, take_front(rest, c.count)}));
  }
}

}  // namespace troupe
