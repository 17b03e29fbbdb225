#include "tools/ctl/report/health.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/operations/status/json_text.h"
#include "actors/protocol/board/health.h"
#include "tools/flags/printable.h"

namespace troupe::tools {
namespace {

// Empty when the member has none.
std::string problem_of(const survey& s, node_id id) {
  const auto answer = s.answers.find(id);
  if (answer == s.answers.end()) return "does not answer";
  const status& own = answer->second;
  if (own.id != id)
    return absl::StrCat("is not at its address, where node ", own.id.value, " answers");
  if (own.disk.full) return "has a full disk";
  if (!own.state_lost.empty()) return "has lost its state";
  if (!own.machine.halted.empty()) return "has halted: " + own.machine.halted;
  if (own.machine.disputed) return "found that the members' states differ, without a majority";
  if (const auto peer = std::ranges::find(s.view.replication, id, &status::peer::id);
      peer != s.view.replication.end())
    if (const auto* why = problem_of_follower(peer->state)) return why;
  if (own.members.empty()) return "has no data";
  // A node that has applied as much as this would have the same membership, or a later one.
  const auto& at = s.view.membership_at;
  if (s.confirmed && at.index <= std::min(*s.confirmed, own.applied) &&
      own.membership_at.index <= at.index && own.membership_at != at)
    return "has another log than the leader";
  if (s.confirmed && own.applied < *s.confirmed)
    return absl::StrCat("is behind: it has applied up to entry ", own.applied.value, " of ",
                        s.confirmed->value);
  return "";
}

// Empty when the cluster serves reads and writes.
std::string outage_of(const survey& s) {
  const auto& members = s.view.members;
  if (!s.confirmed && !members.contains(s.view.id))
    return absl::StrCat("node ", s.view.id.value, " is no member of a cluster");
  const auto answers = [&](node_id id) {
    return s.answers.contains(id) && s.answers.at(id).id == id;
  };
  if (!s.confirmed) {
    const auto voters = members.voters();
    const bool enough = members.satisfied(core::quorum_kind::read, answers) &&
                        members.satisfied(core::quorum_kind::write, answers);
    return absl::StrCat(enough ? "no leader serves, although " : "no quorum, only ",
                        std::ranges::count_if(voters, answers), " of ", voters.size(),
                        " voters answered",
                        enough && !members.can_serve(answers) ? "; none of them campaigns" : "");
  }
  if (answers(s.view.leader) && !s.answers.at(s.view.leader).obstacle.empty())
    return s.answers.at(s.view.leader).obstacle;
  // The leader may not know yet of the other disks.
  const auto not_full = [&](node_id id) { return !answers(id) || !s.answers.at(id).disk.full; };
  const auto stores = [&](node_id id) { return answers(id) && not_full(id); };
  // Where ctl reaches fewer members than the leader does, it assumes that the others have space.
  const bool commits = members.satisfied(core::quorum_kind::write, answers)
                           ? members.satisfied(core::quorum_kind::write, stores)
                           : members.satisfied(core::quorum_kind::write, not_full);
  return commits && not_full(s.view.leader) ? "" : no_space_for_writes;
}

const char* level_name(health::level l) {
  if (l == health::level::healthy) return "healthy";
  return l == health::level::degraded ? "degraded" : "unavailable";
}

}  // namespace

const char* problem_of_follower(const std::string& state) {
  if (state == "replaced") return "came back with another data directory";
  if (state == "refuses") return "refuses what the leader sends";
  return state == "unreachable" ? "is not reached by the leader" : nullptr;
}

health assess(const survey& s) {
  health h{health::level::unavailable, outage_of(s), {}};
  const auto& members = s.view.members;
  for (const auto& [id, member] : members.nodes())
    if (auto problem = problem_of(s, id); !problem.empty()) h.problems[id] = std::move(problem);
  const auto up_to_date = members.nodes().size() - h.problems.size();
  for (const auto& [id, own] : s.answers) {
    if (!members.contains(id) || own.machine.problem.empty()) continue;
    auto& said = h.problems[id];
    absl::StrAppend(&said, said.empty() ? "" : "; it ", "reports: ", own.machine.problem);
  }
  if (!h.summary.empty()) return h;
  h.is = h.problems.empty() && !members.joint() ? health::level::healthy : health::level::degraded;
  h.summary = absl::StrCat("node ", s.view.leader.value, " leads, ", up_to_date, " of ",
                           members.nodes().size(), " members are up to date",
                           members.joint() ? ", a membership change is unfinished" : "");
  return h;
}

// A failure may quote what a machine threw, which must not add lines.
std::string health_text(const health& h) {
  auto text = absl::StrCat(level_name(h.is), ": ", printable_line(h.summary), "\n");
  for (const auto& [id, problem] : h.problems)
    absl::StrAppend(&text, h.groups ? "host " : "node ", id.value, " ", printable_line(problem),
                    "\n");
  if (h.groups)
    for (const auto& [name, problem] : *h.groups)
      absl::StrAppend(&text, "group ", absl::CHexEscape(absl::StrCat(name, " ", problem)), "\n");
  return text;
}

std::string health_json(const health& h) {
  auto problems = nlohmann::json::object();
  for (const auto& [id, problem] : h.problems)
    problems[absl::StrCat(id.value)] = readable_text(problem);
  nlohmann::json all = {
      {"health", level_name(h.is)}, {"summary", readable_text(h.summary)}, {"problems", problems}};
  if (h.groups) {
    auto& groups = all["groups"] = nlohmann::json::object();
    for (const auto& [name, problem] : *h.groups) groups[name] = readable_text(problem);
  }
  return json_text(all);
}

}  // namespace troupe::tools
