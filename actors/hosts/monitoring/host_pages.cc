// The pages of a host of groups. They come from the boards of its replicas, and only /may-stop
// waits for an actor.
#include <algorithm>
#include <mutex>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/hosts/all_groups.h"
#include "actors/hosts/group_health.h"
#include "actors/hosts/host_vitals.h"
#include "actors/hosts/kind_monitor.h"
#include "actors/hosts/monitoring/outage_watch.h"
#include "actors/hosts/placement/announcement_json.h"
#include "actors/operations/monitoring/page_content.h"
#include "actors/operations/monitoring/stall_detector.h"
#include "actors/operations/status/json_text.h"
#include "actors/operations/status/problem_summary.h"
#include "actors/prometheus/host_metrics.h"
#include "actors/protocol/edge/weak_handle.h"
#include "actors/protocol/messages/version.h"
#include "storage/try.h"

namespace troupe {
namespace monitoring {
namespace {

using json = nlohmann::json;

constexpr char host_page[] =
#include "actors/hosts/monitoring/host_page.html.inc"
    ;

constexpr size_t max_shown_groups = 200;
constexpr std::chrono::milliseconds survey_lifetime(500);

struct survey {
  instant at;
  host_addresses hosts;
  std::set<node_id> answering;
  storage::group_storage::usage disk;
  std::vector<group_health> groups;  // worst first
  std::string why_unready;
  json placement;  // null unless the hosts manage themselves
  json entities;   // null if it has none
};

// The text of a failed start, or of a reported problem, may be the program's from its first word.
std::string public_problem(const group_health& g) {
  if (g.state == group_state::failed) return absl::StrCat("it has failed; ", where_details_are);
  if (g.state != group_state::degraded) return summary_of_problem(g.problem);
  return g.own_problem.empty() ? g.problem
                               : absl::StrCat("it reports a problem; ", where_details_are);
}

json public_placement(proto::Announcement last) {
  for (auto& stuck : *last.mutable_stuck()) stuck.set_why(summary_of_problem(stuck.why()));
  return planning::json_of(last);
}

json group_json(const group_health& g) {
  json voters = json::array();
  for (const auto id : g.voters) voters.push_back(id.value);
  return {{"name", g.name},
          {"kind", g.kind},
          {"state", name_of(g.state)},
          {"problem", readable_text(g.problem)},
          {"leader_id", g.leader.value},
          {"voters", std::move(voters)},
          {"asleep", g.is_asleep},
          {"applied_index", g.applied.value},
          {"lag", g.lag}};
}

// Those that do not answer come first.
json hosts_in(const survey& s) {
  std::map<node_id, size_t> replicas, leads;
  for (const auto& g : s.groups) {
    ++leads[g.leader];
    for (const auto id : g.voters) ++replicas[id];
  }
  json all = json::array();
  for (const bool answers : {false, true})
    for (const auto& [id, address] : s.hosts)
      if (s.answering.contains(id) == answers)
        all.push_back({{"id", id.value},
                       {"address", address},
                       {"answers", answers},
                       {"replicas", replicas[id]},
                       {"leads", leads[id]}});
  return all;
}

class host_source final : public page_source {
 public:
  host_source(const group_host& host, group_series series)
      : host_(host), id_(host.id()), series_(series) {}

  // Time is counted in calls, as in stall_detector.
  void look_for_stalls() override {
    if (has_outage()) current();  // so that a rare probe gets a recent answer
    const auto v = vitals();
    const std::lock_guard lock(stalls_mutex_);
    const bool is_same = std::exchange(next_pulse_, v.next_pulse) == v.next_pulse;
    stall_detector::extend(stalls_.server,
                           is_same && v.next_pulse < std::chrono::steady_clock::now());
    stall_detector::extend(stalls_.disk, v.disk_hangs);
  }

  std::string why_unhealthy() override {
    auto why = host_fault(unhealthy_after);
    if (why.empty()) why = hung_replica();
    return why.empty() ? summary_of_problem(vitals().worker_failure) : why;
  }

  std::string why_unready() override {
    const auto why = host_fault(unready_after);
    return why.empty() ? current()->why_unready : why;
  }

  void add_metrics(exposition& to) override {
    if (const auto host = host_.lock()) add_host_metrics(*host, series_, to);
  }

  std::string status_as_json(const std::string& unready) override {
    return json_text(describe("", SIZE_MAX, unready));
  }

  // The query is a part of the names that are wanted.
  std::string view_as_json(std::string_view query, const std::string& unready) override {
    return json_text(describe(query, max_shown_groups, unready));
  }

  // Asks all hosts, so that the answer is not older than the question.
  std::string why_needed() const {
    const auto host = host_.lock();
    if (!host) return "";
    const auto found = survey_all(host_vitals::parts_of(*host).admin(std::chrono::seconds(4)));
    return found.hosts.has_answered(id_) ? troupe::why_needed(found, id_)
                                         : "the host does not list its groups in time";
  }

 private:
  host_vitals vitals() const {
    const auto host = host_.lock();
    return host ? host_vitals::of(*host) : host_vitals{.has_exited = true};
  }

  std::string host_fault(const stalls& limits) {
    const auto v = vitals();
    if (!v.failure.empty()) return absl::StrCat("the host has failed; ", where_details_are);
    if (v.has_exited || v.is_stopping) return "the host is stopping";
    const std::lock_guard lock(stalls_mutex_);
    return stall_beyond(limits, stalls_);
  }

  // Only a restart of the process ends a handler that hangs.
  std::string hung_replica() const {
    const auto host = host_.lock();
    if (!host) return "";
    const auto hang_of = [](const metrics& m) { return m.hang; };
    for (const auto& r : host_vitals::replicas_of(*host))
      if (const auto why = r.node.ok() ? r.node->board()->read(hang_of) : ""; !why.empty())
        return r.record.name() + ": " + summary_of_problem(why);
    return "";
  }

  bool has_outage() {
    const std::lock_guard lock(survey_mutex_);
    return outages_.is_active();
  }

  // Reading thousands of boards takes milliseconds, so all requests of a moment share one survey.
  std::shared_ptr<const survey> current() {
    const std::lock_guard lock(survey_mutex_);
    const auto host = host_.lock();
    if (host && std::chrono::steady_clock::now() >= survey_->at + survey_lifetime)
      survey_ = std::make_shared<survey>(take_survey(*host));
    return survey_;
  }

  survey take_survey(const group_host& host) {
    survey s{.at = std::chrono::steady_clock::now(), .hosts = host.hosts(), .disk = host.disk()};
    for (const auto& [id, address] : s.hosts)
      if (host.reaches(id)) s.answering.insert(id);
    if (const auto last = host_vitals::announcement_of(host)) s.placement = public_placement(*last);
    if (const auto entities = host_vitals::monitor_of(host))
      s.entities = json::parse(entities->json());
    s.groups = host_vitals::health_of(host);
    for (auto& g : s.groups) g.problem = public_problem(g);
    s.why_unready = judge_readiness(host, s);
    std::ranges::sort(s.groups, is_worse);
    return s;
  }

  std::string judge_readiness(const group_host& host, const survey& s) {
    const auto& parts = host_vitals::parts_of(host);
    const auto down_everywhere = outages_.update(
        parts, std::ranges::count(s.groups, group_state::unavailable, &group_health::state) != 0);
    if (s.disk.full) return "the disk is full";
    if (auto why = parts.why_unplaced(); !why.empty()) return why;
    if (s.groups.empty() && 2 * s.answering.size() <= s.hosts.size())
      return absl::StrCat("it has no group, and only ", s.answering.size(), " of ", s.hosts.size(),
                          " hosts answer");
    return readiness_.update(s.groups, s.at, down_everywhere);
  }

  json describe(std::string_view name_part, size_t max_groups, const std::string& unready) {
    const auto s = current();
    json groups = json::array();
    std::map<std::string, size_t> counts;
    size_t matches = 0;
    for (const auto& g : s->groups) {
      ++counts[name_of(g.state)];
      if (g.name.find(name_part) != std::string::npos && matches++ < max_groups)
        groups.push_back(group_json(g));
    }
    return {{"id", id_.value},
            {"version", version},
            {"unready", readable_text(unready)},
            {"disk",
             {{"free_bytes", s->disk.free == no_bound ? json() : json(s->disk.free.value)},
              {"takes_writes", !s->disk.full}}},
            {"hosts", hosts_in(*s)},
            {"placement", s->placement},
            {"entities", s->entities},
            {"counts", counts},
            {"matches", matches},
            {"groups", std::move(groups)}};
  }

  const weak_handle<group_host> host_;
  const node_id id_;
  const group_series series_;

  std::mutex stalls_mutex_;
  stalls stalls_;
  instant next_pulse_;

  std::mutex survey_mutex_;
  host_readiness readiness_;
  outage_watch outages_;
  std::shared_ptr<const survey> survey_ = std::make_shared<survey>();
};

}  // namespace
}  // namespace monitoring

absl::StatusOr<status_pages> status_pages::of(const group_host& host, status_page_options options) {
  auto source = std::make_shared<monitoring::host_source>(
      host, options.group_metrics ? group_series::each : group_series::none);
  TROUPE_TRY_LET(auto pages, monitoring::make_content(
                                 {host.id(),
                                  caf::actor_cast<caf::actor>(host.server()),
                                  source,
                                  monitoring::host_page,
                                  {"/healthz"},
                                  std::move(options),
                                  {{"/may-stop", [source] { return source->why_needed(); }}}}));
  return status_pages(std::move(pages));
}

}  // namespace troupe
