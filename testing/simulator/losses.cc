#include "testing/simulator/losses.h"

#include <algorithm>

#include "actors/protocol/messages/membership_codec.h"

namespace troupe::sim {

std::vector<core::membership> in_force(const cluster& c, const world& w) {
  std::vector<core::membership> all;
  const batch* committed = nullptr;
  for (const auto& [id, disk] : w.disks)
    for (const auto& b : disk.log) {
      if (b->kind() != batch_kind::membership) continue;
      const auto* entry = w.committed_at(b->last_index());
      if (entry == nullptr) {
        all.push_back(decode_membership(*b->entries().begin()).value_or(core::membership()));
      } else if (entry->checksum == b->checksum()) {
        if (committed == nullptr || committed->last_index() < b->last_index()) committed = b.get();
      }
    }
  all.push_back(committed == nullptr ? first_members(c.options())
                                     : *decode_membership(*committed->entries().begin()));
  for (const auto id : c.up())
    if (const auto* leading = c.leadership_of(id)) all.push_back(leading->members());
  return all;
}

namespace {

// Whether `id` finds a member, other than `without`, that the others find too.
bool finds_anybody(const cluster& c, const world& w, const core::membership& m, node_id id,
                   node_id without = {}) {
  const auto known = members_in(w.disks.at(id).log);
  return std::ranges::any_of(known.nodes(), [&](const auto& other) {
    const auto who = other.first;
    return who != id && who != without && c.finds(m, who) && c.finds(known, who);
  });
}

// Whether each member that the others do not find still finds one of them when `id` has moved.
bool all_in_touch(const cluster& c, const world& w, node_id id) {
  return std::ranges::all_of(in_force(c, w), [&](const core::membership& m) {
    return std::ranges::all_of(m.nodes(), [&](const auto& member) {
      const auto who = member.first;
      return (who != id && c.finds(m, who)) || finds_anybody(c, w, m, who, id);
    });
  });
}

// Whether `has` holds for the disk of a member other than `id` that is not among `gone`.
bool any_other_disk(const world& w, const core::membership& m, const std::set<node_id>& gone,
                    node_id id, const auto& has) {
  return std::ranges::any_of(w.disks, [&](const auto& other) {
    const auto& [who, disk] = other;
    return who != id && m.contains(who) && !gone.contains(who) && has(disk);
  });
}

// Whether another member has the batch that ends here.
bool has_copy(const world& w, const core::membership& m, const std::set<node_id>& gone, node_id id,
              const log_id& end) {
  return any_other_disk(w, m, gone, id, [&](const auto& disk) { return disk.can_give(end); });
}

// Whether another member has the state up to here, or the whole log up to it. Who has only the
// first entry heard from no leader, so its machine has applied nothing.
bool has_state(const world& w, const core::membership& m, const std::set<node_id>& gone, node_id id,
               log_index upto) {
  const batch* end = find_in(w.disks.at(id).log, upto);
  return end != nullptr && any_other_disk(w, m, gone, id, [&](const auto& disk) {
           const batch* same = find_in(disk.log, upto);
           return disk.intact() && disk.durable >= std::max(upto, log_index(2)) &&
                  same != nullptr && same->checksum() == end->checksum();
         });
}

// Whether the disk's promise is an upper bound that no log has reached. Its node then votes for
// nobody (storage/FORMAT.md).
bool promises_unwritten_entries(const world& w, const disk& d) {
  return d.promised && std::ranges::all_of(w.written, [&](const auto& written) {
           return written.second->last() < d.promised;
         });
}

}  // namespace

std::set<node_id> lost_members(const world& w, const core::membership& m) {
  std::set<node_id> lost;
  for (const auto& [id, disk] : w.disks) {
    const auto known = m.incarnation_of(id);
    if (known != 0 && disk.incarnation != known) lost.insert(id);
  }
  return lost;
}

std::set<node_id> astray_members(const cluster& c, const world& w, const core::membership& m) {
  std::set<node_id> astray;
  for (const auto& [id, member] : m.nodes()) {
    const bool knows =
        member.incarnation != 0 && members_in(w.disks.at(id).log).incarnation_of(id) != 0;
    if (!c.finds(m, id) && !(knows && finds_anybody(c, w, m, id))) astray.insert(id);
  }
  return astray;
}

bool can_lose(const cluster& c, const world& w, node_id id) {
  if (!c.others_can_lose(id)) return false;
  const auto memberships = in_force(c, w);
  const auto votes = [id](const core::membership& m) { return m.is_voter(id); };
  if (std::ranges::none_of(memberships, votes)) return true;
  const auto incarnation = w.disks.at(id).incarnation;
  return std::ranges::all_of(memberships, [&](const core::membership& m) {
    const auto lost = lost_members(w, m);
    return m.can_serve([&](node_id other) {
      const auto& rest = w.disks.at(other);
      const auto known = members_in(rest.log);
      const bool knows = known.incarnation_of(id) == incarnation &&
                         known.incarnation_of(other) == rest.incarnation;
      return other != id && knows && rest.intact() && !lost.contains(other) && c.finds(m, other);
    });
  });
}

bool can_move(const cluster& c, const world& w, node_id id) {
  const auto& disk = w.disks.at(id);
  log_id at;
  const auto known = members_in(disk.log, &at);
  return known.incarnation_of(id) == disk.incarnation && at.index <= disk.durable &&
         w.committed_at(at.index) != nullptr && disk.intact() && can_lose(c, w, id) &&
         all_in_touch(c, w, id);
}

bool can_spoil(const world& w, node_id id, const batch& b) {
  const auto& disk = w.disks.at(id);
  log_id at;
  const auto known = members_in(disk.log, &at);
  return b.last_index() > at.index && disk.can_give(b.last()) &&
         has_copy(w, known, lost_members(w, known), id, b.last());
}

bool can_spoil_state(const world& w, node_id id) {
  const auto& disk = w.disks.at(id);
  if (!disk.purged) return false;
  const auto known = members_in(disk.log);
  return has_state(w, known, lost_members(w, known), id, disk.purged);
}

bool can_recover(const cluster& c, const world& w, node_id without) {
  const auto memberships = in_force(c, w);
  return std::ranges::all_of(memberships, [&](const core::membership& m) {
    auto gone = lost_members(w, m);
    gone.insert(without);
    return m.can_serve([&](node_id id) {
      const auto& disk = w.disks.at(id);
      const auto copied = [&](const log_id& end) { return has_copy(w, m, gone, id, end); };
      return !gone.contains(id) && !disk.log.empty() && c.finds(m, id) &&
             !promises_unwritten_entries(w, disk) &&
             (disk.intact() || std::ranges::all_of(disk.spoilt, copied)) &&
             (!disk.state_spoilt || has_state(w, m, gone, id, disk.purged));
    });
  });
}

}  // namespace troupe::sim
