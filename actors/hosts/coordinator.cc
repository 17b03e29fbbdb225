#include "actors/hosts/coordinator.h"

#include <algorithm>
#include <functional>

#include "actors/hosts/leader_balance.h"
#include "actors/protocol/messages/patience.h"
#include "actors/runtime/thread_pool.h"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

constexpr std::chrono::seconds probe_interval(1);
constexpr int quick_probes_after_slow = 10;
constexpr std::chrono::seconds balance_interval(1), balanced_interval(5);

duration sweep_interval(const node_config& config) {
  constexpr duration longest = std::chrono::seconds(30);
  return config.check_interval > duration() ? std::min(config.check_interval, longest) : longest;
}

server_actor server_of(const replica_ref& r) { return caf::actor_cast<server_actor>(r.server); }

// The followers that do not keep up with their leader.
std::set<node_id> absent_in(const metrics& group) {
  std::set<node_id> absent;
  for (const auto& [id, follower] : group.replication)
    if (follower.state != "asleep" && follower.state != "streaming") absent.insert(id);
  return absent;
}

}  // namespace

coordinator::coordinator(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      pulses_(self, host_.pulses, options_.own,
              {[this](node_id id) { on_host_came(id); }, [this](node_id id) { on_host_lost(id); },
               std::bind_front(&coordinator::check_sleepers, this)}),
      queue_(options_.own.run),
      next_sweep_(now() + sweep_interval(options_.config)),
      next_check_(now() + bounded(options_.config.check_interval)) {
  update_versions();
  pulse_.set(self_, now());
  probe_.set(self_, now() + probe_interval);
  if (options_.balance_leaders) balance_.set(self_, now() + balance_interval);
}

// -- replicas -------------------------------------------------------------------------------------

// The last message of a leader may come after the first of the next one.
void coordinator::on_leader(const leader_state& m) {
  const auto group = m.of.group;
  const auto known = leaders_.find(group);
  const bool is_known = known != leaders_.end() && known->second.leader == m.leader;
  if (!is_known && (m.ended || m.asleep)) return;
  if (known != leaders_.end()) {
    if (m.ended || !is_known) pulses_.remove_leadership(group, known->second.leader);
    leaders_.erase(known);
  }
  if (!is_known) {
    pulses_.add_leadership(group, m.leader);
    queue_.on_settled(group);
  }
  if (!m.ended) leaders_.emplace(group, m);
  if (m.asleep && !m.ended) {
    queue_.on_settled(group);
    // Its followers may have agreed to the sleep before their hosts were lost.
    if (disk_hangs_ || !has_quorum(m.of, core::quorum_kind::write)) queue_.add(group);
  } else if (!sleepers_.contains(group)) {
    queue_.remove(group);
  }
  wake_next();
}

void coordinator::on_follower(const follower_state& m) {
  const auto group = m.of.group;
  if (m.asleep) {
    sleepers_[group] = {m.of, m.leader, now()};
    unchecked_.insert(m.leader.node);
    queue_.on_settled(group);
    if (m.leader ? !host_.pulses.is_up(m.leader.node) : has_quorum(m.of, core::quorum_kind::read))
      queue_.add(group);
  } else {
    sleepers_.erase(group);
    queue_.remove(group);
  }
  wake_next();
}

bool coordinator::has_quorum(const replica_ref& r, core::quorum_kind kind) const {
  return r.board->read(
      [&](const metrics& m) { return host_.pulses.has_quorum(m.members, kind, options_.own.id); });
}

void coordinator::wake_leaders_if(const std::function<bool(const replica_ref&)>& wanted) {
  for (const auto& [group, leader] : leaders_)
    if (leader.asleep && wanted(leader.of)) queue_.add(group);
}

void coordinator::update_pace() {
  const auto longest =
      std::max(host_.load.heartbeat_interval(), pulses_.longest_heartbeat_interval());
  host_.load.pace.update(longest, now());
}

// A group that sleeps may now be able to raise its cluster version.
void coordinator::update_versions() {
  if (!pulses_.publish_versions()) return;
  const auto may_rise = [this](const metrics& m) {
    return m.members.version() < host_.pulses.version_for_others(m.members);
  };
  wake_leaders_if([&](const replica_ref& r) { return r.board->read(may_rise); });
}

void coordinator::wake_next() {
  while (const auto group = queue_.take(now())) {
    const auto leader = leaders_.find(*group);
    const auto follower = sleepers_.find(*group);
    if (leader != leaders_.end())
      caf::anon_send(server_of(leader->second.of), wake_up{disk_hangs_});
    else if (follower != sleepers_.end())
      caf::anon_send(server_of(follower->second.of), wake_up{});
  }
}

// -- other hosts ----------------------------------------------------------------------------------

void coordinator::on_host_came(node_id id) {
  queue_.start_slowly();
  update_versions();
  const auto is_member = [id](const metrics& m) { return m.members.contains(id); };
  wake_leaders_if([&](const replica_ref& r) { return r.board->read(is_member); });
  for (const auto& [group, s] : sleepers_)
    if (!s.leader && has_quorum(s.of, core::quorum_kind::read)) queue_.add(group);
  if (options_.balance_leaders) balance_.set(self_, now() + balance_interval);
}

void coordinator::on_host_lost(node_id id) {
  wake_leaders_if(
      [this](const replica_ref& r) { return !has_quorum(r, core::quorum_kind::write); });
  for (const auto& [group, s] : sleepers_)
    if (s.leader.node == id) queue_.add(group);
}

// A leadership may have begun after the host answered a pulse from before the follower slept.
void coordinator::check_sleepers(node_id id, instant asked, bool has_new_list) {
  update_pace();
  if (unchecked_.erase(id) == 0 && !has_new_list) return;
  for (const auto& [group, s] : sleepers_) {
    if (s.leader.node != id || pulses_.is_listed(group, s.leader)) continue;
    if (s.since < asked)
      queue_.add(group);
    else
      unchecked_.insert(id);
  }
  wake_next();
}

// -- time -----------------------------------------------------------------------------------------

void coordinator::on_tick(const tick& t) {
  if (probe_.on_tick(self_, t)) probe_disk();
  if (balance_.on_tick(self_, t)) balance();
  const auto due = pulse_.deadline();
  if (!pulse_.on_tick(self_, t)) return;
  pulse_.set(self_, now() + host_.pulses.period());
  host_.load.disk_full = options_.storage->used().full;
  host_.disk_hangs = disk_hangs_;
  host_.next_pulse = *pulse_.deadline();
  update_pace();
  update_versions();
  // When thousands of groups wake at once, a pulse waits behind a message of each.
  pulses_.send(due.value_or(now()),
               std::max(host_.load.pace.peak() - host_.load.pace.shortest(), duration()) / 2);
  if (host_.disk_threads) host_.disk_threads->relieve();
  for (const auto& pool : host_.program_threads)
    if (pool) pool->relieve();
  if (now() >= next_sweep_) sweep();
  const bool late = pulses_.take_late();
  queue_.on_pulse(now(), late);
  host_.admission.on_pulse(now(), late, host_.load.pace.shortest());
  wake_next();
}

void coordinator::probe_disk() {
  probe_.set(self_, now() + probe_interval);
  if (std::exchange(probing_, true)) {
    if (std::exchange(disk_hangs_, true)) return;
    TROUPE_EVENT(warn) << "the disk does not answer";
    return wake_leaders_if([](const replica_ref&) { return true; });
  }
  self_->request(options_.journal, caf::infinite, probe_journal{})
      .then([this, asked = now()](const done&) { on_probe_answered(now() - asked); },
            [](const caf::error&) { /* the host exits */ });
}

// A leader whose sync takes longer than a lease looks for a voter with a faster disk (relief.h).
void coordinator::on_probe_answered(duration took) {
  probing_ = disk_hangs_ = false;
  quick_probes_needed_ = took > options_.config.timing.lease()
                             ? quick_probes_after_slow
                             : std::max(quick_probes_needed_ - 1, 0);
}

// No pulse tells that a replica runs again on a host that was up all the time. Leaders also have
// their members compare their states.
void coordinator::sweep() {
  next_sweep_ = now() + sweep_interval(options_.config);
  const auto interval = options_.config.check_interval;
  const bool checks = interval > duration() && now() >= next_check_;
  if (checks) next_check_ = now() + bounded(interval) + sweep_interval(options_.config);
  const auto misses_one = [this](const metrics& m) {
    return std::ranges::any_of(m.replication, [&](const auto& follower) {
      return follower.second.state != "asleep" && host_.pulses.is_up(follower.first);
    });
  };
  wake_leaders_if([&](const replica_ref& r) { return checks || r.board->read(misses_one); });
}

// A transfer that fails is not repeated before the other groups have had their turn.
void coordinator::balance() {
  const bool settled = queue_.empty() && !host_.stopping;
  // A host with a slow disk would give a leadership back to one with a fast disk.
  const auto others = pulses_.leadership_counts(/*with_slow_disks=*/has_slow_disk());
  leader_balance balance(options_.own.id, settled ? leaders_.size() : 0, others, queue_.window());
  for (size_t left = leaders_.size(); left > 0 && !balance.is_done(); --left) {
    auto next = leaders_.upper_bound(balanced_);
    if (next == leaders_.end()) next = leaders_.begin();
    balanced_ = next->first;
    const auto& of = next->second.of;
    const auto choose = [&](const metrics& m) {
      return balance.successor(m.members, absent_in(m));
    };
    if (const auto to = of.board->read(choose))
      caf::anon_send(server_of(of), admin_request{{}, transfer{to}, balance_interval});
  }
  const bool in_vain = !balance.is_done() && balance.given() == 0;
  balance_.set(self_, now() + (in_vain ? balanced_interval : balance_interval));
}

coordinator_actor::behavior_type coordinator::behavior() {
  return {
      [this](const admin_request& m) {
        const bool takes = !disk_hangs_ && !host_.stopping && !host_.load.disk_full;
        return pulses_.answer(std::get<host_command>(m.command).bytes, takes, has_slow_disk(),
                              host_.load.heartbeat_interval());
      },
      [this](const leader_state& m) { on_leader(m); },
      [this](const follower_state& m) { on_follower(m); },
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
