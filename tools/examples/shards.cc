// A store of 16 shards, each a Raft group with three replicas. It reads the lines "add KEY 5",
// "get KEY" and "spread 5", which moves this host's replicas to their places among five hosts.
//   shards --troupe.id=1 --troupe.cluster=1=a:7101,2=b:7101,3=c:7101 --troupe.data-dir=DIR
// A further host gets the same cluster, and its own --troupe.address.
#include <future>
#include <iostream>
#include <thread>

#include <troupe/actors/replicated.h>

struct add {
  std::string key;
  int64_t amount = 0;
};
struct value_of {
  std::string key;
};
struct shard {
  using messages = troupe::types<add, value_of>;
  std::map<std::string, int64_t> values;

  int64_t on(const add& m) { return values[m.key] += m.amount; }
  int64_t on(const value_of& m) const { return values.contains(m.key) ? values.at(m.key) : 0; }
};
auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.key, m.amount); }
auto inspect(auto& f, value_of& m) { return TROUPE_FIELDS(f, m.key); }
auto inspect(auto& f, shard& s) { return TROUPE_FIELDS(f, s.values); }
TROUPE_MESSAGE_TYPES(200, add, value_of);  // their type ids on CAF 1.x

constexpr uint64_t shard_count = 16, replica_count = 3;

std::string name_of(uint64_t number) { return "shard-" + std::to_string(number); }

// The same in each process, unlike std::hash.
uint64_t shard_of(const std::string& key) {
  uint64_t hash = 0;
  for (const unsigned char c : key) hash = hash * 31 + c;
  return hash % shard_count;
}

// Shard n belongs on the hosts n + 1 to n + 3, counted in a circle. Other hosts move replicas of
// the same shard meanwhile, so a move may be refused, and the next attempt looks again.
absl::Status place(const troupe::group_host& host, uint64_t number, uint64_t hosts) {
  std::set<troupe::node_id> wanted;
  for (uint64_t i = 0; i < replica_count; ++i) wanted.emplace((number + i) % hosts + 1);
  absl::Status moved;
  for (int attempt = 0; attempt < 10 && !wanted.contains(host.id()); ++attempt) {
    const auto replica = host.find(name_of(number));
    if (!replica.ok()) return absl::OkStatus();
    const auto voters = replica->voter_ids();
    const auto free = std::ranges::find_if(wanted, [&](auto id) { return !voters.contains(id); });
    moved = free == wanted.end() ? host.remove_replica(name_of(number), host.id())
                                 : host.move_replica(name_of(number), host.id(), *free);
    if (moved.ok()) break;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
  return moved;
}

void spread(const troupe::group_host& host, uint64_t hosts) {
  absl::Status all;
  for (uint64_t number = 0; number < shard_count; ++number) all.Update(place(host, number, hosts));
  std::cout << "spread: " + all.ToString() + "\n" << std::flush;
}

void read_lines(const troupe::group_host& host,
                const std::vector<troupe::replicated<shard>>& shards) {
  const caf::scoped_actor self(host.system());
  const auto ask = [&](const auto& m) {
    self->request(shards[shard_of(m.key)], caf::infinite, m)
        .receive([](int64_t value) { std::cout << std::to_string(value) + "\n"
                                               << std::flush; },
                 [](const caf::error& e) { std::cout << troupe::to_text(e) + "\n"
                                                     << std::flush; });
  };
  std::future<void> spreading;
  for (std::string word; std::cin >> word;) {
    add m;
    if (word == "add" && std::cin >> m.key >> m.amount) ask(m);
    if (word == "get" && std::cin >> m.key) ask(value_of{m.key});
    if (uint64_t hosts = 0; word == "spread" && std::cin >> hosts && hosts >= replica_count)
      spreading = std::async(std::launch::async, spread, host, hosts);
  }
}

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  const auto options = troupe::value_or_exit(troupe::options_of(config));
  const auto host =
      troupe::value_or_exit(troupe::start_group_host(system, options, {troupe::kind_of<shard>()}));
  std::vector<troupe::replicated<shard>> shards;
  shards.reserve(shard_count);
  for (uint64_t number = 0; number < shard_count; ++number)
    shards.push_back(troupe::value_or_exit(
        options.id <= replica_count ? troupe::spawn_replicated<shard>(host, name_of(number))
                                    : troupe::connect<shard>(host, name_of(number))));
  troupe::run_until_stopped(host, {.console = [&] { read_lines(host, shards); }});
}
CAF_MAIN()
