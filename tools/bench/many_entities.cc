// What entities cost (tools/docs/internals/benchmarks.md has the results).
//   many_entities ENTITIES DIRECTORY   memory, and pauses for snapshots and timers
//   many_entities rate DIRECTORY       durable requests, beside those of one replicated actor
#include <malloc.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <iostream>
#include <thread>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "actors/entities.h"
#include "actors/in_process.h"
#include "storage/on_disk.h"

namespace many {

struct add {
  uint64_t ring_at = 0;  // the log time of a timer; 0: none

  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.ring_at); }
};
struct ring {};

std::atomic<uint64_t> rung = 0;

struct counter {
  using messages = troupe::types<add>;
  using timers = troupe::types<ring>;
  int64_t count = 0;

  int64_t on(const add& m, troupe::entity_effects<counter>& fx) {
    if (m.ring_at > fx.now().value)
      fx.after(std::chrono::milliseconds(m.ring_at - fx.now().value), ring{});
    return ++count;
  }
  void on(const ring& /*m*/) {
    ++count;
    ++rung;
  }
  friend auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.count); }
};

// The same keys in one replicated actor.
struct add_at {
  std::string key;

  friend auto inspect(auto& f, add_at& m) { return TROUPE_FIELDS(f, m.key); }
};
struct table {
  using messages = troupe::types<add_at>;
  troupe::cow_map<std::string, int64_t> counts;

  int64_t on(const add_at& m) { return ++counts[m.key]; }
  friend auto inspect(auto& f, table& t) { return TROUPE_FIELDS(f, t.counts); }
};

}  // namespace many

TROUPE_MESSAGE_TYPES(200, many::add, many::add_at);

namespace {

using steady = std::chrono::steady_clock;
using milliseconds = std::chrono::duration<double, std::milli>;
using troupe::value_or_exit;

constexpr size_t key_bytes = 12;

std::string key_of(uint64_t number) {
  return absl::StrCat("key-", absl::Dec(number, absl::kZeroPad8));
}

void exit_unless_ok(const absl::Status& status) {
  if (!status.ok()) troupe::exit_with_error(status);
}
void exit_with(const caf::error& e) { exit_unless_ok(absl::UnknownError(troupe::to_text(e))); }

// Callers that are actors each send one request at a time, with the numbers from 0 to `count`.
template <class Request>
struct load {
  void run(caf::actor_system& system, size_t callers) {
    const caf::scoped_actor self(system);
    std::vector<caf::actor> running;
    while (running.size() < callers)
      running.push_back(system.spawn([this](caf::event_based_actor* caller) { ask(caller); }));
    self->wait_for(running);
  }
  void ask(caf::event_based_actor* self) {
    if (const auto number = next++; number < count)
      request(self, number).then([this, self](int64_t) { ask(self); }, exit_with);
  }

  uint64_t count = 0;
  Request request;
  std::atomic<uint64_t> next = 0;
};

// Returns the requests a second.
double send_all(caf::actor_system& system, size_t callers, uint64_t count, auto request) {
  const auto began = steady::now();
  load<decltype(request)>{count, request}.run(system, callers);
  return static_cast<double>(count) / std::chrono::duration<double>(steady::now() - began).count();
}

troupe::group_host start_lone_host(caf::actor_system& system, const std::string& directory) {
  troupe::group_host_options o;
  o.address = "here";
  o.kinds = {troupe::entity_kind<many::counter>()};
  o.resolve =
      troupe::in_process_network::resolver_of(std::make_shared<troupe::in_process_network>());
  o.storage = value_or_exit(troupe::storage::open_groups_on_disk({.dir = directory, .host = o.id}));
  auto host = value_or_exit(troupe::start_group_host(system, std::move(o)));
  exit_unless_ok(troupe::create_entity_shards<many::counter>(host));
  return host;
}

class pause_meter {
 public:
  pause_meter(caf::actor_system& system, const std::string& directory, uint64_t entities)
      : host_(start_lone_host(system, directory)), entities_(entities) {}
  pause_meter(const pause_meter&) = delete;
  pause_meter& operator=(const pause_meter&) = delete;
  ~pause_meter() { host_.shutdown(); }

  void run() {
    const auto before = mallinfo2().uordblks;
    const auto rate = write_all(entities_, 0);
    const auto each = (mallinfo2().uordblks - before) / entities_;
    std::cout << entities_ << " entities: " << each << " bytes each, of which "
              << key_bytes + sizeof(many::counter) << " are key and state" << std::endl;
    const auto later = steady::now() + std::chrono::seconds(2);
    write_until("no other work", [&] { return steady::now() > later; });
    take_snapshots("snapshots");

    constexpr uint64_t timers = 1'000'000;
    const std::chrono::seconds time_to_set(10 + static_cast<int64_t>(2 * timers / rate));
    const auto due = std::chrono::system_clock::now() + time_to_set;
    write_all(timers, due.time_since_epoch() / std::chrono::milliseconds(1));
    take_snapshots("snapshots with a million timers");
    if (many::rung != 0) exit_unless_ok(absl::UnknownError("the timers were due too soon"));
    std::this_thread::sleep_until(due);
    write_until("a million timers", [] { return many::rung >= timers; });
  }

 private:
  double write_all(uint64_t count, uint64_t ring_at) {
    return send_all(host_.system(), 1024, count, [&](caf::event_based_actor* self, uint64_t n) {
      return self->request(counters_, caf::infinite, key_of(n % entities_), many::add{ring_at});
    });
  }

  void take_snapshots(const char* label) {
    auto all = std::async(std::launch::async, [this] {
      for (const auto& name : host_.group_names()) {
        auto made =
            host_.find(name)->order(troupe::snapshot_now{host_.id()}, std::chrono::minutes(5));
        if (made.get().code != troupe::raft_errc::none)
          exit_unless_ok(absl::UnknownError("a snapshot has failed"));
      }
    });
    write_until(label, [&] { return all.wait_for(milliseconds(0)) == std::future_status::ready; });
  }

  void write_until(const char* during, const std::function<bool()>& is_done) {
    const caf::scoped_actor self(host_.system());
    const auto began = steady::now();
    steady::duration longest{};
    for (uint64_t n = 0; !is_done(); n += 7919) {
      const auto sent = steady::now();
      self->request(counters_, caf::infinite, key_of(n % entities_), many::add{})
          .receive([](int64_t) {}, exit_with);
      longest = std::max(longest, steady::now() - sent);
    }
    std::cout << during << ": " << milliseconds(steady::now() - began).count()
              << " ms, longest write " << milliseconds(longest).count() << " ms" << std::endl;
  }

  troupe::group_host host_;
  const uint64_t entities_;
  const troupe::entity_handle<many::counter> counters_ =
      value_or_exit(troupe::connect_entities<many::counter>(host_));
};

// Three hosts over TCP, with fsync. The callers are at the first, and use 100,000 keys.
void compare_rates(caf::actor_system& system, const std::string& directory) {
  troupe::member_options o{.cluster = "1=127.0.0.1:7351,2=127.0.0.1:7352,3=127.0.0.1:7353"};
  std::vector<troupe::group_host> hosts;
  for (o.id = 1; o.id <= 3; ++o.id) {
    o.data_dir = absl::StrCat(directory, "/", o.id);
    hosts.push_back(value_or_exit(troupe::start_group_host(
        system, o, {troupe::entity_kind<many::counter>(), troupe::kind_of<many::table>()})));
  }
  exit_unless_ok(troupe::create_entity_shards<many::counter>(hosts.front()));
  const auto table = value_or_exit(troupe::spawn_replicated<many::table>(hosts.front(), "table"));
  const auto counters = value_or_exit(troupe::connect_entities<many::counter>(hosts.front()));
  const auto key = [](uint64_t n) { return key_of(n * 7919 % 100'000); };
  for (const size_t callers : {64, 1024, 4096}) {
    for (int run = 0; run < 3; ++run) {
      const uint64_t count = callers == 64 ? 50'000 : 300'000;
      const auto one = send_all(system, callers, count, [&](auto* self, uint64_t n) {
        return self->request(table, caf::infinite, many::add_at{key(n)});
      });
      const auto shards = send_all(system, callers, count, [&](auto* self, uint64_t n) {
        return self->request(counters, caf::infinite, key(n), many::add{});
      });
      std::cout << callers << " callers: one actor " << one << "/s, entities " << shards
                << "/s, ratio " << shards / one << std::endl;
    }
  }
  for (auto& host : hosts) host.stop();
  for (auto& host : hosts) host.shutdown();
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): the runtime prints it and ends the program
int main(int argc, char** argv) {
  const std::vector<std::string> args(argv + 1, argv + argc);
  uint64_t entities = 0;
  if (args.size() != 2 ||
      (args[0] != "rate" && (!absl::SimpleAtoi(args[0], &entities) || entities == 0))) {
    std::cerr << "usage: many_entities ENTITIES|rate NEW_DIRECTORY\n";
    return 2;
  }
  troupe::trace::verbosity = static_cast<int>(troupe::trace::level::error);
  troupe::host_config config;
  caf::actor_system system(config);
  if (entities == 0)
    compare_rates(system, args[1]);
  else
    pause_meter(system, args[1], entities).run();
}
