// The same chain of calls as a workflow and written by hand, for waiting.py.
#include <string>

#include "actors/workflow.h"

constexpr int64_t steps_of_chain = 10;

struct add {
  int32_t amount = 1;
};
struct total {};
struct counter {
  using messages = troupe::types<add, total>;
  using public_messages = messages;
  int64_t value = 0;

  int64_t on(const add& m) { return value += m.amount; }
  int64_t on(const total& /*m*/) const { return value; }
};

// The last step counts the chain as done.
std::string target_of(const std::string& chain, int64_t step) {
  return step + 1 == steps_of_chain ? "done" : chain + std::to_string(step);
}

struct as_workflow {
  int64_t run(troupe::flow<as_workflow>& w) const {  // NOLINT(*-to-static): as users write it
    int64_t sum = 0;
    for (int64_t i = 0; i < steps_of_chain; ++i)
      sum += w.call<counter>("add", target_of(w.key(), i), add{}).get();
    return sum;
  }
};

struct begin_chain {};
struct by_hand {
  using messages = troupe::types<begin_chain>;
  int64_t step = 0, sum = 0;

  void on(const begin_chain& /*m*/, troupe::entity_effects<by_hand>& fx) { call_next(fx); }
  void on(const troupe::response<add, int64_t>& r, troupe::entity_effects<by_hand>& fx) {
    sum += r.result.value();
    if (step < steps_of_chain) call_next(fx);
  }
  void call_next(troupe::entity_effects<by_hand>& fx) {
    fx.call<counter>(target_of(fx.key(), step++), add{});
  }
};

struct launch {
  int32_t chains = 0;
  bool has_workflows = false;
};
struct launcher {
  using messages = troupe::types<launch>;
  using public_messages = messages;

  static void on(const launch& m, troupe::entity_effects<launcher>& fx) {
    for (int32_t i = 0; i < m.chains; ++i) {
      const auto key = fx.key() + "-" + std::to_string(i) + "-";
      if (m.has_workflows)
        fx.call<troupe::workflow<as_workflow>>(key, as_workflow{});
      else
        fx.call<by_hand>(key, begin_chain{});
    }
  }
};

auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.amount); }
auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.value); }
auto inspect(auto& f, by_hand& h) { return TROUPE_FIELDS(f, h.step, h.sum); }
auto inspect(auto& f, launch& m) { return TROUPE_FIELDS(f, m.chains, m.has_workflows); }
TROUPE_MESSAGE_TYPES(200, add, total, as_workflow, begin_chain, launch);

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  using namespace troupe;
  run_until_stopped(std::get<0>(
      value_or_exit(spawn_entities<counter, by_hand, workflow<as_workflow>, launcher>(system))));
}
CAF_MAIN()
