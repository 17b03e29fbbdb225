#include "tools/bench/hosts.h"

#include <algorithm>
#include <cstdio>
#include <future>
#include <thread>

#include "absl/strings/str_cat.h"
#include "actors/in_process.h"
#include "storage/try.h"
#include "tools/bench/memory_snapshots.h"
#include "tools/bench/processes.h"

namespace troupe::bench {
namespace {

class host_cluster final : public cluster {
 public:
  explicit host_cluster(cluster_options options) : options_(std::move(options)) {}
  ~host_cluster() override {
    for (auto& host : hosts_) host.stop();  // so that none hands over
    for (auto& host : hosts_) host.shutdown();
  }

  std::vector<raft> leaders() override {
    std::vector<raft> all;
    all.reserve(led_by_.size());
    for (const auto& [name, host] : led_by_) all.push_back(hosts_[host].find(name).value());
    return all;
  }
  std::vector<replicated<put_counter>> actors() override {
    std::vector<replicated<put_counter>> all;
    all.reserve(led_by_.size());
    for (const auto& [name, host] : led_by_)
      all.push_back(connect<put_counter>(hosts_[host], name).value());
    return all;
  }

  absl::Status run() {
    const auto ports = free_ports(options_.members);
    if (ports.size() < options_.members) return absl::UnavailableError("no ports are free");
    for (size_t i = 0; i < ports.size(); ++i)
      addresses_[node_id(i + 1)] = absl::StrCat("127.0.0.1:", ports[i]);
    for (size_t i = 0; i < ports.size(); ++i) TROUPE_TRY(add(node_id(i + 1), ports[i]));
    const auto start = std::chrono::steady_clock::now();
    TROUPE_TRY(create_groups());
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - start;
    std::fprintf(stderr, "bench: created %zu groups in %.3f s\n", options_.group_count,
                 took.count());
    for (int tries = 0; tries < 600; ++tries) {
      if (is_settled()) return absl::OkStatus();
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    return absl::DeadlineExceededError("the leaders were not spread within 60 s");
  }

 private:
  absl::Status create_groups() const {
    constexpr size_t at_once = 8;
    const auto create_from = [this](size_t first) {
      for (size_t i = first; i < options_.group_count; i += at_once)
        TROUPE_TRY(hosts_[0].create(absl::StrCat("group-", i), kind().name));
      return absl::OkStatus();
    };
    std::vector<std::future<absl::Status>> creators;
    while (creators.size() < at_once)
      creators.push_back(std::async(std::launch::async, create_from, creators.size()));
    for (auto& creator : creators) TROUPE_TRY(creator.get());
    return absl::OkStatus();
  }

  group_kind kind() const {
    if (options_.typed) return kind_of<put_counter>();
    return {"counter", [](const std::string&) { return make_counter(); }};
  }

  absl::StatusOr<std::shared_ptr<storage::group_storage>> storage_of(node_id id) const {
    if (options_.disk_dir.empty()) return storage::groups_in_memory_with(snapshots_in_memory);
    return storage::open_groups_on_disk({absl::StrCat(options_.disk_dir, "/host-", id.value), id});
  }

  absl::Status add(node_id id, uint16_t port) {
    if (worlds_.empty() || options_.tcp) worlds_.push_back(std::make_unique<world>(options_));
    auto& system = worlds_.back()->system;
    group_host_options o;
    o.id = id;
    o.address = addresses_[id];
    o.cluster = addresses_;
    o.kinds = {kind()};
    o.compaction = options_.compaction;
    o.timing = options_.timing;
    TROUPE_TRY_LET(o.storage, storage_of(id));
    o.resolve = options_.tcp ? remote_resolver(system, o.timing, {}, {}, options_.network)
                             : in_process_network::resolver_of(network_);
    TROUPE_TRY_LET(const auto host, start_group_host(system, std::move(o)));
    hosts_.push_back(host);
    network_->add(id, host.server());
    return options_.tcp ? publish(host, {"127.0.0.1", port}, {}, options_.network).status()
                        : absl::OkStatus();
  }

  bool is_settled() {
    std::vector<size_t> counts(hosts_.size());
    led_by_.clear();
    for (size_t i = 0; i < hosts_.size(); ++i)
      for (const auto& name : hosts_[i].group_names())
        if (const auto m = hosts_[i].find(name).value().metrics();
            m.role == node_role::leader && m.asleep) {
          ++counts[i];
          led_by_[name] = i;
        }
    const auto [fewest, most] = std::ranges::minmax(counts);
    return led_by_.size() == options_.group_count && most <= fewest + 1;
  }

  const cluster_options options_;
  std::vector<std::unique_ptr<world>> worlds_;
  std::shared_ptr<in_process_network> network_ = std::make_shared<in_process_network>();
  host_addresses addresses_;
  std::vector<group_host> hosts_;
  std::map<std::string, size_t> led_by_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<cluster>> start_hosts(const cluster_options& options) {
  auto hosts = std::make_unique<host_cluster>(options);
  TROUPE_TRY(hosts->run());
  return hosts;
}

}  // namespace troupe::bench
