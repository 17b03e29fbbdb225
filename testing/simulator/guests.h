// Others who use the cluster of a simulation besides its own clients. They have a machine of their
// own, which lives in that of the simulation (ledger.h), and judge the answers that they get.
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
    const bool& stopped;  // begin nothing more
  };

  virtual ~guests() = default;

  // Adds what they need to CAF.
  virtual void prepare(caf::actor_system_config&) {}
  // Changes the scenario to what they need; at least the nodes get their machine.
  virtual void adapt(scenario& plan, dice chance) = 0;
  // The nodes have been started.
  virtual void begin(const surroundings& where) = 0;
  // Whether all that they do has worked since all is calm.
  virtual bool served() const = 0;
  // Whether nothing of theirs is under way, and all members have the same of it.
  virtual bool at_rest() const = 0;
  // Called then. What is wrong with the state is told to the judge.
  virtual void inspect() = 0;
  // The nodes end next.
  virtual void leave() = 0;
  // How many answers they got.
  virtual uint64_t answers() const = 0;
};

using invitation = std::function<std::unique_ptr<guests>()>;

}  // namespace troupe::sim
