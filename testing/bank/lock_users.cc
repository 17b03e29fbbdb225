#include "testing/bank/lock_users.h"

#include <set>

#include "testing/bank/actor_guests.h"
#include "testing/simulator/cluster/scenario.h"
#include "tools/examples/locks.h"

namespace troupe::sim {
namespace {

class lock_guests final : public actor_guests {
 public:
  lock_guests() : actor_guests(typed_state<locks::service>::describe()) {}

  void adapt(scenario& plan, dice chance) override {
    actor_guests::adapt(plan, chance);
    plan.trouble *= 2;  // sessions last for seconds
  }
  bool at_rest() const override { return users_.empty(); }

 private:
  void start_clients() override {
    for (int process = 0; process < 3; ++process) start_user(open_handle(where().nodes.main()));
    replace_slow_disks_when_calm();
  }
  void attend(raft /*replica*/) override {}

  // No session survives while a write takes a large part of its timeout.
  void replace_slow_disks_when_calm() {
    if (where().calm) return replace_slow_disks();
    call_after(std::chrono::milliseconds(50), [this] { replace_slow_disks_when_calm(); });
  }

  void start_user(const caf::actor& handle) {
    if (where().stopped) return;
    const auto started =
        system().spawn([this, handle](caf::event_based_actor* self) { return user(self, handle); });
    users_.insert(keep(started).id());
  }

  caf::behavior user(caf::event_based_actor* self, const caf::actor& handle) {
    self->set_error_handler([this, self, handle](const caf::error& e) {
      if (e == raft_errc::read_only) {
        quit_user(self);
        return call_after(std::chrono::milliseconds(100), [this, handle] { start_user(handle); });
      }
      if (e != raft_errc::unreachable) complain("a client got " + to_text(e));
      end_user(self, handle);
    });
    self->send(handle, locks::acquire{"door"});
    return {[this, self](const locks::granted& m) {
              on_granted(self->id(), m.token);
              // Some hold it for longer than a session lasts without a report.
              const std::chrono::milliseconds longest(where().chance.chance(0.03) ? 6000 : 60);
              self->delayed_send(self, where().chance.between(duration(0), longest),
                                 caf::tick_atom_v);
            },
            [this, self, handle](caf::tick_atom) { let_go(self, handle); }};
  }

  void on_granted(caf::actor_id to, uint64_t token) {
    count_answer();
    if (std::exchange(holder_, to) != 0) complain("the lock has two holders");
    if (token <= std::exchange(token_, token)) complain("a token is not greater than the last");
  }

  void let_go(caf::event_based_actor* self, const caf::actor& handle) {
    if (!where().calm && where().chance.chance(0.02)) {
      caf::anon_send_exit(handle, caf::exit_reason::kill);
      return end_user(self, open_handle(where().nodes.main()));
    }
    if (where().stopped || where().chance.chance(0.2)) return end_user(self, handle);
    holder_ = 0;
    self->send(handle, locks::release{"door"});
    self->send(handle, locks::acquire{"door"});
  }

  void end_user(caf::event_based_actor* self, const caf::actor& handle_of_next) {
    quit_user(self);
    start_user(handle_of_next);
  }

  void quit_user(caf::event_based_actor* self) {
    if (holder_ == self->id()) holder_ = 0;
    users_.erase(self->id());
    self->quit();
  }

  std::set<caf::actor_id> users_;
  caf::actor_id holder_ = 0;
  uint64_t token_ = 0;
};

}  // namespace

std::unique_ptr<guests> lock_users() { return std::make_unique<lock_guests>(); }

}  // namespace troupe::sim
