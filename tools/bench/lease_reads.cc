// Lease reads a second at the leader of three nodes in one process, by each way that the handle
// has.
#include <algorithm>
#include <future>
#include <iostream>
#include <vector>

#include "actors/in_process.h"
#include "actors/member_options.h"
#include "actors/node.h"
#include "storage/memory_storage.h"

namespace {

using namespace std::chrono_literals;

class empty_machine final : public troupe::machine {
 public:
  void apply(troupe::log_index /*first*/, troupe::frames_view commands,
             troupe::frames& results) override {
    results.add_all(commands);
  }
  void query(std::string_view /*question*/, troupe::frames& results) override { results.add(""); }
};

std::vector<troupe::raft> start_cluster(caf::actor_system& system) {
  const auto network = std::make_shared<troupe::in_process_network>();
  const auto members = troupe::core::membership::of_majority(
      {{troupe::node_id(1), "a"}, {troupe::node_id(2), "b"}, {troupe::node_id(3), "c"}});
  std::vector<troupe::raft> nodes;
  for (const auto id : members.voters()) {
    troupe::node_options o;
    o.id = id;
    o.storage = std::make_shared<troupe::storage::memory_storage>();
    o.machine = std::make_shared<empty_machine>();
    o.resolve = troupe::in_process_network::resolver_of(network);
    o.genesis = members;
    network->add(nodes.emplace_back(troupe::start_node(system, std::move(o)).value()));
  }
  return nodes;
}

// Counts only the reads that succeed.
void measure(const char* name, const auto& read) {
  for (const size_t threads : {1, 2}) {
    const auto count_reads = [&, end = std::chrono::steady_clock::now() + 1s] {
      uint64_t count = 0;
      while (std::chrono::steady_clock::now() < end)
        for (int i = 0; i < 100; ++i) count += read() ? 1 : 0;
      return count;
    };
    std::vector<std::future<uint64_t>> counts(threads);
    for (auto& count : counts) count = std::async(std::launch::async, count_reads);
    uint64_t total = 0;
    for (auto& count : counts) total += count.get();
    std::cout << name << ", threads " << threads << ": " << total << "/s\n";
  }
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): the runtime prints it and ends the program
int main() {
  troupe::host_config config;
  caf::actor_system system(config);
  auto nodes = start_cluster(system);
  nodes[0].wait(troupe::until::leader_known(), 10s).wait();
  const auto leader = std::ranges::find_if(nodes, &troupe::raft::is_leader);
  if (leader == nodes.end() || !leader->write("").get().ok()) {
    std::cerr << "the cluster has no leader\n";
    return 1;
  }
  constexpr auto lease = troupe::read_mode::lease;
  measure("try_lease_read", [&] { return leader->try_lease_read().has_value(); });
  measure("ensure_linearizable", [&] { return leader->ensure_linearizable(1s, lease).get().ok(); });
  measure("read", [&] { return leader->read("", lease).get().ok(); });
}
