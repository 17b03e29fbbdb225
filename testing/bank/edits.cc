#include "testing/bank/edits.h"

#include <algorithm>
#include <map>
#include <set>

#include "actors/replicated_actor.h"
#include "testing/bank/actor_guests.h"
#include "testing/bank/deployment.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim::till {

struct sale {
  uint64_t token = 0;
  friend auto inspect(auto& f, sale& m) { return fields(f, m.token); }
};

// Every answer that any node has computed, by token.
thread_local std::map<uint64_t, std::set<int64_t>> computed;

// The state is the same in both releases, so no digest shows the change.
template <int64_t Fee>
struct with_fee {
  static constexpr std::string_view log_name = "till";
  using messages = types<sale>;
  int64_t cents = 0;

  int64_t on(const sale& m) { return *computed[m.token].insert((cents += 5) - Fee).first; }
  friend auto inspect(auto& f, with_fee& t) { return fields(f, t.cents); }
};

}  // namespace troupe::sim::till

TROUPE_MESSAGE_TYPES(430, troupe::sim::till::sale);

namespace troupe::sim {
namespace {

class edit_guests final : public actor_guests {
 public:
  edit_guests() : actor_guests(typed_state<till::with_fee<0>>::describe()) {
    till::computed.clear();
  }

  void adapt(scenario& plan, dice chance) override {
    actor_guests::adapt(plan, chance);
    plan.cluster.guest = [this](node_id id) { return releases_.make_machine(id); };
    // Each member must be able to keep up.
    plan.disk_hangs = false;
    plan.small_disks.clear();
    plan.cluster.limits.replication = {};
  }
  bool served() const override { return stage_ == stage::done; }
  bool at_rest() const override { return open_requests() == 0; }

 private:
  enum class stage : uint8_t { trouble, recovery, pause, rollout, verdict, done };

  cluster& nodes() const { return where().nodes; }
  dice& chance() const { return where().chance; }
  bool has_lasted(int seconds) const {
    return where().time.now() >= stage_began_ + std::chrono::seconds(seconds);
  }

  void attend(raft /*replica*/) override {}
  void start_clients() override {
    teller_ = open_handle(nodes().main());
    go_on();
  }

  void go_on() {
    if (stage_ == stage::done) return;
    call_after(std::chrono::milliseconds(100), [this] { go_on(); });
    for (const auto id : nodes().up()) look_at(id);
    if (const auto next = next_stage(); std::exchange(stage_, next) != next)
      stage_began_ = where().time.now();
    if (stage_ != stage::pause && stage_ < stage::verdict && open_requests() < 8)
      insist<int64_t>(
          teller_.address(), [](int64_t) {}, till::sale{++last_token_});
  }

  stage next_stage() {
    switch (stage_) {
      case stage::trouble:
        if (!where().calm) return stage_;
        replace_slow_disks();
        return stage::recovery;
      case stage::recovery:  // the operators' last orders take seconds
        return has_lasted(5) && actor_guests::served() ? plan_rollout() : stage_;
      case stage::pause:
        for (const auto id : waiting_)
          if (const auto* r = nodes().replica_of(nodes().main(), id))
            caf::anon_send(r->handle().server(), admin_request{.command = snapshot_now{id}});
        return has_lasted(1) ? stage::rollout : stage_;
      case stage::rollout:
        for (; !waiting_.empty() && chance().chance(pace_); waiting_.pop_back())
          releases_.deploy(nodes(), waiting_.back(), release::second);
        return waiting_.empty() && has_lasted(2) ? stage::verdict : stage_;
      default:
        if (!has_lasted(6)) return stage_;
        if (has_changed_answer() && !is_noticed_) complain("an answer has changed unnoticed");
        return stage::done;
    }
  }

  stage plan_rollout() {
    for (const auto& [id, member] : where().observer.seen().members.nodes())
      if (chance().chance(0.85)) waiting_.push_back(id);
    pace_ = chance().chance(0.5) ? 1 : 0.3;
    return chance().chance(0.5) ? stage::pause : stage::rollout;
  }

  static bool has_changed_answer() {
    return std::ranges::any_of(till::computed, [](const auto& of) { return of.second.size() > 1; });
  }

  void look_at(node_id id) {
    const auto* r = nodes().replica_of(nodes().main(), id);
    if (r == nullptr) return;
    const auto m = r->metrics();
    if (!m.is_program_refused && m.machine.problem.find("results") == std::string::npos) return;
    is_noticed_ = true;
    if (!has_changed_answer()) complain("a false alarm: " + m.machine.halted + m.machine.problem);
    if (releases_.at(id) == release::first)
      return check_good_release_runs(nodes(), nodes().main(), id);
    if (m.is_program_refused) releases_.deploy(nodes(), id, release::first);
  }

  deployment releases_{{&program(), &typed_state<till::with_fee<1>>().description()}};
  stage stage_ = stage::trouble;
  instant stage_began_;
  std::vector<node_id> waiting_;  // for the new release
  double pace_ = 1;
  bool is_noticed_ = false;
  caf::actor teller_;
  uint64_t last_token_ = 0;
};

}  // namespace

std::unique_ptr<guests> edited_releases() { return std::make_unique<edit_guests>(); }

}  // namespace troupe::sim
