#include "actors/programs/sessions/request_queue.h"

#include <algorithm>
#include <utility>

#include "actors/programs/description/entries.h"
#include "actors/protocol/messages/patience.h"
#include "proto/check.h"

namespace troupe {
namespace {

constexpr size_t call_cost = sizeof(request_queue::call) + 64;
constexpr size_t many_bundles = 8;
// The most bundles of writes in flight. Only one bundle of reads is allowed, since a second one
// could see an older state than the first.
constexpr size_t max_writes = 4;
// The requests of a bundle have one deadline, so a bundle takes new ones for this long only.
constexpr std::chrono::milliseconds gathering_time(50);
constexpr std::chrono::milliseconds pause_after_postponement(10);

request_queue::lane other(request_queue::lane l) {
  return l == request_queue::writes ? request_queue::reads : request_queue::writes;
}

bool has_room(const request_queue::bundle& r) {
  return !r.closed && r.items.bytes().size() < bundle_pacer::many_bytes;
}

retry_queue<request_queue::bundle> new_lane(uint64_t session) {
  return retry_queue<request_queue::bundle>({.session = session,
                                             .longest_pause = std::chrono::milliseconds(100),
                                             .has_other_servers = true});
}

}  // namespace

request_queue::request_queue(options o, reply_queue& replies, wave_share& waves, size_t group)
    : options_(std::move(o)),
      replies_(replies),
      waves_(waves),
      group_(group),
      lanes_{new_lane(options_.session), new_lane(options_.session)} {}

void request_queue::add(encoded_request request, uint64_t sender_number) {
  auto& [from, kind, now, group, tag, items, trace, key] = request;
  replies_.on_request();
  pacer_.on_request();
  const auto cost = items.bytes().size() + call_cost;
  if (!tag || bytes_ + cost > max_waiting_bytes) {
    const auto why = !tag                       ? raft_errc::invalid
                     : cost > max_waiting_bytes ? raft_errc::too_large
                                                : raft_errc::busy;
    return refuse(request, why);
  }
  bytes_ += cost;
  const auto l = kind->is_read ? reads : writes;
  // A bundle has one trace context, so a second traced request starts a new bundle. If many bundles
  // wait, the request shares the bundle instead and loses its trace.
  auto& all = lanes_[l];
  if (trace.sampled && !all.empty() && all.size() < many_bundles)
    all.newest().closed |= all.newest().trace.sampled;
  auto& r = open_bundle(l, now);
  if (trace.sampled && !r.trace.sampled) r.trace = trace;
  auto& sender = senders_[from.sender().get()];
  ++sender.calls;
  sender.newest[l] = r.number;
  // This bundle must wait for the sender's earlier bundle in the other lane. That bundle is closed,
  // since a further request could make the two bundles wait for each other.
  if (auto* earlier = lanes_[other(l)].find(sender.newest[other(l)])) {
    earlier->closed = true;
    r.after = std::max(r.after, earlier->number);
  }
  r.items.add_all(items);
  r.calls.push_back({std::move(from), kind, *tag, items.size(), sender_number, r.deadline, now});
}

void request_queue::refuse(encoded_request& request, raft_errc why) const {
  if (options_.on_response) options_.on_response(request.kind->type, {}, /*is_error=*/true);
  request.from.respond_in(nullptr, request.kind->respond({why, request.tag.value_or(0), {}, {}}));
}

request_queue::bundle& request_queue::open_bundle(lane l, instant now) {
  auto& all = lanes_[l];
  const auto deadline = now + bounded(options_.timeout);
  if (!all.empty() && has_room(all.newest()) && all.newest().deadline >= deadline)
    return all.newest();
  auto& r = all.add(l == writes ? retry_kind::bundle : retry_kind::read, deadline + gathering_time);
  r.opened = now;
  return r;
}

request_queue::bundle* request_queue::next(lane l, pace how, instant now) {
  auto* r = lanes_[l].next(now);
  if (r == nullptr || !may_send(l, *r)) return nullptr;
  if (l == writes && r == &lanes_[l].newest() && held_until(how, now)) return nullptr;
  if (!may_await_wave(l))
    waves_.leave(l, group_);
  else if (how == pace::hold)
    return nullptr;
  else
    waves_.on_sent(l, group_, r->calls.size(), now);
  if (l == writes) pacer_.on_sent(now);
  return r;
}

// A group that fails or has a backlog stays out of the waves, so that it holds up no other.
bool request_queue::may_await_wave(lane l) {
  auto& all = lanes_[l];
  return all.size() == 1 && !all.is_retrying() && has_room(all.newest()) &&
         all.newest().calls.size() < bundle_pacer::many_calls;
}

std::optional<instant> request_queue::held_until(pace how, instant now) {
  auto& all = lanes_[writes];
  if (all.empty() || how != pace::free) return std::nullopt;
  const auto& r = all.newest();
  return has_room(r) ? pacer_.holds(r.calls.size(), r.opened, all.size() > 1, now) : std::nullopt;
}

bundle_pacer::awaited request_queue::awaited() {
  auto& all = lanes_[writes];
  return pacer_.awaits(all.newest().calls.size(), all.size() > 1);
}

instant request_queue::next_deadline(instant now) {
  auto first = instant::max();
  for (auto& all : lanes_) {
    // A bundle that was given up stays the oldest, and the next one has the deadline that counts.
    for (size_t i = 0; i < std::min<size_t>(all.size(), 2); ++i)
      if (const auto at = all.find(all.oldest().number + i)->deadline; at > now)
        first = std::min(first, at);
  }
  return first;
}

bool request_queue::may_send(lane l, const bundle& r) const {
  TROUPE_CHECK(r.number >= lanes_[l].oldest().number, "a bundle is sent only while it is pending");
  const auto bundles_ahead = r.number - lanes_[l].oldest().number;
  const size_t max_in_flight = l == reads || options_.repeats_postponed ? 1 : max_writes;
  if (bundles_ahead >= max_in_flight) return false;
  const auto& others = lanes_[other(l)];
  // A bundle that was given up is sent only while another bundle waits for it.
  if (r.given_up) return !others.empty() || lanes_[l].size() > 1;
  if (others.empty()) return true;
  // The bundle waits for its senders' earlier requests in the other lane, to keep their order. It
  // also waits for a bundle that was given up, which could otherwise take effect after this one.
  const bool are_earlier_requests_answered = others.oldest().number > r.after;
  return are_earlier_requests_answered && !others.oldest().given_up;
}

void request_queue::respond(instant now) {
  responded_at_ = now;
  for (const auto l : {writes, reads})
    while (!lanes_[l].empty() && settle_oldest(l, now)) lanes_[l].remove_oldest();
}

// Responds to the callers of the oldest bundle if it is finished or late. Returns whether the
// bundle can be removed.
bool request_queue::settle_oldest(lane l, instant now) {
  auto& oldest = lanes_[l].oldest();
  if (oldest.is_finished()) {
    if (l == writes) pacer_.on_answered(oldest.calls.size(), now);
    waves_.on_answered(l, group_, now);
    if (l == writes && keep_postponed(now)) {
      lanes_[l].pause_until(now + pause_after_postponement);
      if (move_postponed_to_next()) return true;
      lanes_[l].renew_oldest();
      return false;
    }
    respond_to(l, oldest, oldest.code);
    const bool is_refused =
        oldest.code != raft_errc::none && oldest.code != raft_errc::outcome_unknown;
    if (!is_refused || !oldest.may_be_applied) return true;
    // This bundle has replaced one that was given up (see below), but was refused. It must be sent
    // again, so that the session rejects late attempts of the replaced bundle.
    oldest.phase = retry_phase::waiting;
    oldest.deadline = now;
  }
  if (now < oldest.deadline) return false;
  respond_to(l, oldest, raft_errc::outcome_unknown);
  if (!oldest.may_take_effect()) return true;
  oldest.given_up = oldest.closed = true;
  if (lanes_[l].size() == 1) return false;
  // Once a later bundle is applied, the session rejects late attempts of this one as well. So if
  // the next bundle is finished or late too, it replaces this one.
  auto& later = *lanes_[l].find(oldest.number + 1);
  if (!later.is_finished() && now < later.deadline) return false;
  later.may_be_applied = true;
  // The later bundle is repeated without items, so it can safely take a fresh `since`, which lets
  // it open an expired session whenever this bundle could.
  later.since.reset();
  return true;
}

// If the oldest bundle of writes has postponed ones, it responds to the others, keeps only the
// postponed ones, and returns true. Near the deadline they get their error instead, which unlike
// `outcome_unknown` says that they had no effect.
bool request_queue::keep_postponed(instant now) {
  auto& r = lanes_[writes].oldest();
  const auto is_postponed = [](std::string_view result) { return result == postponed_result(); };
  if (!options_.repeats_postponed || r.code != raft_errc::none ||
      r.results.size() != r.calls.size() || std::ranges::none_of(r.results, is_postponed))
    return false;
  const auto next_answer_by = now + pause_after_postponement + bounded(options_.timeout) / 10;
  bundle answered;
  const auto items = std::exchange(r.items, {}), results = std::exchange(r.results, {});
  auto item = items.begin(), result = results.begin();
  for (auto& c : std::exchange(r.calls, {})) {
    auto& into = is_postponed(*result) && next_answer_by < c.deadline ? r : answered;
    into.calls.push_back(std::move(c));
    into.items.add(*item++);
    into.results.add(*result++);
  }
  respond_to(writes, answered, raft_errc::none);
  return !r.calls.empty();
}

// Puts the postponed writes in front of those of the next bundle, so that they hold up no other
// key. That is not possible if the next bundle waits for a read, which may in turn wait for them.
bool request_queue::move_postponed_to_next() {
  auto &all = lanes_[writes], &waiting = lanes_[reads];
  auto& from = all.oldest();
  if (all.size() == 1 || from.items.bytes().size() >= many_bundles * bundle_pacer::many_bytes)
    return false;
  auto& to = *all.find(from.number + 1);
  if (waiting.find(to.after) != nullptr) return false;
  for (size_t i = 0; i < waiting.size(); ++i)
    if (auto& after = waiting.find(waiting.oldest().number + i)->after; after == from.number)
      after = to.number;
  for (const auto& c : from.calls) {
    auto& newest = senders_.at(c.from.sender().get()).newest[writes];
    newest = std::max(newest, to.number);
  }
  from.items.add_all(to.items);
  std::ranges::move(to.calls, std::back_inserter(from.calls));
  to.items = std::move(from.items);
  to.calls = std::move(from.calls);
  to.closed = true;
  return true;
}

void request_queue::abandon() {
  for (const auto l : {writes, reads}) {
    for (; !lanes_[l].empty(); lanes_[l].remove_oldest()) {
      auto& r = lanes_[l].oldest();
      const auto why = r.may_take_effect() ? raft_errc::outcome_unknown : raft_errc::shutting_down;
      respond_to(l, r, r.is_finished() ? r.code : why);
    }
  }
}

void request_queue::respond_to(lane l, bundle& r, raft_errc code) {
  const auto cost = std::exchange(r.items, {}).bytes().size() + r.calls.size() * call_cost;
  TROUPE_CHECK(cost <= bytes_, "the queue counts the bytes of each request until its response");
  bytes_ -= cost;
  const bool has_results = code == raft_errc::none;
  const bool has_no_effect = !r.is_finished() && !r.may_take_effect();
  auto index = has_results ? r.index : log_index();
  auto rest = has_results ? frames_view(r.results) : frames_view();
  for (auto& c : std::exchange(r.calls, {})) {
    const auto sender = senders_.find(c.from.sender().get());
    TROUPE_CHECK(sender != senders_.end(), "each request gets one response");
    if (--sender->second.calls == 0) senders_.erase(sender);
    if (l == writes && has_results) index += c.count;
    const auto results = take_front(rest, c.count);
    auto response = c.kind->respond({code, c.tag, index, results, has_no_effect});
    if (options_.on_response)
      options_.on_response(c.kind->type, responded_at_ - c.arrived,
                           results.empty() || !(*results.begin()).starts_with(value_follows));
    replies_.add(std::move(c.from), std::move(response), results.bytes().size());
  }
}

}  // namespace troupe
