#include "testing/redis/visitors.h"

#include <algorithm>
#include <deque>
#include <optional>

#include "actors/exactly_once.h"
#include "testing/redis/broadcast.h"
#include "testing/redis/history.h"
#include "testing/redis/locks.h"
#include "testing/redis/queue.h"
#include "testing/redis/twin.h"
#include "testing/redis/variety.h"
#include "testing/simulator/cluster/scenario.h"
#include "tools/node/gateway/lua_runner.h"

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;

class visitors final : public guests {
 public:
  void prepare(caf::actor_system_config& config) override { connections::load(config); }

  void adapt(scenario& plan, dice chance) override {
    plan.cluster.guest = [this](node_id node) { return machine_for(node); };
    // With little under way at slow disks, nearly all clients would be refused.
    if (!plan.slow_disks.empty()) plan.cluster.limits.under_way = leader_limits().under_way;
    // Where all nodes of a quorum have just started again, none of them knows the time.
    if (plan.crashes == duration(0) && plan.disk_faults == duration(0)) choose_clocks(plan, chance);
  }

  void begin(const surroundings& where) override {
    where_.emplace(where);
    gateways_.emplace(where.time, where.net, where.nodes, invited_, 5 * where.plan.slowest(),
                      milliseconds(where.chance.chance(0.8) ? 1000 : 0));
    later_.emplace(where.time.system());
    habits_.push_back(std::make_unique<history>(where.observer, where.plan.reads));
    habits_.push_back(std::make_unique<locks>(where.observer, inexactness(where.plan)));
    habits_.push_back(std::make_unique<queue>(where.observer, "mail", /*keeps=*/false));
    habits_.push_back(std::make_unique<queue>(where.observer, "jobs", /*keeps=*/true));
    habits_.push_back(std::make_unique<broadcast>(where.observer));
    habits_.push_back(std::make_unique<variety>(where.observer));
    for (auto count = where.chance.between(3, 6); count > 0; --count)
      go_on(clients_.emplace_back(count, where.nodes.ids(), *gateways_, *later_, where.chance));
  }

  bool served() const override {
    return std::ranges::all_of(habits_,
                               [&](const auto& h) { return h->worked_at() > calm_since_; });
  }
  bool at_rest() const override {
    const auto& nodes = where_->nodes;
    if (busy_ != 0 || nodes.leading().size() != 1) return false;
    const auto leader = nodes.leading().front();
    const auto members = nodes.members_at(leader);
    return std::ranges::all_of(members.nodes(), [&](const auto& member) {
      return nodes.machine_of(member.first).reached() == nodes.machine_of(leader).reached();
    });
  }

  void inspect() override {
    const auto leader = where_->nodes.leading().front();
    const auto members = where_->nodes.members_at(leader);
    const auto left = [&](const std::string& key) {
      auto list = machines_.at(leader)->list(key);
      for (const auto& [id, member] : members.nodes())
        if (machines_.at(id)->list(key) != list)
          complain("n" + std::to_string(id.value) + " has another list at " + key +
                   " than the leader");
      return list;
    };
    for (const auto& h : habits_) h->inspect(left);
  }

  void leave() override {
    later_.reset();
    clients_.clear();
  }

  uint64_t answers() const override { return done_; }

 private:
  // The clocks of some nodes are wrong by an hour, as long as a majority has right ones.
  static void choose_clocks(scenario& plan, dice& chance) {
    constexpr int64_t hour = 3'600'000;
    auto& c = plan.cluster;
    if (plan.operators != 0 || !c.quorum.children().empty()) return;
    const auto voters = c.voters == 0 ? c.nodes : c.voters;
    for (auto wrong = (voters - 1) / 2; wrong > 0; --wrong)
      c.clock_errors_ms[node_id(chance.between(1, voters))] = chance.chance(0.5) ? hour : -hour;
  }

  // How far the time of the log may be from true time. Where a clock is wrong, the others' messages
  // tell the time.
  static duration inexactness(const scenario& plan) {
    const auto& w = plan.weather_;
    const duration usual = milliseconds(20);
    if (plan.cluster.clock_errors_ms.empty()) return usual;
    return usual + (w.long_delay == 0 ? w.delay_max : w.long_delay_max);
  }

  // The first nodes start before begin() is called.
  std::shared_ptr<machine> machine_for(node_id node) {
    const auto& links = invited_[node] = {};
    machines_[node] = std::make_shared<twin>(node, links.invited, links.gauge,
                                             kv::services{links.feed, nullptr, scripts_}, answers_,
                                             [this](const std::string& why) { complain(why); });
    return exactly_once(machines_[node], kv::version_1);
  }

  void complain(const std::string& why) { where_->observer.complain("redis clients: " + why); }

  // With slow disks there is time for few commands after the last fault.
  habit& next_habit(dice& chance) {
    std::vector<habit*> unproven;
    for (const auto& h : habits_)
      if (where_->calm && h->worked_at() <= calm_since_) unproven.push_back(h.get());
    return unproven.empty() ? *chance.one_of(habits_) : *chance.one_of(unproven);
  }

  void go_on(redis_client& who) {
    if (!where_->calm) calm_since_ = where_->time.now();
    if (where_->stopped) return;
    who.wait(who.chance().between(milliseconds(1), milliseconds(40)), [this, &who] {
      ++busy_;
      next_habit(who.chance()).begin(who, [this, &who] {
        --busy_;
        ++done_;
        go_on(who);
      });
    });
  }

  std::optional<surroundings> where_;
  sim::answers answers_{{}, turns([this](const std::string& why) { complain(why); })};
  gateways::invited invited_;
  const std::shared_ptr<kv::script_runner> scripts_ = redis::make_lua_runner();
  std::map<node_id, std::shared_ptr<twin>> machines_;
  std::optional<gateways> gateways_;
  std::optional<later> later_;
  std::vector<std::unique_ptr<habit>> habits_;
  std::deque<redis_client> clients_;
  instant calm_since_;
  uint64_t busy_ = 0, done_ = 0;
};

}  // namespace

std::unique_ptr<guests> redis_clients() { return std::make_unique<visitors>(); }

}  // namespace troupe::sim
