#include "actors/operations/monitoring/cluster_view.h"

#include <algorithm>
#include <map>
#include <mutex>

#include "actors/operations/status/json_text.h"
#include "actors/operations/status/problem_summary.h"
#include "actors/operations/status/status_json.h"
#include "actors/protocol/board/status.h"
#include "actors/protocol/edge/weak_handle.h"

namespace troupe::monitoring {
namespace {

using json = nlohmann::json;
using answers = std::map<node_id, std::future<result<status>>>;

constexpr auto ask_timeout = std::chrono::milliseconds(300);
constexpr auto fresh = std::chrono::milliseconds(500);

json json_of(const core::quorum& q) {
  json children = json::array();
  for (const auto& c : q.children()) {
    json child = {{"weight", c.weight}, {"name", c.name}};
    if (const auto* voter = std::get_if<node_id>(&c.kind))
      child["voter"] = voter->value;
    else
      child["group"] = json_of(std::get<core::quorum>(c.kind));
    children.push_back(std::move(child));
  }
  return {{"elects", q.read_threshold()}, {"commits", q.write_threshold()}, {"children", children}};
}

json json_of(const status& s, const std::string& machine) {
  return {{"status", json::parse(public_status_json(s, machine))},
          {"write_times", s.write_times},
          {"sync_times", s.sync_times}};
}

answers ask_others(raft& node, const core::membership& members) {
  answers all;
  for (const auto& [id, member] : members.nodes())
    if (id != node.id()) all.emplace(id, node.status_of(id, ask_timeout));
  return all;
}

class cluster_view {
 public:
  cluster_view(const raft& node, std::string machine) : node_(node), machine_(std::move(machine)) {}

  std::string as_json() {
    const std::lock_guard lock(mutex_);
    if (auto node = node_.lock(); node && std::chrono::steady_clock::now() >= seen_at_ + fresh) {
      seen_ = look(*node);
      seen_at_ = std::chrono::steady_clock::now();
    }
    return seen_;
  }

 private:
  struct sighting {
    instant at;
    bool exact = false;  // or it was earlier
  };

  // A leader counts from its election for a follower that has not answered it yet.
  void note(const status& s) {
    const auto now = std::chrono::steady_clock::now();
    last_seen_[s.id] = {now, true};
    for (const auto& follower : s.replication) {
      const std::chrono::milliseconds silent(std::min<uint64_t>(follower.last_ack_ms, 1ULL << 40));
      const sighting told{now - silent, bool(follower.matched)};
      auto& known = last_seen_.try_emplace(follower.id, told).first->second;
      if (told.exact && (!known.exact || told.at > known.at)) known = told;
    }
  }

  std::string look(raft& here) {
    const auto until = std::chrono::steady_clock::now() + 2 * ask_timeout;
    const auto members = here.metrics().members;
    auto others = ask_others(here, members);
    json nodes = json::object();
    for (auto& [id, answer] : others) {
      auto& node = nodes[std::to_string(id.value)] = json::object();
      if (answer.wait_until(until) != std::future_status::ready) continue;
      if (const auto heard = answer.get(); heard.ok()) {
        note(heard.value);
        node = json_of(heard.value, "");
      }
    }
    const auto now = std::chrono::steady_clock::now();
    const auto own = status_of(*here.board(), now, here.config().timing);
    note(own);
    nodes[std::to_string(here.id().value)] = json_of(own, machine_);
    std::erase_if(last_seen_, [&](const auto& seen) { return !members.contains(seen.first); });
    for (const auto& [id, seen] : last_seen_)
      if (auto& node = nodes[std::to_string(id.value)]; node.empty())
        node = {{"silent_ms", (now - seen.at) / std::chrono::milliseconds(1)},
                {"at_least", !seen.exact}};
    json quorums = json::array();
    for (const auto& q : members.configs()) quorums.push_back(json_of(q));
    return json_text(
        {{"asked", here.id().value},
         {"nodes", nodes},
         {"quorums", quorums},
         {"time_bounds", std::vector<uint64_t>(std::begin(time_bounds), std::end(time_bounds))}});
  }

  const weak_handle<raft> node_;
  const std::string machine_;
  std::mutex mutex_;  // held while the members are asked
  std::string seen_ = "{}";
  instant seen_at_;
  std::map<node_id, sighting> last_seen_;
};

}  // namespace

std::string public_status_json(status s, const std::string& machine) {
  s.obstacle = summary_of_problem(s.obstacle);
  for (auto* text : {&s.state_lost, &s.machine.halted, &s.machine.problem})
    if (!text->empty()) *text = where_details_are;
  return status_json(s, machine);
}

std::function<std::string()> view_cluster(const raft& node, std::string machine) {
  const auto view = std::make_shared<cluster_view>(node, std::move(machine));
  return [view] { return view->as_json(); };
}

}  // namespace troupe::monitoring
