// What the guests share whose machine is a replicated actor.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/programs/description/actor_description.h"
#include "actors/programs/sessions/front.h"
#include "actors/raft.h"
#include "testing/redis/later.h"
#include "testing/simulator/cluster/cluster.h"
#include "testing/simulator/guests.h"

namespace troupe::sim {

class actor_guests : public guests {
 public:
  void adapt(scenario& plan, dice chance) override;
  void begin(const surroundings& where) final;
  bool served() const override { return answered_at_ > calm_since_; }
  void inspect() override {}
  void leave() final;
  uint64_t answers() const final { return answers_; }

  static constexpr const char* expected_error = "as asked";

 protected:
  // `program` outlives the nodes.
  explicit actor_guests(const actor_description& program) : program_(program) {}

  // In place of adapt(), for hosts whose two groups call each other.
  void adapt_to_two_groups(scenario& plan, dice chance);
  virtual void start_clients() = 0;
  // Once for each start of a replica.
  virtual void attend(raft replica) = 0;
  // Unlike inspect(), it is called after the further groups of hosts have come to rest too.
  virtual void inspect_all_groups() {}

  // Whether a handler may give this error.
  virtual bool is_expected(const std::string& error) const {
    return error.find(expected_error) != std::string::npos;
  }
  // Until a shard does, every replica would run the handlers when it applies the log.
  bool logs_outcomes(const group& shard) const;

  const surroundings& where() const { return where_.value(); }
  caf::actor_system& system() const { return where().time.system(); }
  const actor_description& program() const { return program_; }
  // False when the guests have left. The nodes outlive them.
  std::shared_ptr<const bool> presence() const { return present_; }
  void complain(const std::string& why) const;
  void count_answer();
  void call_after(duration delay, std::function<void()> what) const;
  // The new disks are much quicker than the shortest lease, or a healthy leader would step down.
  void replace_slow_disks() const;

  // The actor is killed when the guests leave.
  caf::actor keep(caf::actor a) { return actors_.emplace_back(std::move(a)); }
  std::vector<peer_actor> links_to(const group& g) const;
  // As `connect` returns it. Its requests wait through all faults but a full disk.
  caf::actor open_handle(const group& g) { return open_handle(g, program_); }
  caf::actor open_handle(const group& g, const actor_description& of_client) {
    return open_handle(links_to(g), of_client);
  }
  caf::actor open_handle(std::vector<peer_actor> servers, const actor_description& of_client);
  // `shards` has the servers of each.
  caf::actor open_entities(const std::vector<std::vector<peer_actor>>& shards,
                           const actor_description& of_client);
  // These two are for shards that are the hosts' groups, in their order.
  caf::actor_addr open_two_shards(const actor_description& of_client);
  void add_shards_as_call_targets(raft replica, size_t count) const;
  front::options next_front_options(const actor_description& of_client);

  // Repeats a request that a full disk has refused, or a new shard that has not heard all hosts yet
  // and so takes no rows. Any other error is a failure of the seed, unless it `is_expected`.
  template <class Result>
  void insist(const caf::actor_addr& handle, std::function<void(Result)> then, auto... request);
  uint64_t open_requests() const { return open_requests_; }

 private:
  void attend_new_replicas();

  const actor_description& program_;
  std::optional<surroundings> where_;
  std::optional<later> later_;
  std::shared_ptr<bool> present_ = std::make_shared<bool>(true);
  std::vector<caf::actor> actors_;
  std::set<caf::actor_id> attended_;
  uint64_t last_session_ = 0, answers_ = 0, open_requests_ = 0;
  instant calm_since_, answered_at_;
};

template <class Result>
void actor_guests::insist(const caf::actor_addr& handle, std::function<void(Result)> then,
                          auto... request) {
  ++open_requests_;
  const auto on_result = [this, then](Result result) {
    --open_requests_;
    count_answer();
    then(std::move(result));
  };
  // A refused request has had no effect, or an audit finds money that was made.
  const auto on_error = [=, this](const caf::error& e) {
    if (is_expected(to_text(e))) return static_cast<void>(--open_requests_);
    const bool awaits_rows = to_text(e).find("rows require cluster version") != std::string::npos;
    if (e != raft_errc::read_only && !awaits_rows) return complain("a caller got " + to_text(e));
    call_after(std::chrono::milliseconds(100), [=, this] {
      --open_requests_;
      insist<Result>(handle, then, request...);
    });
  };
  keep(system().spawn([=, to = caf::actor_cast<caf::actor>(handle)](caf::event_based_actor* self) {
    self->request(to, caf::infinite, request...).then(on_result, on_error);
  }));
}

}  // namespace troupe::sim
