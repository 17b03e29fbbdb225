// What the guests share whose machine is a replicated actor.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/raft.h"
#include "actors/replicated/types/actor_description.h"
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

 protected:
  // `program` outlives the nodes.
  explicit actor_guests(const actor_description& program) : program_(program) {}

  // In place of adapt(), for hosts whose two groups call each other.
  void adapt_to_two_groups(scenario& plan, dice chance);
  virtual void start_clients() = 0;
  // Once for each start of a replica.
  virtual void attend(raft replica) = 0;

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
  caf::actor open_handle(const group& g, const actor_description& of_client);

 private:
  void attend_new_replicas();

  const actor_description& program_;
  std::optional<surroundings> where_;
  std::optional<later> later_;
  std::shared_ptr<bool> present_ = std::make_shared<bool>(true);
  std::vector<caf::actor> actors_;
  std::set<caf::actor_id> attended_;
  uint64_t last_session_ = 0, answers_ = 0;
  instant calm_since_, answered_at_;
};

}  // namespace troupe::sim
