// Guests use the cluster of a simulation beside the simulation's own clients. They have their own
// state machine, which runs inside the ledger (ledger.h), and they check the answers that they get.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "caf/fwd.hpp"

namespace troupe::sim {

class cluster;
class dice;
class judge;
class network;
class scheduler;
struct scenario;

class guests {
 public:
  struct surroundings {
    const scenario& plan;
    scheduler& time;
    network& net;
    cluster& nodes;
    judge& observer;
    dice& chance;
    const bool& calm;     // all faults have ended
    const bool& stopped;  // the guests must start no more requests
  };

  virtual ~guests() = default;

  // Adds what the guests need to the config of the actor system.
  virtual void prepare(caf::actor_system_config&) {}
  // Adapts the scenario to the guests. It must at least give the nodes the guests' state machine.
  virtual void adapt(scenario& plan, dice chance) = 0;
  // Starts the guests' work. Called after the nodes have been started.
  virtual void begin(const surroundings& where) = 0;
  // Whether each kind of work that the guests do has succeeded since the faults ended.
  virtual bool served() const = 0;
  // Whether no request of the guests is under way, and all members have the same guest state.
  virtual bool at_rest() const = 0;
  // Checks the guest state and reports errors to the judge. Called once at_rest() is true.
  virtual void inspect() = 0;
  // Called just before the nodes are stopped.
  virtual void leave() = 0;
  // How many answers the guests have received.
  virtual uint64_t answers() const = 0;
};

using invitation = std::function<std::unique_ptr<guests>()>;

}  // namespace troupe::sim
