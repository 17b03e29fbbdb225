#include "tools/ctl/report/machine_text.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/core/digests.h"
#include "actors/operations/status/json_text.h"
#include "actors/operations/status/status_json.h"
#include "tools/flags/printable.h"

namespace troupe::tools {
namespace {

std::string why_no_digest(const std::optional<status>& s, log_index at) {
  if (!s) return "does not answer";
  if (!s->machine.halted.empty()) return "has halted: " + s->machine.halted;
  if (s->applied < at) return "has not applied that entry";
  if (!s->machine.check.at) return "gives no digest: its version has none, or it loaded a snapshot";
  if (s->machine.check.at != at) return "was busy with another check";
  return "gives no digest: its machine has none, or was making a snapshot";
}

std::string hex_of(uint64_t n) { return absl::StrCat(absl::Hex(n, absl::kZeroPad16)); }

nlohmann::ordered_json versions_json(const status& s) {
  auto out = machine_json(s.machine);
  out["cluster_version"] = cluster_version_number(s.members.version());
  out["newest_cluster_version"] = cluster_version_number(s.machine.offer.cluster);
  return out;
}

}  // namespace

printout describe_versions(const member_statuses& members) {
  printout out;
  auto all = nlohmann::ordered_json::object();
  for (const auto& [id, s] : members) {
    all[absl::StrCat(id.value)] = s ? versions_json(*s) : nullptr;
    absl::StrAppend(
        &out.text, "node ", id.value, " ", s ? version_text(s->machine) : "does not answer",
        s && !s->machine.halted.empty() ? "; has halted: " + printable_line(s->machine.halted) : "",
        "\n");
  }
  if (const auto rise = pending_rise_text(members); !rise.empty()) out.text += rise + "\n";
  out.json = json_text(all);
  return out;
}

cluster_version recorded_version(const member_statuses& members) {
  auto found = cluster_version::none;
  for (const auto& [id, s] : members)
    if (s) found = std::max(found, s->members.version());
  return found;
}

std::string pending_rise_text(const member_statuses& members) {
  const auto now = recorded_version(members);
  auto newest = now;
  for (const auto& [id, s] : members)
    if (s) newest = std::max(newest, s->machine.offer.cluster);
  if (now >= newest) return "";
  const auto is =
      now == cluster_version::none ? "not recorded yet" : absl::StrCat(cluster_version_number(now));
  auto text = absl::StrCat("the cluster version is ", is, "; the newest is ",
                           cluster_version_number(newest));
  for (const auto& [id, s] : members)
    if (!s || s->machine.offer.cluster < newest)
      absl::StrAppend(&text, "; node ", id.value, s ? " lacks it" : " has not answered");
  return text;
}

std::string version_text(const machine_status& m) {
  return absl::StrCat("runs version ", m.version.value, ", supports ", m.offer.supported.text(),
                      m.offer.on_order ? ", upgrades manually" : "");
}

machine_version common_version(const member_statuses& members) {
  auto newest = max_machine_version;
  for (const auto& [id, s] : members)
    newest = std::min(newest, s ? s->machine.offer.supported.newest : machine_version());
  return newest;
}

check_result assess_digests(const member_statuses& members, const std::set<node_id>& voters,
                            log_index at) {
  std::map<node_id, state_digest> digests;
  std::set<uint64_t> schemes;
  for (const auto& [id, s] : members) {
    if (!s || s->machine.check.at != at) continue;
    if (const auto d = s->machine.check.digest) {
      digests[id] = *d;
      schemes.insert(d->scheme);
    }
  }
  auto verdict = core::compare(digests, voters);
  std::string lines;
  auto nodes = nlohmann::ordered_json::object();
  for (const auto& [id, s] : members) {
    const auto own = digests.find(id);
    auto text = own == digests.end() ? why_no_digest(s, at) : hex_of(own->second.value);
    if (own != digests.end() && schemes.size() > 1)
      text += " of scheme " + hex_of(own->second.scheme);
    if (verdict.minority.contains(id)) text += ", differs from the majority";
    if (s && s->machine.diverged) verdict.minority.insert(id);
    absl::StrAppend(&lines, "node ", id.value, " ", printable_line(text), "\n");
    nodes[absl::StrCat(id.value)] = text;
  }
  using level = check_result::level;
  const auto is = verdict.disputed || !verdict.minority.empty()           ? level::different
                  : digests.size() < members.size() || schemes.size() > 1 ? level::incomplete
                                                                          : level::equal;
  const auto* word = is == level::equal       ? "equal"
                     : is == level::different ? "different"
                                              : "incomplete";
  auto diverged = nlohmann::ordered_json::array();
  for (const auto id : verdict.minority) diverged.push_back(id.value);
  return {is,
          {absl::StrCat(word, " at entry ", at.value,
                        verdict.disputed ? ", without a majority\n" : "\n", lines),
           json_text(nlohmann::ordered_json{
               {"result", word}, {"index", at.value}, {"diverged", diverged}, {"nodes", nodes}})}};
}

}  // namespace troupe::tools
