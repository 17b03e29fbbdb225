#include "actors/operations/status/status_json.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/core/quorum_text.h"
#include "actors/operations/status/json_text.h"
#include "actors/protocol/board/metrics.h"
#include "proto/text_of.h"

namespace troupe {
namespace {

using json = nlohmann::ordered_json;

json members(const core::membership& m) {
  json configs = json::array();
  for (const auto& config : m.configs()) configs.push_back(core::print(config));
  json learners = json::array();
  for (const auto id : m.learners()) learners.push_back(id.value);
  json addresses = json::object();
  json priorities = json::object();
  json registered = json::array();
  for (const auto& [id, node] : m.nodes()) {
    addresses[std::to_string(id.value)] = node.address;
    if (node.priority != 0) priorities[std::to_string(id.value)] = node.priority;
    if (node.incarnation != 0) registered.push_back(id.value);
  }
  json all = {{"configs", configs},
              {"learners", learners},
              {"addresses", addresses},
              {"priorities", priorities},
              {"registered", registered}};
  for (const auto& [id, node] : m.nodes()) {
    if (node.never_campaigns) all["never_campaign"].push_back(id.value);
    if (!node.data.empty()) all["data"][std::to_string(id.value)] = node.data;
  }
  return all;
}

json progress(const snapshot_progress& p) { return {{"bytes", p.bytes}, {"size", p.size}}; }

json replication(const status& s) {
  json peers = json::object();
  for (const auto& p : s.replication) {
    auto& peer = peers[std::to_string(p.id.value)] = {{"matched_index", p.matched.value},
                                                      {"state", p.state},
                                                      {"last_ack_ms", p.last_ack_ms},
                                                      {"in_flight_bytes", p.in_flight.value}};
    if (p.snapshot) peer["snapshot"] = progress(p.snapshot);
  }
  return peers;
}

// The snapshots that are being made, received or loaded.
json snapshots(const status& s) {
  json all = json::object();
  if (s.making) all["making"] = progress(s.making);
  if (s.receiving) all["receiving"] = progress(s.receiving);
  if (s.restoring) all["restoring"] = progress(s.restoring);
  return all;
}

json disk(const disk_use& d) {
  const auto ms = [](duration t) { return std::chrono::duration<double, std::milli>(t).count(); };
  return {{"log_bytes", d.log.value},
          {"snapshot_bytes", d.snapshots.value},
          {"state_bytes", d.state.value},
          {"quarantined_bytes", d.quarantined.value},
          {"free_bytes", d.free == no_bound ? json() : json(d.free.value)},
          {"sync_ms", ms(d.sync)},
          {"longest_sync_ms", ms(d.longest_sync)},
          {"present_sync_ms", ms(d.syncing)},
          {"takes_writes", !d.full}};
}

json usage_json(const usage& u) {
  json out = {{"writes", u.writes}, {"reads", u.reads}};
  if (u.keys) out["keys"] = *u.keys;
  if (u.clients) out["clients"] = *u.clients;
  if (u.memory) out["memory_bytes"] = u.memory.value;
  if (u.data) out["data_bytes"] = u.data->size.value, out["max_data_bytes"] = u.data->limit.value;
  return out;
}

}  // namespace

json machine_json(const machine_status& m) {
  json out = {{"version", m.version.value},
              {"oldest_version", m.offer.supported.oldest.value},
              {"newest_version", m.offer.supported.newest.value},
              {"auto_upgrade", !m.offer.on_order},
              {"checked_index", m.check.at.value}};
  if (!m.halted.empty()) out["halted"] = readable_text(m.halted);
  if (!m.problem.empty()) out["problem"] = readable_text(m.problem);
  if (m.diverged) out["diverged"] = true;
  if (m.disputed) out["disputed"] = true;
  return out;
}

std::string status_json(const status& s, const std::string& machine) {
  json out = {{"id", s.id.value},
              {"role", s.role},
              {"vote",
               {{"term", s.vote.leader.in.value},
                {"node_id", s.vote.leader.node.value},
                {"committed", s.vote.committed}}},
              {"leader_id", s.leader.value},
              {"last_log_index", s.last.value},
              {"committed_index", s.committed.value},
              {"applied_index", s.applied.value},
              {"snapshot_index", s.snapshot.value},
              {"purged_index", s.purged.value},
              {"erased_index", s.erased.value},
              {"membership", members(s.members)},
              {"membership_log_id", text_of(s.membership_at)},
              {"membership_committed", s.membership_committed},
              {"committed_membership", members(s.committed_members)},
              {"replication", replication(s)},
              {"snapshots", snapshots(s)},
              {"version", s.version},
              {"cluster_version", cluster_version_number(s.members.version())},
              {"newest_cluster_version", cluster_version_number(s.machine.offer.cluster)}};
  if (s.time_offset.count() != 0) out["time_offset_s"] = s.time_offset.count();
  if (is_wrong_clock(s.clock_skew)) out["clock_skew_s"] = s.clock_skew.count();
  if (s.founding) out["founding_id"] = absl::StrCat(absl::Hex(s.founding.value, absl::kZeroPad16));
  if (s.usage) out["usage"] = usage_json(*s.usage);
  if (s.disk) out["disk"] = disk(s.disk);
  if (!s.obstacle.empty()) out["write_obstacle"] = readable_text(s.obstacle);
  if (!s.state_lost.empty()) out["state_lost"] = readable_text(s.state_lost);
  out["state_machine"] = machine_json(s.machine);
  if (!machine.empty()) out["machine"] = machine;
  return json_text(out);
}

std::string members_json(const status& s) {
  auto out = members(s.members);
  out["log_id"] = text_of(s.membership_at);
  out["committed"] = s.membership_committed;
  out["committed_configs"] = members(s.committed_members)["configs"];
  json lacks = json::object();
  for (const auto& p : s.replication)
    lacks[std::to_string(p.id.value)] = s.last.value - std::min(s.last, p.matched).value;
  out["lacks"] = lacks;
  return json_text(out);
}

}  // namespace troupe
