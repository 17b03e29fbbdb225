// A host of the branches "east" and "west". It reads the lines "open east ann 100", "balance east
// ann" and "transfer east ann west bob 5".
//   branches --troupe.id=1 --troupe.cluster=1=a:7101,2=b:7101,3=c:7101 --troupe.data-dir=DIR
#include "tools/examples/branches.h"

#include <iostream>
#include <sstream>

#include <troupe/actors/replicated.h>

using branches::branch;

template <class Result>
void ask(const troupe::replicated<branch>& at, const auto& message) {
  const caf::scoped_actor self(at.home_system());
  self->request(at, caf::infinite, message)
      .receive([](Result result) { std::cout << result << std::endl; },
               [](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; });
}

void read_lines(const std::map<std::string, troupe::replicated<branch>>& all) {
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words(line);
    std::string verb, at;
    branches::transfer m;
    const bool is_known = words >> verb >> at >> m.from && all.contains(at);
    if (is_known && verb == "open" && words >> m.cents)
      ask<bool>(all.at(at), branches::open_account{m.from, m.cents});
    else if (is_known && verb == "balance")
      ask<int64_t>(all.at(at), branches::balance_of{m.from});
    else if (is_known && verb == "transfer" && words >> m.branch >> m.to >> m.cents &&
             all.contains(m.branch))
      ask<int64_t>(all.at(at), m);
    else
      std::cout << "unknown command or branch" << std::endl;
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  const auto options = troupe::value_or_exit(troupe::options_of(config));
  const auto host =
      troupe::value_or_exit(troupe::start_group_host(system, options, {troupe::kind_of<branch>()}));
  std::map<std::string, troupe::replicated<branch>> all;
  for (const auto* name : {"east", "west"})
    all.emplace(name, troupe::value_or_exit(troupe::spawn_replicated<branch>(host, name)));
  troupe::run_until_stopped(host, {.console = [&] { read_lines(all); }});
}
CAF_MAIN()
