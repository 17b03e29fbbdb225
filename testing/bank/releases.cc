#include "testing/bank/releases.h"

#include <array>

#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/call_courier.h"
#include "actors/programs/typed_front.h"
#include "actors/protocol/board/status.h"
#include "actors/replicated/couriers.h"
#include "proto/trace.h"
#include "testing/bank/actor_guests.h"
#include "testing/bank/deployment.h"
#include "testing/bank/release_programs.h"
#include "testing/bank/side_actor.h"
#include "testing/simulator/cluster/scenario.h"
#include "testing/simulator/losses.h"
#include "tools/ctl/report/health.h"

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

class release_guests final : public actor_guests {
 public:
  release_guests() : actor_guests(typed_state<shop::second_release>::describe()) {
    witness_.complain = [this](const std::string& why) { complain(why); };
    shop::the_witness = &witness_;
  }
  ~release_guests() override { shop::the_witness = nullptr; }

  void adapt(scenario& plan, dice chance) override {
    actor_guests::adapt(plan, chance);
    plan.cluster.guest = [this](node_id id) { return releases_.make_machine(id); };
    // Health is not green with these.
    plan.disk_hangs = false;
    plan.small_disks.clear();
    plan.cluster.limits.replication = {};  // with a tiny window, a follower may never catch up
    uses_fees_ = chance.chance(0.5);
  }
  bool served() const override { return stage_ == stage::done; }
  bool at_rest() const override { return pending_ == 0; }

 private:
  // The stages from `recovery` on come after the simulation's own faults.
  enum class stage : uint8_t {
    founding,
    trouble,
    recovery,
    canary,
    rollback,
    removal,
    remedy,
    drain,
    done
  };

  cluster& nodes() const { return where().nodes; }
  dice& chance() const { return where().chance; }
  instant now() const { return where().time.now(); }

  void start_clients() override {
    bank_links_ = links_to(nodes().main());
    teller_ = open_handle(nodes().main());
    old_teller_ = open_handle(nodes().main(), typed_state<shop::old_client>::describe());
    const auto attend_branch = [this](raft node) {
      keep(caf::actor_cast<caf::actor>(node.server()));
      node.extension<call_targets>().add("bank", [links = bank_links_] { return links; });
      attach_couriers(system(), node, typed_state<shop::branch>::describe(), nullptr);
    };
    branch_.emplace(nodes(), typed_state<shop::branch>::describe(), attend_branch);
    copy_.emplace(nodes(), typed_state<shop::branch>::describe(), attend_branch);
    begin_life(nullptr);
    clerk_ = open_branch(*branch_);
    start_holder();
    go_on();
  }

  void attend(raft replica) override {
    replica.extension<call_targets>().add("branch", finder_of(*branch_));
    attach_couriers(system(), replica, releases_.program_at(replica.id()), nullptr);
  }

  void go_on() {
    if (stage_ == stage::done) return;
    call_after(milliseconds(100), [this] { go_on(); });
    check_good_releases_run();
    if (stage_ != stage::founding && stage_ < stage::drain) send_requests();
    const bool is_green = is_healthy();
    if (const auto next = next_stage(is_green); next != stage_) {
      TROUPE_EVENT(debug) << "SIM the releases are at stage " << static_cast<int>(next);
      stage_ = next;
      stage_began_ = now();
      deposits_in_stage_ = 0;
    }
  }

  stage next_stage(bool is_green) {
    switch (stage_) {
      case stage::founding:
        if (where().calm) replace_slow_disks();
        return has_agreed_on_types(nodes(), nodes().main()) ? stage::trouble : stage_;
      case stage::trouble:
        return where().calm ? end_trouble() : make_trouble();
      case stage::recovery:  // the operators' last orders take seconds
        return is_green && now() > stage_began_ + seconds(4) ? deploy_canary() : stage_;
      case stage::canary:
        if (deposits_in_stage_ < 5 || now() < stage_began_ + seconds(2)) return stage_;
        releases_.deploy_everywhere(nodes(), release::second);
        return stage::rollback;
      case stage::rollback:
        if (!is_green) return stage_;
        branch_->remove();
        return stage::removal;
      case stage::removal:
        return is_green || !reports_stall_ ? stage_ : stage::remedy;
      case stage::remedy:
        fail_calls();
        if (!is_green) return stage_;
        begin_life(backup_);
        return stage::drain;
      default:
        return is_drained() && is_green ? stage::done : stage_;
    }
  }

  // -- releases --

  stage deploy_canary() {
    std::vector<node_id> spare;
    for (const auto id : where().observer.seen().members.voters())
      if (can_lose(nodes(), where().observer.seen(), id)) spare.push_back(id);
    if (spare.empty()) return stage::rollback;
    releases_.deploy_faulty(nodes(), chance().one_of(spare));
    return stage::canary;
  }

  // Once a fee is sent, the cluster may have taken it.
  void check_good_releases_run() {
    for (const auto id : nodes().up()) {
      const bool is_good = releases_.at(id) == release::second ||
                           (releases_.at(id) == release::first && !has_sent_fee_);
      if (is_good) check_good_release_runs(nodes(), nodes().main(), id);
    }
  }

  // As `ctl health` judges. The members have had one round to apply what was committed.
  bool is_healthy() {
    const auto leader = nodes().leader_of(nodes().main());
    tools::survey found;
    for (const auto id : nodes().up())
      if (const auto* r = nodes().replica_of(nodes().main(), id))
        found.answers[id] = status_of(*r->handle().board(), now(), r->handle().config().timing);
    found.confirmed = committed_;
    for (const auto& [id, own] : found.answers) committed_ = std::max(committed_, own.applied);
    if (!found.answers.contains(leader)) return false;
    found.view = found.answers.at(leader);
    reports_stall_ = found.view.machine.problem.starts_with("calls to branch");
    const auto verdict = tools::assess(found);
    TROUPE_EVENT(debug) << "SIM " << tools::health_text(verdict);
    if (verdict.is != tools::health::level::healthy) return false;
    for (const auto& [id, member] : found.view.members.nodes())
      if (releases_.is_faulty_at(id))
        complain("health is green although a member has a faulty release");
    return true;
  }

  // -- faults --

  stage make_trouble() {
    if (chance().chance(0.15)) releases_.deploy_at_random(nodes());
    if (chance().chance(0.2) && branch_->exists() && has_named_life())
      backup_ = branch_->take_backup();
    if (chance().chance(0.06)) begin_life(chance().chance(0.7) ? backup_ : nullptr);
    if (chance().chance(0.02)) branch_->remove();
    if (chance().chance(0.03)) fail_calls();
    if (chance().chance(0.05) && backup_) run_copy();
    return stage_;
  }

  stage end_trouble() {
    replace_slow_disks();
    releases_.deploy_everywhere(nodes(), release::second);
    copy_->remove();
    if (!branch_->exists()) begin_life(backup_);
    return stage::recovery;
  }

  // A backup from before a life has its identity cannot tell which of its calls were delivered. The
  // branch stores the identity within milliseconds after its first call.
  bool has_named_life() const {
    return first_call_at_ && now() > *first_call_at_ + milliseconds(200);
  }

  void begin_life(const side_actor::backup& from) {
    first_call_at_.reset();
    if (const auto begun = branch_->begin_life(from); !begun.ok()) complain(begun.ToString());
  }

  // As for staging, but with the real bank as its target.
  void run_copy() {
    if (const auto begun = copy_->begin_life(backup_); !begun.ok())
      return complain(begun.ToString());
    if (!copy_clerk_) copy_clerk_ = open_branch(*copy_);
    caf::anon_send(copy_clerk_, shop::pay{++last_token_});
  }

  void fail_calls() {
    caf::anon_send(chance().one_of(bank_links_),
                   propose{{}, only({own_request::fail_calls{}, "branch"})});
  }

  // -- clients --

  static server_rotation::finder finder_of(const side_actor& side) {
    return [&side] { return std::vector{side.server()}; };
  }
  caf::actor open_branch(const side_actor& side) {
    return keep(front::start(system(), with_program(typed_state<shop::branch>::describe(),
                                                    {.servers = {side.server()},
                                                     .timeout = std::chrono::hours(1),
                                                     .attempt_timeout = milliseconds(300),
                                                     .session = ++last_token_,
                                                     .find_servers = finder_of(side)})));
  }

  template <class Message>
  void ask(const caf::actor& handle, Message m, std::function<void(caf::expected<int64_t>)> then) {
    ++pending_;
    const auto on_answer = [this, then](caf::expected<int64_t> answer) {
      --pending_;
      then(std::move(answer));
    };
    keep(system().spawn([handle, m, on_answer](caf::event_based_actor* self) {
      self->request(handle, caf::infinite, m)
          .then([on_answer](int64_t n) { on_answer(n); },
                [on_answer](const caf::error& e) { on_answer(e); });
    }));
  }

  void send_requests() {
    if (pending_ >= 32) return;
    const auto on_deposit = [this](const caf::expected<int64_t>& answer) {
      if (answer) {
        count_answer();
        ++deposits_in_stage_;
      } else if (answer.error() != raft_errc::read_only) {
        complain("a deposit gets " + to_text(answer.error()));
      }
    };
    const auto ignore = [](const caf::expected<int64_t>&) {};
    ask(teller_, shop::deposit_with_fee{5}, on_deposit);
    ask(old_teller_, shop::deposit_of_old_client{7}, on_deposit);
    if (uses_fees_ && chance().chance(0.05)) {
      has_sent_fee_ = true;
      ask(teller_, shop::deposit_with_fee{5, 2, 3}, ignore);
    }
    if (stage_ != stage::remedy) ask(teller_, shop::pay{++last_token_}, ignore);
    if (!branch_->exists()) return;
    ask(clerk_, shop::pay{++last_token_}, [this, born_at = branch_->born_at()](const auto& answer) {
      if (answer && born_at == branch_->born_at() && !first_call_at_) first_call_at_ = now();
    });
  }

  void start_holder() {
    TROUPE_EVENT(debug) << "SIM a new client asks for the lock";
    granted_at_.reset();
    keep(system().spawn([this](caf::event_based_actor* self) -> caf::behavior {
      self->set_error_handler([this, self](const caf::error&) {
        self->quit();
        call_after(milliseconds(10), [this] { start_holder(); });
      });
      self->send(clerk_, shop::acquire{});
      return {[this](const shop::granted&) { granted_at_ = now(); }};
    }));
  }

  // No call is made any more, so those that are open only become fewer.
  bool is_drained() {
    TROUPE_EVENT(debug) << "SIM " << pending_ << " requests and " << open_calls_[0] << " + "
                        << open_calls_[1] << " calls are open";
    if (pending_ != 0) return false;
    if (open_calls_ == std::array<int64_t, 2>{0, 0}) return granted_at_ >= branch_->born_at();
    ask(teller_, shop::open_calls{}, [this](const auto& n) { open_calls_[0] = n ? *n : -1; });
    ask(clerk_, shop::open_calls{}, [this](const auto& n) { open_calls_[1] = n ? *n : -1; });
    return false;
  }

  shop::witness witness_;
  deployment releases_{{&typed_state<shop::first_release>().description(),
                        &typed_state<shop::second_release>().description(),
                        &typed_state<shop::release_with_moved_field>().description(),
                        &typed_state<shop::release_with_renamed_timer>().description()}};
  bool uses_fees_ = false, has_sent_fee_ = false;

  stage stage_ = stage::founding;
  instant stage_began_;
  uint64_t deposits_in_stage_ = 0;
  log_index committed_;
  bool reports_stall_ = false;

  std::optional<side_actor> branch_, copy_;
  side_actor::backup backup_;
  std::optional<instant> first_call_at_;  // of the branch's present life

  std::vector<peer_actor> bank_links_;
  caf::actor teller_, old_teller_, clerk_, copy_clerk_;
  uint64_t pending_ = 0, last_token_ = 0;
  std::optional<instant> granted_at_;
  std::array<int64_t, 2> open_calls_{-1, -1};  // of bank and branch
};

}  // namespace

std::unique_ptr<guests> program_releases() { return std::make_unique<release_guests>(); }

}  // namespace troupe::sim
