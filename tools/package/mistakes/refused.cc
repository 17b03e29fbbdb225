// Structs that must not compile. A comment such as "refused: words" says that one error must name
// the next struct with those words.
#include "actors/entity.h"
#include "actors/tasks.h"
#include "actors/workflow.h"

struct ping {
  int n = 0;
};
auto inspect(auto& f, ping& m) { return troupe::fields(f, m.n); }

// -- fields of a state --

// refused: cannot store
struct no_inspect {
  int n = 0;
};
// refused: cannot store
struct inherits_inspect : ping {
  int more = 0;
};
// refused: cannot store
class hides_a_field : public ping {
  long more = 0;
};

struct with_fields {
  using messages = troupe::types<ping>;
  std::tuple<no_inspect, inherits_inspect, hides_a_field, int*, long double> all;
  void on(const ping&) {}
};
auto inspect(auto& f, with_fields& s) { return troupe::fields(f, s.all); }

// -- handlers --

// refused: two handlers
struct two_handlers {
  using messages = troupe::types<ping>;
  void on(const ping&) {}
  void on(const ping&) const {}
};
// refused: two handlers
struct two_by_value {
  using messages = troupe::types<ping>;
  void on(ping) {}
  void on(ping) const {}
};
// refused: no handler
struct deaf_actor {
  using messages = troupe::types<ping>;
};
// refused: no handler
struct deaf_entity {
  using messages = troupe::types<ping>;
  void on(ping&) {}
};
// refused: cannot respond
struct failing_actor {
  using messages = troupe::types<ping>;
  caf::error on(const ping&) { return {}; }
};
// refused: cannot respond
struct failing_entity {
  using messages = troupe::types<ping>;
  caf::error on(const ping&) { return {}; }
};

// -- tasks --

// refused: no second argument
struct task_without_result {};
// refused: a worker is an actor, or a function
struct task_of_mutable {};
// refused: must return what its task declares
struct task_with_result {
  using result = int;
};
// refused: must return what its task declares
struct task_with_verdict {
  using result = bool;
};
struct with_tasks {
  using messages = troupe::types<ping>;
  using tasks = troupe::types<task_without_result>;
  void on(const ping&) {}
  void on(const troupe::response<task_without_result, void>& r) { static_cast<void>(r.error); }
};

// -- types that CAF sends too --

// refused: cannot store
struct bare_message {
  int n = 0;
};
// refused: cannot store
struct bare_result {
  int n = 0;
};
// refused: cannot store
struct bare_field {
  int n = 0;
};
// refused: cannot store
struct bare_at_client {
  int n = 0;
};
struct parcel {
  std::vector<bare_field> all;
};
TROUPE_MESSAGE_TYPES(200, ping, bare_message, bare_result, bare_at_client, parcel);

struct shop {
  using messages = troupe::types<bare_message, parcel>;
  void on(const bare_message&) {}
  bare_result on(const parcel&) { return {}; }
};
struct remote_entity {
  using messages = troupe::types<bare_at_client>;
  void on(const bare_at_client&) {}
};

void use(caf::scoped_actor& self, troupe::replicated<shop> actor,
         troupe::entity_handle<remote_entity> entity) {
  self->send(actor, bare_message{});
  self->send(actor, parcel{});
  self->send(entity, "key", bare_at_client{});
}
// This is early enough.
auto inspect(auto& f, parcel& m) { return TROUPE_FIELDS(f, m.all); }

// -- workflows --

// refused: needs a public
struct run_is_not_const {
  void run(troupe::flow<run_is_not_const>&) {}
};
// refused: noexcept
struct run_is_noexcept {
  void run(troupe::flow<run_is_noexcept>&) const noexcept {}
};
// refused: fails by throwing
struct run_returns_expected {
  caf::expected<int> run(troupe::flow<run_returns_expected>&) const { return 1; }
};
// refused: list this type in `tasks`
struct task_of_no_list {};
// refused: list this type in `messages`
struct message_of_no_list {};
// refused: list this type in the target's
struct call_of_no_list {};
struct with_unlisted_steps {
  void run(troupe::flow<with_unlisted_steps>& w) const {
    w.run("task", task_of_no_list{}).get();
    w.receive<message_of_no_list>("message", std::chrono::hours(1)).get();
    w.call<with_fields>("call", "key", call_of_no_list{}).get();
  }
};
// refused: list it as `troupe::workflow
struct bare_workflow {
  void run(troupe::flow<bare_workflow>&) const {}
};

void start(caf::actor_system& system) {
  using troupe::workflow;
  troupe::spawn_entities<workflow<run_is_not_const>, workflow<run_is_noexcept>,
                         workflow<run_returns_expected>>(system)
      .IgnoreError();
  troupe::spawn_entities<bare_workflow>(system).IgnoreError();
  troupe::machine_of<with_fields>();
  troupe::machine_of<two_handlers>();
  troupe::machine_of<two_by_value>();
  troupe::machine_of<deaf_actor>();
  troupe::machine_of<failing_actor>();
  troupe::spawn_replicated<shop>(system).IgnoreError();
  troupe::spawn_entities<deaf_entity, failing_entity, with_tasks>(system).IgnoreError();
}

void serve(const troupe::group_host& host) {
  troupe::serve_tasks<task_of_mutable>(host, [n = 0](const task_of_mutable&) mutable {
    ++n;
  }).IgnoreError();
  troupe::serve_tasks<task_with_result>(host, [](const task_with_result&) {}).IgnoreError();
  troupe::serve_tasks<task_with_verdict>(host, [](const task_with_verdict&) {
    return 402;
  }).IgnoreError();
}
