#include "actors/core/leadership.h"

#include <algorithm>
#include <functional>

#include "actors/core/invariants.h"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe::core {
namespace {

uint64_t ticks(instant t) { return static_cast<uint64_t>(t.time_since_epoch().count()); }
uint64_t ms(duration d) { return static_cast<uint64_t>(d / std::chrono::milliseconds(1)); }

}  // namespace

leadership::leadership(const vote& elected, const membership& members, const log_id& members_at,
                       const log_tail& tail, options o, instant now)
    : elected_(elected),
      chain_{members},
      chain_at_{members_at.index},
      members_at_(members_at),
      options_(o),
      last_(tail),
      first_own_(tail.last.index.next()),
      since_(now) {
  TROUPE_CHECK(elected.committed, "a leader's vote was granted by a quorum");
  for (const auto& [id, node] : members.nodes()) peers_[id];
}

// -- the log --------------------------------------------------------------------------------------

void leadership::on_appended(const log_tail& last, instant now) {
  TROUPE_CHECK(last.last.leader == elected_.leader, "a leader appends its own entries");
  TROUPE_CHECK(last.last.index > last_.last.index, "a leader only ever appends (thesis 3.5)");
  last_ = last;
  under_way_.push_back(last.last.index);
  if (!flushing_since_) flushing_since_ = now;
}

std::optional<log_index> leadership::on_flushed(const log_id& durable, instant now) {
  flushing_since_ = now;
  if (durable == last_.last) flushing_since_.reset();
  // A leader that is no longer a member does not count itself (thesis 4.2.2).
  const auto own = peers_.find(elected_.leader.node);
  if (own == peers_.end()) return std::nullopt;
  const auto committed = hold(own->second, durable);
  for (auto& [id, p] : peers_)
    if (p.durable.index <= durable.index) p.wrote_in.reset();
  return committed;
}

std::optional<log_index> leadership::on_acked(node_id from, const log_id& durable, instant sent,
                                              uint64_t round, instant now, duration lease) {
  const auto it = peers_.find(from);
  if (it == peers_.end()) return std::nullopt;
  peer& p = it->second;
  if (sent >= p.heard) {
    const auto own_lease = options_.timing.lease();
    p.heard = sent;
    // A reply without a lease does not take back a shorter one that the follower has reported.
    if (lease > duration(0)) p.lease = std::min(lease, own_lease);
    if (p.lease == duration(0)) p.lease = own_lease;
  }
  p.alive = p.answered = now;
  p.round = std::max(p.round, std::min(round, round_));
  const auto committed = hold(p, durable);
  const log_id own = this->durable(elected_.leader.node);
  if (durable == p.durable && durable.index > own.index) p.wrote_in = now - sent;
  return committed;
}

void leadership::forget(node_id id, bool replaced) {
  const auto it = peers_.find(id);
  if (it == peers_.end()) return;
  it->second.durable = {};
  if (replaced) it->second = {};
}

// A peer may claim anything, so only entries of this leader's log count. The entries before its own
// first one are not known here, but counting never commits those.
std::optional<log_index> leadership::hold(peer& p, const log_id& durable) {
  const bool own = durable.leader == elected_.leader && durable.index <= last_.last.index;
  const bool older = durable.leader < elected_.leader && durable.index < first_own_;
  if (durable.index <= p.durable.index || !(own || older)) return std::nullopt;
  p.durable = durable;
  return advance();
}

// The commit rule: an entry that this leader wrote is committed when a write quorum has it on disk,
// and so are all entries before it (thesis 3.6.2, figure 3.7).
std::optional<log_index> leadership::advance() {
  const log_index held(
      members().held_by(quorum_kind::write, [&](node_id id) { return durable(id).index.value; }));
  if (held <= committed_ || held < first_own_) return std::nullopt;
  check_commit(committed_, held, first_own_, last_.last.index);
  committed_ = held;
  while (!under_way_.empty() && under_way_.front() <= committed_) under_way_.pop_front();
  while (chain_at_.size() > 1 && chain_at_[1] <= committed_) {
    chain_.erase(chain_.begin());
    chain_at_.pop_front();
  }
  TROUPE_EVENT(trace) << elected_ << " committed " << committed_;
  return committed_;
}

// -- the time of the log --------------------------------------------------------------------------

void leadership::on_clock(node_id from, log_time clock, instant sent, instant now,
                          std::chrono::milliseconds set_by) {
  const auto it = peers_.find(from);
  if (it == peers_.end() || !clock) return;
  it->second.clock = clock;
  it->second.shown = clock + static_cast<uint64_t>(set_by.count());
  it->second.clock_sent = sent;
  it->second.clock_at = now;
}

log_time leadership::agreed_time(instant now, log_time own) const {
  return log_time(members().held_by(quorum_kind::write, [&](node_id id) {
    if (id == elected_.leader.node) return own.value;
    const auto it = peers_.find(id);
    if (it == peers_.end() || !it->second.clock) return uint64_t{0};
    const peer& p = it->second;
    const uint64_t least = p.clock.value + ms(now - p.clock_at);
    const uint64_t most = p.clock.value + ms(now - p.clock_sent) + 1;
    return least <= own.value && own.value <= most ? own.value : least;
  }));
}

clock_bounds leadership::shown_time(instant now, log_time own) const {
  const auto bounds_of = [&](node_id id) -> clock_bounds {
    if (id == elected_.leader.node) return {own, own};
    const auto it = peers_.find(id);
    if (it == peers_.end() || !it->second.clock) return {};
    const peer& p = it->second;
    return {p.shown + ms(now - p.clock_at), p.shown + ms(now - p.clock_sent)};
  };
  const auto least = [&](node_id id) { return bounds_of(id).least.value; };
  const auto below_end = [&](node_id id) { return UINT64_MAX - bounds_of(id).most.value; };
  return {log_time(members().held_by(quorum_kind::write, least)),
          log_time(UINT64_MAX - members().held_by(quorum_kind::write, below_end))};
}

// -- membership -----------------------------------------------------------------------------------

bool leadership::settled() const { return committed_ >= first_own_ && members_committed(); }

bool leadership::may_propose(const membership& next) const {
  if (next.configs() == members().configs()) return true;
  if (committed_ < first_own_) return false;
  auto chain = chain_;
  chain.push_back(next);
  return coherent(chain);
}

void leadership::on_membership(const membership& next, const log_id& at) {
  TROUPE_CHECK(may_propose(next), "memberships that are in force at once share a quorum");
  chain_.push_back(next);
  chain_at_.push_back(at.index);
  members_at_ = at;
  std::erase_if(peers_, [&](const auto& p) { return !next.contains(p.first); });
  for (const auto& [id, node] : next.nodes()) peers_[id];
}

void leadership::on_woken(node_id id, instant now) {
  if (const auto it = peers_.find(id); it != peers_.end())
    it->second.alive = it->second.answered = now;
}

void leadership::on_host_alive(node_id id, instant now, duration stall_timeout) {
  const auto it = peers_.find(id);
  if (it == peers_.end() || it->second.answered == instant{}) return;
  peer& p = it->second;
  p.alive = std::max(p.alive, std::min(now, p.answered + stall_timeout));
}

bool leadership::answers(node_id id, instant now) const {
  const auto it = peers_.find(id);
  if (it == peers_.end()) return false;
  const instant answered = it->second.answered;
  return id == elected_.leader.node ||
         (answered != instant{} && now < answered + options_.timing.lease());
}

bool leadership::is_alive(node_id id, instant now) const {
  if (answers(id, now)) return true;
  const auto it = peers_.find(id);
  const instant alive = it != peers_.end() ? it->second.alive : instant{};
  return alive != instant{} && now < alive + options_.timing.lease();
}

bool leadership::keeps_up(node_id id, uint64_t lag, instant now) const {
  if (!answers(id, now)) return false;
  if (id == elected_.leader.node) return true;
  // A node with an empty log belongs to no cluster yet and grants no vote.
  const log_id& has = peers_.at(id).durable;
  return has && has.index.value + lag >= last_.last.index.value;
}

node_id leadership::successor(instant now, const std::set<node_id>& among) const {
  node_id best;
  const auto rank = [&](node_id id) {
    return std::pair(members().nodes().at(id).priority, durable(id).index);
  };
  for (const node_id id : members().voters()) {
    const bool asked = id != elected_.leader.node && among.contains(id) && members().may_lead(id);
    if (!asked || !is_alive(id, now) || !durable(id)) continue;
    if (!best || rank(id) > rank(best)) best = id;
  }
  return best;
}

std::set<node_id> leadership::quicker(instant now) const {
  std::set<node_id> found;
  if (!flushing_since_ || now < *flushing_since_ + options_.timing.lease()) return found;
  for (const node_id id : members().voters()) {
    const auto& wrote_in = peers_.at(id).wrote_in;
    if (wrote_in && 10 * *wrote_in <= now - *flushing_since_) found.insert(id);
  }
  return found;
}

bool leadership::disk_hangs(instant now) const {
  return flushing_since_ && now >= *flushing_since_ + timing::slowest_disk;
}

// -- reads ----------------------------------------------------------------------------------------

uint64_t leadership::confirmed_round() const {
  return members().held_by(quorum_kind::write, [&](node_id id) {
    if (id == elected_.leader.node) return round_;
    const auto it = peers_.find(id);
    return it == peers_.end() ? 0 : it->second.round;
  });
}

// -- time -----------------------------------------------------------------------------------------

template <class TimeOfPeer>
instant leadership::reached(TimeOfPeer what, instant now) const {
  const auto time = members().held_by(quorum_kind::write, [&](node_id id) {
    if (id == elected_.leader.node) return ticks(now);
    const auto it = peers_.find(id);
    return it == peers_.end() ? 0 : ticks(std::invoke(what, it->second));
  });
  return instant(duration(time));
}

// The election counts as the first answer of every member.
instant leadership::quorum_heard(instant now) const {
  return std::max(since_, reached(&peer::heard, now));
}

instant leadership::in_touch(instant now) const {
  return std::max(since_ + 2 * options_.election, reached(&peer::alive, now));
}

bool leadership::leased(instant now) const { return now < lease_end(1); }

// A follower measures the lease by its own clock, which may run faster than this one.
instant leadership::lease_end(double drift) const {
  const auto end_at = [drift](const peer& p) {
    return p.heard + std::chrono::duration_cast<duration>(p.lease / drift);
  };
  return reached(end_at, instant::max());
}

bool leadership::active(instant now) const { return now < in_touch(now) + options_.timing.lease(); }

instant leadership::deadline(instant now) const {
  return in_touch(now) + 2 * options_.timing.lease();
}

std::optional<instant> leadership::last_heard(node_id id) const {
  const auto it = peers_.find(id);
  if (it == peers_.end() || it->second.heard == instant{}) return std::nullopt;
  return it->second.heard;
}

log_id leadership::durable(node_id id) const {
  const auto it = peers_.find(id);
  return it == peers_.end() ? log_id{} : it->second.durable;
}

}  // namespace troupe::core
