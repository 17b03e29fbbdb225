#include "testing/groups/host_nemesis.h"

#include "proto/check.h"
#include "proto/trace.h"
#include "testing/losses.h"
#include "testing/nemesis.h"
#include "testing/rot.h"

namespace troupe::sim {

void host_nemesis::plan(agenda& events) {
  events.every(scenario_.partitions, [this] { partition(); });
  events.every(scenario_.crashes, [this] { crash(); });
  events.every(scenario_.disk_faults, [this] { fault_disk(); });
  events.every(scenario_.mean_downtime, [this] { restart(); });
  if (chance_.chance(0.4)) events.every(std::chrono::milliseconds(900), [this] { pause(); });
}

// Hosts restart only if their clocks are too different, since a restart wakes all their groups.
void host_nemesis::heal() {
  fleet_.net().heal();
  fleet_.net().set_weather({});
  auto& o = fleet_.options();
  const bool restarts = o.fastest / o.slowest > 2;
  if (restarts) o.slowest = o.fastest = 1;
  for (const auto id : fleet_.ids()) {
    auto& h = fleet_.at(id);
    h.freeze(false), h.stall_disk(false), h.break_disk(0), h.give_room();
    if (restarts) h.kill();
  }
}

void host_nemesis::partition() {
  fleet_.net().heal();
  cut_links(fleet_.net(), fleet_.ids(), any_host().id(), chance_);
}

void host_nemesis::crash() {
  const bool all = chance_.chance(0.05);
  const auto victim = any_host().id();
  for (const auto id : fleet_.ids()) {
    auto& h = fleet_.at(id);
    if (!h.is_up() || (!all && id != victim)) continue;
    const auto kind = chance_.below(4);
    if (kind == 0)
      h.kill();
    else if (kind == 1)
      h.files().power_off_at(chance_.between(1, 12));
    else
      h.cut_power();
  }
}

void host_nemesis::fault_disk() {
  auto& victim = any_host();
  const auto kind = chance_.below(3);
  TROUPE_EVENT(debug) << "SIM disk fault of kind " << kind << " at n" << victim.id();
  if (kind == 0) victim.break_disk(0.05);
  if (kind == 1) victim.fill_disk();
  if (kind == 2)
    for (const auto id : fleet_.ids()) fleet_.at(id).give_room();
}

void host_nemesis::pause() {
  auto& victim = any_host();
  const auto kind = chance_.below(4);
  TROUPE_EVENT(debug) << "SIM pause of kind " << kind << " at n" << victim.id();
  if (kind == 0) return victim.freeze(true);
  if (kind == 1) return victim.stall_disk(true);
  for (const auto id : fleet_.ids()) fleet_.at(id).freeze(false), fleet_.at(id).stall_disk(false);
}

void host_nemesis::restart() {
  for (const auto id : fleet_.ids()) {
    auto& h = fleet_.at(id);
    if (!h.is_gone() || !chance_.chance(0.6)) continue;
    if (scenario_.rots != duration(0) && rotten_.insert(id).second) rot(h);
    if (chance_.chance(0.05)) h.files().power_off_at(chance_.between(1, 40));
    h.start();
    if (h.is_up()) rotten_.erase(id);
  }
}

// Only what another replica still has becomes corrupt.
void host_nemesis::rot(host& victim) {
  const auto kind = chance_.below(4);
  if (kind == 0) return rot_journal(victim);
  const auto& chosen = chance_.one_of(fleet_.groups());
  auto& g = fleet_.find(chosen.name, chosen.generation);
  const auto id = victim.id();
  const auto& seen = g.rules.seen();
  const auto& disk = seen.disks.at(id);
  if (disk.log.empty() || disk.rotten) return;
  const auto dir = victim.dir() + "/groups/" + g.name;
  const auto& b = *chance_.one_of(disk.log);
  if (kind == 1 && can_spoil_state(seen, id) &&
      flip_byte_of_snapshot(victim.files(), dir + "/snapshots", chance_))
    g.rules.on_state_rotted(id);
  else if (can_spoil(seen, id, b) &&
           flip_byte_of_entry(victim.files(), dir + "/log", b.first_index(), chance_))
    g.rules.on_rotted(id, b.first_index());
  else
    return;
  TROUPE_EVENT(debug) << "SIM " << g.name << " on n" << id << " is corrupt, kind " << kind;
}

void host_nemesis::rot_journal(host& victim) {
  const auto path = victim.dir() + "/journal";
  const auto opened = victim.files().open(path, storage::open_mode::existing);
  if (!opened.ok()) return;
  auto& file = **opened;
  const auto at = chance_.below(*file.size());
  auto byte = *file.read(at, 1);
  if (byte.empty()) return;
  byte[0] = static_cast<char>(~byte[0]);
  TROUPE_CHECK(file.write(at, byte).ok() && file.sync().ok(), "the disk works");
  TROUPE_EVENT(debug) << "SIM the journal of n" << victim.id() << " is corrupt at " << at;
  ++fleet_.counts().rots;
}

}  // namespace troupe::sim
