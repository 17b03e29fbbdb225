// A node of the lock service, and one client. It reads the lines "acquire NAME" and "release NAME".
//   locks --troupe.id=1 --troupe.cluster=1=a:7101,2=b:7101,3=c:7101 --troupe.data-dir=DIR
#include "tools/examples/locks.h"

#include <iostream>

#include <caf/event_based_actor.hpp>

caf::behavior client(caf::event_based_actor* self, const troupe::replicated<locks::service>& all) {
  self->set_error_handler([](const caf::error& e) {
    const auto* effect = e == troupe::raft_errc::read_only ? "refused: " : "all locks are lost: ";
    std::cout << effect << troupe::to_text(e) << std::endl;
  });
  return {[=](const locks::acquire& m) { self->send(all, m); },
          [=](const locks::release& m) { self->send(all, m); },
          [](const locks::granted& m) { std::cout << m.lock << " " << m.token << std::endl; }};
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto service = troupe::value_or_exit(troupe::spawn_replicated<locks::service>(system));
  const auto read_lines = [user = system.spawn(client, service)] {
    for (std::string verb, lock; std::cin >> verb >> lock;) {
      if (verb == "acquire") caf::anon_send(user, locks::acquire{lock});
      if (verb == "release") caf::anon_send(user, locks::release{lock});
    }
    caf::anon_send_exit(user, caf::exit_reason::user_shutdown);
  };
  troupe::run_until_stopped(service, {.console = read_lines});
}
CAF_MAIN()
