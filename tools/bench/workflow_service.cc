// Workflows of tasks that return at once, and a counter to compare them with. restate.py and
// workflows.py measure them.
#include <tuple>
#include <vector>

#include "actors/workflow.h"

struct add {
  int32_t amount = 1;
};
struct counter {
  using messages = troupe::types<add>;
  using public_messages = messages;
  int64_t value = 0;

  int64_t on(const add& m) { return value += m.amount; }
};

struct increment {
  using result = int64_t;
  int64_t value = 0;
};

// npm/handlers.js has the same.
struct steps {
  using tasks = troupe::types<increment>;
  using public_messages = troupe::types<steps>;
  int64_t start = 0;

  int64_t run(troupe::flow<steps>& w) const {
    int64_t value = start;
    for (int i = 0; i < 5; ++i) value = w.run("increment", increment{value}).get();
    return value;
  }
};

enum class order : uint8_t { in_a_row, in_parallel, in_an_undo };

// Returns its number of steps.
struct long_run {
  using tasks = troupe::types<increment>;
  using public_messages = troupe::types<long_run, troupe::workflow_result>;
  order shape = order::in_a_row;
  int64_t count = 0;

  int64_t run(troupe::flow<long_run>& w) const {
    int64_t sum = 0;
    std::vector<troupe::step<int64_t>> begun;
    for (int64_t i = 0; i < count; ++i) {
      if (shape == order::in_a_row) sum = w.run("increment", increment{sum}).get();
      if (shape == order::in_parallel) begun.push_back(w.run("increment", increment{}));
      if (shape == order::in_an_undo) w.on_undo().run("increment", increment{sum++});
    }
    for (const auto answer : w.all_of(begun)) sum += answer;
    w.undo();
    return sum;
  }
};

auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.amount); }
auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.value); }
auto inspect(auto& f, increment& t) { return TROUPE_FIELDS(f, t.value); }
auto inspect(auto& f, steps& s) { return TROUPE_FIELDS(f, s.start); }
auto inspect(auto& f, long_run& r) { return TROUPE_FIELDS(f, r.shape, r.count); }
TROUPE_MESSAGE_TYPES(200, add, steps, long_run);

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  using namespace troupe;
  const auto host = std::get<0>(
      value_or_exit(spawn_entities<counter, workflow<steps>, workflow<long_run>>(system)));
  const auto served = serve_tasks<increment>(host, [](const increment& t) { return t.value + 1; });
  if (!served.ok()) exit_with_error(served);
  run_until_stopped(host);
}
CAF_MAIN()
