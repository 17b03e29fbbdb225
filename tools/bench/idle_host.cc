// A host of groups for idle_groups.py, with the options of troupe::add_options. It answers lines:
//   create FIRST STEP END   creates these groups
//   write                   writes once to each group, and prints the number of failures
//   count                   prints how many of its replicas lead, and how many sleep
#include <iostream>

#include "actors/replicated.h"
#include "proto/trace.h"

struct increment {};
struct idle_counter {
  using messages = troupe::types<increment>;
  uint64_t count = 0;

  uint64_t on(const increment& /*m*/) { return ++count; }
};
auto inspect(auto& f, increment& /*m*/) { return troupe::fields(f); }
auto inspect(auto& f, idle_counter& c) { return troupe::fields(f, c.count); }
TROUPE_MESSAGE_TYPES(200, increment);

namespace {

constexpr size_t clients = 256;

struct writer {
  void next(caf::event_based_actor* self) {
    if (left.empty()) return;
    const auto group = troupe::connect<idle_counter>(*host, left.back()).value();
    left.pop_back();
    self->request(group, caf::infinite, increment{})
        .then([this, self, group](uint64_t) { next(self); },
              [this, self](const caf::error&) {
                ++failures;
                next(self);
              });
  }

  const troupe::group_host* host;
  std::vector<std::string> left;
  size_t failures = 0;
};

size_t write_to_all(const troupe::group_host& host) {
  writer w{&host, host.group_names()};
  const caf::scoped_actor self(host.system());
  self->wait_for(self->spawn([&w](caf::event_based_actor* actor) {
    for (size_t i = 0; i < clients; ++i) w.next(actor);
  }));
  return w.failures;
}

absl::Status create(const troupe::group_host& host, std::istream& numbers) {
  size_t first = 0, step = 1, end = 0;
  numbers >> first >> step >> end;
  absl::Status all;
  for (auto i = first; i < end && all.ok(); i += step)
    all = host.create("group-" + std::to_string(i), troupe::log_name_of<idle_counter>());
  return all;
}

void print_counts(const troupe::group_host& host) {
  size_t leading = 0, sleeping = 0;
  for (const auto& name : host.group_names()) {
    const auto m = host.find(name).value().metrics();
    leading += m.role == troupe::node_role::leader ? 1 : 0;
    sleeping += m.asleep && m.leader ? 1 : 0;
  }
  std::cout << leading << ' ' << sleeping << std::endl;
}

}  // namespace

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  troupe::trace::verbosity = static_cast<int>(troupe::trace::level::warn);
  const auto host = troupe::start_group_host(system, troupe::options_of(config).value(),
                                             {troupe::kind_of<idle_counter>()});
  std::cout << host.status() << std::endl;
  for (std::string word; host.ok() && std::cin >> word;) {
    if (word == "create") std::cout << create(*host, std::cin) << std::endl;
    if (word == "write") std::cout << write_to_all(*host) << std::endl;
    if (word == "count") print_counts(*host);
  }
}
CAF_MAIN()
