#include "actors/hosts/placement/planner.h"

#include <algorithm>
#include <array>
#include <optional>
#include <tuple>
#include <utility>

#include "proto/check.h"

namespace troupe::planning {
namespace {

using host_states = std::map<node_id, host_state>;

// A host without a zone shares none with any other.
int count_in_zone(const host_states& hosts, const host_ids& ids, const std::string& zone) {
  if (zone.empty()) return 0;
  return static_cast<int>(
      std::ranges::count_if(ids, [&](node_id id) { return hosts.at(id).zone == zone; }));
}

// The first of `ids` for which `holds` is true, or 0.
node_id first_of(const host_ids& ids, const auto& holds) {
  const auto found = std::ranges::find_if(ids, holds);
  return found != ids.end() ? *found : node_id();
}

// Each move that is planned counts as done for the next ones.
//
// Why the moves end: a repair removes a fault. Spreading lowers the sum of the squared numbers of a
// group's voters in each zone. Balancing does not raise that, and lowers the sum of the squared
// loads.
class planner {
 public:
  explicit planner(const cluster_state& cluster) : cluster_(cluster) {
    for (const auto& [id, host] : cluster.hosts) load_[id] = 0;
    for (const auto& g : cluster.groups)
      for (const auto id : g.voters) ++load_[id];
  }

  plan run() && {
    std::vector<const group_state*> idle;
    for (const auto& g : cluster_.groups) {
      if (cluster_.running.contains(g.name))
        check_running_move(g, cluster_.running.at(g.name));
      else
        idle.push_back(&g);
    }
    std::ranges::partition(idle, [this](const auto* g) { return g->name == cluster_.first_group; });
    std::erase_if(idle, [this](const auto* g) { return repair(*g); });
    if (needs_repairs()) {
      for (const auto& [name, running] : cluster_.running)
        if (is_balancing(running.why)) may_go_on_.erase(name);
    } else {
      std::erase_if(idle, [this](const auto* g) { return spread(*g) || use_learner(*g); });
      balance(idle);
    }
    for (const auto& [name, running] : cluster_.running)
      if (!may_go_on_.contains(name)) plan_.to_cancel.insert(name);
    std::ranges::sort(plan_.moves, {}, [this](const auto& m) {
      return std::tuple(m.group != cluster_.first_group, m.why, std::string_view(m.group));
    });
    return std::move(plan_);
  }

  std::map<std::string, node_id> drain(node_id from) && {
    std::map<std::string, node_id> targets;
    for (const auto& g : cluster_.groups)
      if (g.voters.contains(from))
        count_as_done(g, {g.name, from, targets[g.name] = best_target(g, from)});
    return targets;
  }

 private:
  const host_state& host(node_id id) const { return cluster_.hosts.at(id); }

  bool needs_repairs() const {
    return std::ranges::any_of(plan_.moves, is_repair, &replica_move::why) ||
           std::ranges::any_of(cluster_.running,
                               [](const auto& m) { return is_repair(m.second.why); });
  }
  bool is_gone(node_id id, const group_state& g) const {
    return !cluster_.hosts.contains(id) || host(id).life == liveness::dead || g.lost.contains(id);
  }

  bool is_bad_link(node_id a, node_id b) const {
    return host(a).unreached.contains(b) || host(b).unreached.contains(a);
  }
  bool has_bad_link(const host_ids& voters, node_id to) const {
    return std::ranges::any_of(voters, [&](node_id id) { return is_bad_link(id, to); });
  }

  bool can_hold(node_id id, const group_state& g) const {
    const auto& h = host(id);
    return h.life == liveness::up && !h.is_drained && !h.is_full && h.kinds.contains(g.kind) &&
           !g.failing.contains(id);
  }
  // Two members cannot have one address, as after a host has returned with a new id.
  bool can_take(node_id to, const group_state& g, node_id from) const {
    const auto clashes = [&](node_id id) {
      return id != from && host(id).address == host(to).address;
    };
    return !(g.leader && is_bad_link(g.leader, to)) && !g.voters.contains(to) &&
           !g.leftovers.contains(to) && can_hold(to, g) && !host(to).is_resting &&
           std::ranges::none_of(g.voters, clashes);
  }
  // How many more of the group's voters are in the zone of `from` than in that of `to`; 1 if the
  // zone is the same. With 1, a move leaves the voters as evenly spread over the zones as before.
  // With 2 or more it improves the spread, and with less than 1 it makes the spread worse.
  int zone_surplus(const group_state& g, node_id from, node_id to) const {
    const auto &before = host(from).zone, &after = host(to).zone;
    if (before == after) return 1;
    return std::max(count_in_zone(cluster_.hosts, g.voters, before), 1) -
           count_in_zone(cluster_.hosts, g.voters, after);
  }

  // Prefers good links, then the zone with the fewest of the group's other voters, then a learner,
  // because it has some of the log already, and then the host with the lowest load. 0 if no host
  // can take it.
  node_id best_target(const group_state& g, node_id from) const {
    auto others = g.voters;
    others.erase(from);
    std::optional<std::tuple<bool, int, bool, int64_t, node_id>> best;
    for (const auto& [id, h] : cluster_.hosts) {
      if (!can_take(id, g, from)) continue;
      const std::tuple rank(has_bad_link(others, id), count_in_zone(cluster_.hosts, others, h.zone),
                            !g.learners.contains(id), load_.at(id), id);
      best = std::min(best.value_or(rank), rank);
    }
    return best ? std::get<node_id>(*best) : node_id();
  }

  bool add(const group_state& g, node_id from, node_id to, move_reason why) {
    TROUPE_CHECK(
        to || !g.voters.contains(from) || g.vanished.contains(from) || why == move_reason::wish,
        "only a wish leaves a group with fewer voters that have data");
    TROUPE_CHECK(!g.voters.contains(to), "a replica moves to a host that is no voter of its group");
    plan_.moves.push_back({g.name, from, to, why, g.voters});
    count_as_done(g, plan_.moves.back());
    return true;
  }
  void count_as_done(const group_state& g, const replica_move& m) {
    if (g.voters.contains(m.from)) --load_[m.from];
    if (m.to && !g.voters.contains(m.to)) ++load_[m.to];
  }
  bool give_up(const group_state& g, const std::string& why) {
    plan_.stuck[why].push_back(g.name);
    return true;
  }

  // A running move may go on only while its group has a leader, the other voters are those for
  // which it was planned, and its target can hold the replica. run() cancels the rest.
  void check_running_move(const group_state& g, const replica_move& m) {
    count_as_done(g, m);
    const auto bystanders = [&](host_ids ids) {
      ids.erase(m.from);
      ids.erase(m.to);
      return ids;
    };
    const bool suits_wish = g.wished.empty()
                                ? m.why != move_reason::wish
                                : !g.wished.contains(m.from) && (!m.to || g.wished.contains(m.to));
    const bool has_other_loss = is_balancing(m.why) && first_of(g.voters, [&](node_id id) {
                                  return id != m.from && is_gone(id, g);
                                });
    const bool changes_voters = m.to || m.voters.contains(m.from);
    if ((suits_wish || !changes_voters) && !has_other_loss && g.has_leader &&
        bystanders(g.voters) == bystanders(m.voters) &&
        (!m.to || (cluster_.hosts.contains(m.to) && can_hold(m.to, g))))
      may_go_on_.insert(g.name);
  }

  // repair(), spread() and use_learner() return true if they have dealt with the group: a move is
  // planned, or the group must wait. No later step may then plan a move for it.

  bool repair(const group_state& g) {
    if (!g.has_leader) return give_up(g, "the group has no leader");
    if (g.is_changing) return give_up(g, "a membership change is unfinished");
    if (g.has_rival) return give_up(g, "a host has a replica of another group of this name");
    if (!g.wished.empty()) return follow_wish(g);
    if (const auto id = first_of(g.learners, [&](node_id l) { return !can_hold(l, g); }))
      return add(g, id, {}, move_reason::cleanup);
    if (const auto id = first_of(g.voters, [&](node_id v) { return must_renew(g, v); }))
      return add(g, id, {}, move_reason::renew);
    if (const auto id = first_of(g.voters, [&](node_id v) { return is_gone(v, g); }))
      return move_or_give_up(g, id, move_reason::replace, "the lost replica");
    if (const auto id = first_of(g.voters, [&](node_id v) { return host(v).is_drained; }))
      return move_or_give_up(g, id, move_reason::drain, "the replica");
    if (g.voters.size() < g.wanted_voters)
      return move_or_give_up(g, {}, move_reason::grow, "a further replica");
    // The other moves can wait until all voters run.
    if (delete_leftover(g)) return true;
    const auto silent = first_of(g.voters, [&](node_id id) {
      return host(id).life != liveness::up || g.failing.contains(id);
    });
    return silent && give_up(g, "waiting up to replace-after for the replica of host " +
                                    std::to_string(silent.value));
  }
  // With no other host to take it. The group grows again because it wants that many voters.
  bool must_renew(const group_state& g, node_id id) const {
    return g.vanished.contains(id) && g.wanted_voters >= g.voters.size() && !host(id).is_drained &&
           !best_target(g, id);
  }

  // A wish ends as soon as it stands in the way of a repair or a drain.
  bool follow_wish(const group_state& g) {
    const auto to = first_of(g.wished, [&](node_id id) { return !g.voters.contains(id); });
    const auto from = first_of(g.voters, [&](node_id id) { return !g.wished.contains(id); });
    const auto must_leave = [&](node_id id) { return is_gone(id, g) || host(id).is_drained; };
    const auto end_wish = [&] { return plan_.ended_wishes.insert(g.name).second; };
    if (first_of(g.wished, [&](node_id id) { return is_gone(id, g); })) return end_wish();
    if (const auto id = first_of(g.learners, [&](node_id l) { return l != to || !can_hold(l, g); }))
      return add(g, id, {}, move_reason::wish);
    if (to ? can_take(to, g, from) : bool(from)) return add(g, from, to, move_reason::wish);
    const bool may_stay = g.is_pinned && g.voters.size() >= g.wanted_voters;
    if (first_of(g.voters, must_leave) || (to ? must_leave(to) : !may_stay)) return end_wish();
    if (!g.leftovers.empty()) return add(g, *g.leftovers.begin(), {}, move_reason::wish);
    return !to || give_up(g, "host " + std::to_string(to.value) +
                                 " cannot take the replica that an operator has asked for");
  }

  // A leftover is deleted only when no repair can be planned. A broken disk may refuse the deletion
  // for ever, and the repairs would then never get their turn.
  bool delete_leftover(const group_state& g) {
    return !g.leftovers.empty() && add(g, *g.leftovers.begin(), {}, move_reason::cleanup);
  }
  bool move_or_give_up(const group_state& g, node_id from, move_reason why, const char* what) {
    if (const auto to = best_target(g, from)) return add(g, from, to, why);
    if (delete_leftover(g)) return true;
    const auto where = from ? " of host " + std::to_string(from.value) : "";
    return give_up(g, std::string("no host can take ") + what + where);
  }

  bool spread(const group_state& g) {
    const auto crowding = [&](node_id id) {
      return std::pair(count_in_zone(cluster_.hosts, g.voters, host(id).zone), load_.at(id));
    };
    if (g.voters.empty()) return true;
    const auto from = std::ranges::max(g.voters, {}, crowding);
    if (crowding(from).first < 2 || has_one_zone_) return false;
    const auto to = best_target(g, from);
    return to && !has_bad_link(g.voters, to) && zone_surplus(g, from, to) >= 2 &&
           add(g, from, to, move_reason::spread);
  }

  // A learner remains from an interrupted move. The move is finished if it still evens out the
  // load. Otherwise the learner is removed.
  bool use_learner(const group_state& g) {
    if (g.learners.empty()) return false;
    const auto to = *g.learners.begin();
    if (host(to).is_resting) return true;
    const auto from = first_of(g.voters, [&](node_id id) { return evens_out(g, id, to); });
    return from ? add(g, from, to, move_reason::balance) : add(g, to, {}, move_reason::cleanup);
  }

  // The loads must differ by at least 2. With a difference of 1, a move would only swap them, and
  // the replica would move back and forth.
  bool evens_out(const group_state& g, node_id from, node_id to) const {
    return load_.at(from) >= load_.at(to) + 2 && can_take(to, g, from) &&
           !has_bad_link(g.voters, to) && zone_surplus(g, from, to) >= 1;
  }

  // From the fullest host to the emptiest that can take one of its groups, so that no replica moves
  // twice.
  void balance(const std::vector<const group_state*>& groups) {
    // A host that is down may soon return with its replicas, or need others to take them.
    for (const auto& [id, h] : cluster_.hosts)
      if (h.life == liveness::down && load_.at(id) > 0) return;
    for (const auto* g : groups)
      for (const auto id : g->voters) movable_[id].push_back(g);
    std::vector<node_id> by_load;
    for (const auto& [id, h] : cluster_.hosts)
      if (h.life == liveness::up && !h.is_drained) by_load.push_back(id);
    while (by_load.size() > 1) {
      std::ranges::sort(by_load, {}, [this](node_id id) { return std::pair(load_.at(id), id); });
      const auto gives_to = [&](node_id to) { return move_one(by_load.back(), to); };
      if (std::ranges::none_of(by_load, gives_to)) by_load.pop_back();
    }
  }
  bool move_one(node_id from, node_id to) {
    if (load_.at(from) < load_.at(to) + 2 || exhausted_.contains({from, to})) return false;
    for (const auto* g : movable_[from])
      if (evens_out(*g, from, to) && moved_.insert(g).second)
        return add(*g, from, to, move_reason::balance);
    exhausted_.emplace(from, to);
    return false;
  }

  const cluster_state& cluster_;
  const bool has_one_zone_ = std::ranges::all_of(cluster_.hosts, [this](const auto& h) {
    return h.second.zone == cluster_.hosts.begin()->second.zone;
  });
  std::map<node_id, int64_t> load_;  // how many groups each host is a voter of
  std::set<std::string> may_go_on_;  // groups whose running move is still valid
  std::map<node_id, std::vector<const group_state*>> movable_;
  std::set<const group_state*> moved_;
  std::set<std::pair<node_id, node_id>> exhausted_;  // (from, to) with no group left to move
  plan plan_;
};

// SplitMix64: each group gets its own order of the hosts.
uint64_t mix(uint64_t x) {
  x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9;
  x = (x ^ x >> 27) * 0x94d049bb133111eb;
  return x ^ x >> 31;
}

}  // namespace

const char* name_of(move_reason why) {
  constexpr std::array names{"cleanup", "renew", "replace", "grow",
                             "wish",    "drain", "spread",  "balance"};
  return names.at(static_cast<size_t>(why));
}

const char* name_of(liveness life) {
  constexpr std::array names{"up", "down", "dead"};
  return names.at(static_cast<size_t>(life));
}

plan plan_moves(const cluster_state& cluster) { return planner(cluster).run(); }

std::map<std::string, node_id> plan_drain(const cluster_state& cluster, node_id from) {
  return planner(cluster).drain(from);
}

host_ids choose_founders(const host_states& hosts, size_t count, uint64_t seed) {
  host_ids chosen;
  const auto rank = [&](const auto& entry) {
    const auto& [id, h] = entry;
    return std::tuple(chosen.contains(id), h.is_drained, h.life,
                      count_in_zone(hosts, chosen, h.zone), mix(seed + mix(id.value)));
  };
  while (chosen.size() < std::min(count, hosts.size())) {
    const auto& [id, h] = *std::ranges::min_element(hosts, {}, rank);
    if (h.is_drained && !chosen.empty()) break;
    chosen.insert(id);
  }
  return chosen;
}

}  // namespace troupe::planning
