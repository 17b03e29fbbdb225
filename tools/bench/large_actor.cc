// How long a replicated actor with a large state pauses for a snapshot and for a digest.
//   large_actor ENTRIES DIRECTORY
#include <future>
#include <iostream>
#include <unordered_map>

#include "absl/strings/numbers.h"
#include "actors/in_process.h"
#include "actors/replicated.h"
#include "storage/memory_storage.h"
#include "storage/on_disk.h"

namespace large {

struct put {
  uint64_t first = 0, count = 0;
};
auto inspect(auto& f, put& m) { return TROUPE_FIELDS(f, m.first, m.count); }

template <class Map>
struct table {
  using messages = troupe::types<put>;
  Map values;

  void on(const put& m) {
    for (auto n = m.first; n < m.first + m.count; ++n) ++values["key-" + std::to_string(n)];
  }
  friend auto inspect(auto& f, table& t) { return TROUPE_FIELDS(f, t.values); }
};

}  // namespace large

TROUPE_MESSAGE_TYPES(200, large::put);

namespace {

using steady = std::chrono::steady_clock;
using milliseconds = std::chrono::duration<double, std::milli>;

// One node, whose log is in memory so that the disk adds no pause of its own.
template <class Map>
void measure(caf::actor_system& system, const char* name, uint64_t entries,
             const std::string& directory) {
  troupe::node_options o;
  o.id = troupe::node_id(1);
  o.storage = std::make_shared<troupe::storage::memory_storage>();
  o.snapshots = troupe::storage::open_snapshots(directory + "/" + name).value();
  o.resolve =
      troupe::in_process_network::resolver_of(std::make_shared<troupe::in_process_network>());
  o.genesis = troupe::core::membership::of_majority({{o.id, "here"}});
  const auto table = troupe::spawn_replicated_on<large::table<Map>>(system, std::move(o)).value();
  auto node = troupe::node_of(table).value();
  const caf::scoped_actor self(system);
  const auto write = [&](uint64_t first, uint64_t count) {
    const auto began = steady::now();
    self->request(table, caf::infinite, large::put{first, count})
        .receive([] {}, [](const caf::error& e) { std::cout << troupe::to_text(e) << "\n"; });
    return steady::now() - began;
  };
  for (uint64_t first = 0; first < entries; first += 10'000) write(first, 10'000);

  const auto write_until = [&](const char* during, const std::function<bool()>& is_done) {
    const auto began = steady::now();
    steady::duration longest{};
    for (uint64_t n = 0; !is_done(); n += 7919) longest = std::max(longest, write(n % entries, 1));
    std::cout << name << ", " << during << ": " << milliseconds(steady::now() - began).count()
              << " ms, longest write " << milliseconds(longest).count() << " ms" << std::endl;
  };
  const auto second_later = steady::now() + std::chrono::seconds(1);
  write_until("neither", [&] { return steady::now() > second_later; });
  auto snapshot = node.order(troupe::snapshot_now{node.id()}, std::chrono::minutes(5));
  write_until("snapshot",
              [&] { return snapshot.wait_for(milliseconds(0)) == std::future_status::ready; });
  if (snapshot.get().code != troupe::raft_errc::none) std::cout << "the snapshot has failed\n";
  const auto check = node.order(troupe::check_states{}, std::chrono::minutes(5));
  write_until("digest", [&] { return node.metrics().machine.check.digest.has_value(); });
  node.shutdown();
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): the runtime prints it and ends the program
int main(int argc, char** argv) {
  uint64_t entries = 0;
  if (argc != 3 || !absl::SimpleAtoi(argv[1], &entries) || entries == 0) {
    std::cerr << "usage: large_actor ENTRIES NEW_DIRECTORY\n";
    return 2;
  }
  troupe::host_config config;
  caf::actor_system system(config);
  measure<troupe::cow_map<std::string, uint64_t>>(system, "cow_map", entries, argv[2]);
  measure<std::unordered_map<std::string, uint64_t>>(system, "unordered_map", entries, argv[2]);
}
