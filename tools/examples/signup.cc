// An entity that sends a mail by a task (tools/docs/guide/tasks.md).
#include <iostream>
#include <syncstream>

#include <troupe/actors/tasks.h>

struct sign_up {
  std::string address;
};
struct view {};
struct send_mail {
  using result = bool;  // false: there is no such address
  std::string address;
};

struct user {
  using messages = troupe::types<sign_up, view>;
  using public_messages = messages;
  using tasks = troupe::types<send_mail>;
  std::string status = "unknown";

  std::string on(const view& /*m*/) const { return status; }
  std::string on(const sign_up& m, troupe::entity_effects<user>& fx) {
    fx.run(send_mail{m.address});
    return status = "sending";
  }
  void on(const troupe::response<send_mail, bool>& r) {
    status = "failed";
    if (r.result) status = *r.result ? "sent" : "rejected";
  }
};

auto inspect(auto& f, sign_up& m) { return TROUPE_FIELDS(f, m.address); }
auto inspect(auto& f, send_mail& t) { return TROUPE_FIELDS(f, t.address); }
auto inspect(auto& f, user& u) { return TROUPE_FIELDS(f, u.status); }
TROUPE_MESSAGE_TYPES(200, sign_up, view);

bool deliver(const send_mail& t, const troupe::task_context& task) {
  if (t.address.ends_with(".invalid")) throw std::runtime_error("no answer");
  std::osyncstream(std::cout) << "mail " << task.id() << std::endl;
  return t.address.find('@') != std::string::npos;
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, users] = troupe::value_or_exit(troupe::spawn_entities<user>(system));
  const auto served = troupe::serve_tasks<send_mail>(host, deliver, {.max_attempts = 3});
  if (!served.ok()) troupe::exit_with_error(served);
  troupe::run_until_stopped(host);
}
CAF_MAIN()
