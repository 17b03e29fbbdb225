#include "actors/compat/io.h"

#include <algorithm>
#include <mutex>
#include <utility>
#include <vector>

#include "actors/compat/actor.h"
#include "actors/compat/system.h"
#include "caf/actor_system_config.hpp"
#include "caf/io/middleman.hpp"

#if !TROUPE_CAF_1
#include "caf/io/network/default_multiplexer.hpp"
#include "caf/policy/work_stealing.hpp"
#include "caf/scheduler/coordinator.hpp"
#endif

namespace troupe::compat {

#if TROUPE_CAF_1

// Of two modules of one kind CAF keeps the later.
void load_middleman(caf::actor_system_config& config) {
  caf::io::middleman::init_global_meta_objects();
  if (config.custom_options().qualified_name_lookup("caf.middleman.workers") == nullptr)
    config.load<caf::io::middleman>();
}

void run_quick_actors_in_loop(caf::actor_system_config& config) {
  put(config.content, quick_actors_setting, true);
}

#else

namespace {

class scheduler final : public caf::scheduler::coordinator<caf::policy::work_stealing> {
 public:
  using coordinator::coordinator;

  // What caf::actor_system_config::load calls.
  static caf::actor_system::module* make(caf::actor_system& system,
                                         caf::detail::type_list<> /*arguments*/) {
    return new scheduler(system);
  }

 protected:
  // Quick actors have exited before the event loop stops (messages/lifetime.h).
  void start() override {
    if (system().has_middleman())
      loop_ = dynamic_cast<caf::io::network::default_multiplexer*>(&system().middleman().backend());
    coordinator::start();
  }

  void enqueue(caf::resumable* job) override {
    auto* loop = loop_;
    if (loop == nullptr || dynamic_cast<quick_actor*>(job) == nullptr)
      return coordinator::enqueue(job);
    std::unique_lock lock(mutex_);
    ready_.emplace_back(job, /*add_ref=*/false);
    const bool is_first = ready_.size() == 1;
    lock.unlock();
    if (is_first) loop->post([this] { run_ready(); });
  }

 private:
  // A post from another thread costs two system calls, so all actors that are ready share one.
  void run_ready() {
    std::unique_lock lock(mutex_);
    auto jobs = std::exchange(ready_, {});
    lock.unlock();
    for (auto& job : jobs) loop_->resume(std::move(job));
  }

  std::mutex mutex_;
  std::vector<caf::intrusive_ptr<caf::resumable>> ready_;
  caf::io::network::default_multiplexer* loop_ = nullptr;  // null: all actors run here
};

}  // namespace

// Of two modules of one kind CAF keeps the later.
void load_middleman(caf::actor_system_config& config) {
  auto& modules = config.load<caf::io::middleman>().module_factories;
  std::ranges::rotate(modules, std::prev(modules.end()));
}

void run_quick_actors_in_loop(caf::actor_system_config& config) { config.load<scheduler>(); }

#endif

}  // namespace troupe::compat
