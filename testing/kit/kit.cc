#include "testing/kit/kit.h"

#include <cstdlib>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "testing/kit/compared_machine.h"
#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/cluster/scenario.h"
#include "testing/simulator/runner.h"

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;

class trial_guests final : public guests {
 public:
  explicit trial_guests(const machine_trial& trial) : trial_(trial) {}

  void adapt(scenario& plan, dice chance) override {
    rng_.seed(chance.any());
    plan.cluster.guest = [this](node_id id) { return machine_for(id); };
    plan.cluster.limits.under_way = leader_limits().under_way;
    // How much room a log needs depends on the program's commands and snapshots.
    plan.small_disks.clear();
    plan.mistakes = {};  // a node on a copied directory runs without the program's machine
  }

  void begin(const surroundings& where) override {
    where_.emplace(where);
    for (const auto id : where.nodes.ids())
      links_.push_back(where.nodes.link({node_id(300), 0}, id));
    actor_ = where.time.system().spawn([this](caf::event_based_actor* self) -> caf::behavior {
      self->send(self, caf::tick_atom_v);
      return {[this, self](caf::tick_atom) { on_tick(self); }};
    });
  }

  bool served() const override { return answered_at_ > calm_since_ && older_.empty(); }
  bool at_rest() const override {
    return std::ranges::all_of(where_->observer.seen().members.nodes(), [this](const auto& member) {
      return where_->nodes.is_up(member.first) &&
             where_->nodes.handle_of(member.first).metrics().machine.version == newest_;
    });
  }
  void inspect() override {}
  void leave() override {
    report();
    caf::anon_send_exit(std::exchange(actor_, {}), caf::exit_reason::kill);
    where_.reset();
    links_.clear();
  }
  uint64_t answers() const override { return answers_; }

 private:
  std::shared_ptr<machine> machine_for(node_id id) {
    const bool first = started_.insert(id).second;
    const bool calm = where_ && where_->calm;
    const bool older = trial_.older && !calm && (first || rng_() % 6 == 0);
    if (older)
      older_.insert(id);
    else
      older_.erase(id);
    return std::make_shared<compared_machine>(older ? trial_.older() : trial_.machine(), id,
                                              trial_.queries, history_);
  }

  void on_tick(caf::event_based_actor* self) {
    if (!where_) return;
    self->delayed_send(self, where_->chance.between(milliseconds(0), milliseconds(40)),
                       caf::tick_atom_v);
    report();
    if (!where_->calm) calm_since_ = where_->time.now();
    upgrade_one();
    if (where_->stopped || pending_ >= 8) return;
    propose m;
    for (auto n = rng_() % 3 + 1; n > 0; --n)
      m.commands.add(std::string(compared_machine::prefix) + trial_.command(rng_));
    m.patience = milliseconds(500) + 5 * where_->plan.slowest();
    ++pending_;
    self->request(where_->chance.one_of(links_), m.patience, m)
        .then([this](const outcome& o) { on_answer(o.code == raft_errc::none); },
              [this](const caf::error&) { on_answer(false); });
  }

  void on_answer(bool done) {
    --pending_;
    if (!done || !where_) return;
    ++answers_;
    answered_at_ = where_->time.now();
  }

  // A node that was killed starts again when its actors have exited.
  void upgrade_one() {
    auto& nodes = where_->nodes;
    if (restarting_ && !nodes.is_up(restarting_)) return nodes.start(restarting_);
    restarting_ = {};
    if (older_.empty() || !(where_->calm || where_->chance.chance(0.04))) return;
    const auto id = *std::next(older_.begin(), static_cast<long>(rng_() % older_.size()));
    if (nodes.is_up(id)) nodes.kill(restarting_ = id);
  }

  void report() {
    if (!history_->failure().empty()) where_->observer.complain(history_->failure());
  }

  const machine_trial& trial_;
  const machine_version newest_ = trial_.machine()->supported_versions().newest;
  const std::shared_ptr<replica_history> history_ = std::make_shared<replica_history>();
  std::mt19937_64 rng_{std::mt19937_64::default_seed};
  std::optional<surroundings> where_;
  std::vector<peer_actor> links_;
  caf::actor actor_;
  std::set<node_id> started_, older_;  // older: it runs that release
  node_id restarting_;
  uint64_t pending_ = 0, answers_ = 0;
  instant calm_since_, answered_at_;
};

}  // namespace
}  // namespace troupe::sim

namespace troupe {

absl::Status simulate_machine(const machine_trial& trial) {
  if (!trial.machine || !trial.command || trial.seeds == 0)
    return absl::InvalidArgumentError("a trial needs a machine, commands and seeds");
  sim::runner_options o;
  o.seeds = trial.seeds;
  if (const char* seed = std::getenv("TROUPE_SEED")) {
    if (!absl::SimpleAtoi(seed, &o.first) || o.first == 0)
      return absl::InvalidArgumentError("TROUPE_SEED must be a number above 0");
    o.seeds = 1;
  }
  const char* target = std::getenv("TEST_TARGET");
  o.replay = target != nullptr ? absl::StrCat("bazel test ", target, " --test_env=TROUPE_SEED=")
                               : "TROUPE_SEED=";
  o.each.guests = [&trial] { return std::make_unique<sim::trial_guests>(trial); };
  const auto summary = sim::run_seeds(o);
  if (summary.failed.empty()) return absl::OkStatus();
  const auto& [seed, why] = summary.failed.front();
  return absl::InternalError(
      absl::StrCat("seed ", seed, ": ", why, "\nreplay: ", sim::replay_command(o, seed)));
}

}  // namespace troupe
