// A host with timers, calls, outputs and monitored clients, and its clients (README.md).
#include <atomic>
#include <condition_variable>
#include <iostream>
#include <mutex>
#include <thread>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "actors/hosts/client/link_pool.h"
#include "actors/hosts/routing.h"
#include "actors/operations/join/member_list.h"
#include "actors/operations/service/run.h"
#include "actors/replicated.h"

namespace depot {

struct deposit {
  std::string to;  // the group that is called a moment later
};
struct due {
  std::string to;
};
struct credit {};
struct receipt {};
struct poison {};
auto inspect(auto& f, deposit& m) { return TROUPE_FIELDS(f, m.to); }
auto inspect(auto& f, due& m) { return TROUPE_FIELDS(f, m.to); }

struct account {
  static constexpr std::string_view log_name = "account";
  using messages = troupe::types<deposit, credit, poison>;
  using timers = troupe::types<due>;
  using outputs = troupe::types<receipt>;
  using responses = troupe::types<troupe::response<credit>>;
  using notices = troupe::types<>;
  int64_t deposits = 0, credits = 0;

  int64_t on(const deposit& m, troupe::effects<account>& fx) {
    fx.monitor(fx.sender());
    fx.after(std::chrono::milliseconds(50), due{m.to});
    return ++deposits;
  }
  static void on(const due& m, troupe::effects<account>& fx) { fx.call(m.to, credit{}); }
  void on(const credit& /*m*/) { ++credits; }
  static void on(const troupe::response<credit>& /*r*/, troupe::effects<account>& fx) {
    fx.send(receipt{});
  }
  static void on(const troupe::client_down& /*m*/) {}
  // Not const, so that it is a write.
  int64_t on(const poison& /*m*/) {
    throw std::runtime_error(absl::StrCat("<b>poison ", ++credits));
  }

  friend auto inspect(auto& f, account& a) { return TROUPE_FIELDS(f, a.deposits, a.credits); }
};

}  // namespace depot

TROUPE_MESSAGE_TYPES(200, depot::deposit, depot::credit, depot::receipt, depot::poison);

namespace {

using namespace std::chrono_literals;
using depot::account;
using troupe::value_or_exit;

struct config : troupe::host_config {
  config() {
    opt_group(custom_options_, "global")
        .add(groups, "groups", "how many groups there are: g0, g1 and so on")
        .add(hosts, "hosts", "be a client of these addresses");
  }
  int64_t groups = 0;
  std::string hosts;
};

std::string name_of(int64_t group) { return absl::StrCat("g", group); }

void run_host(caf::actor_system& system, const config& settings) {
  static std::atomic<uint64_t> receipts = 0, reloads = 0;
  const auto receiver = system.spawn<caf::hidden>(
      []() -> caf::behavior { return {[](uint64_t /*id*/, depot::receipt) { ++receipts; }}; });
  auto options = value_or_exit(troupe::options_of(settings));
  options.pages.add_metrics = [](troupe::exposition& to) {
    to.counter("depot_receipts_total", "Outputs that have arrived.", receipts);
    to.counter("depot_reloads_total", "Times of SIGHUP.", reloads);
  };
  const auto host = value_or_exit(
      troupe::start_group_host(system, options, {troupe::kind_of<account>(receiver)}));
  for (int64_t group = 0; group < settings.groups; ++group)
    if (const auto made = host.create(name_of(group), "account", {}, 2min); !made.ok())
      troupe::exit_with_error(made);
  troupe::run_until_stopped(host, {.on_reload = [] { ++reloads; }});
}

class client {
 public:
  client(caf::actor_system& system, const config& settings)
      : system_(system),
        groups_(settings.groups),
        hosts_(troupe::split_list(settings.hosts)),
        options_(value_or_exit(troupe::options_of(settings))) {}

  std::string carry_out(const std::string& verb, std::istream& arguments) {
    std::string group, to;
    if (verb == "deposit" && arguments >> group >> to) return ask(group, depot::deposit{to});
    if (verb == "poison" && arguments >> group) return ask(group, depot::poison{});
    if (int64_t ms = 0; verb == "load" && arguments >> ms)
      return load(std::chrono::milliseconds(ms));
    if (size_t count = 0; verb == "crowd" && arguments >> count) return gather_crowd(count);
    if (verb == "connected") return absl::StrCat(connected());
    return absl::StrCat(answered_.load(), " answered, ", failed_.load(), " failed");
  }

 private:
  troupe::replicated<account> handle_of(const std::string& group) const {
    return value_or_exit(
        troupe::connect_async<account>(system_, hosts_,
                                       {.tls = options_.tls,
                                        .request_timeout = options_.request_timeout,
                                        .group = group,
                                        .network = options_.network}));
  }

  std::string ask(const troupe::replicated<account>& handle, const auto& message) const {
    std::string answer;
    const caf::scoped_actor self(system_);
    self->request(handle, caf::infinite, message)
        .receive([&](int64_t n) { answer = std::to_string(n); },
                 [&](const caf::error& e) { answer = troupe::to_text(e); });
    return answer;
  }
  std::string ask(const std::string& group, const auto& message) const {
    return ask(handle_of(group), message);
  }

  // Each request comes from a new actor. It fails if it takes effect twice, or not at all.
  void deposit_until(const std::stop_token& stop, int64_t group, troupe::duration pause) {
    const auto handle = handle_of(name_of(group));
    for (int64_t last = 0, now = 0; !stop.stop_requested(); last = now) {
      const auto answer = ask(handle, depot::deposit{name_of((group + 1) % groups_)});
      const bool is_right = absl::SimpleAtoi(answer, &now) && (last == 0 || now == last + 1);
      if (!is_right) std::cerr << "after " << last << ": " << answer << std::endl;
      ++(is_right ? answered_ : failed_);
      std::unique_lock lock(mutex_);
      stopped_.wait_for(lock, stop, pause, [] { return false; });
    }
  }

  std::string load(troupe::duration pause) {
    for (int64_t group = 0; group < groups_; ++group)
      threads_.emplace_back(
          [=, this](const std::stop_token& stop) { deposit_until(stop, group, pause); });
    return "ok";
  }

  // Each has a pool of its own, as another process would.
  std::string gather_crowd(size_t count) {
    while (crowd_.size() < count) {
      auto pool = std::make_shared<troupe::link_pool>(
          system_, value_or_exit(troupe::load_security(options_.tls)), options_.network);
      crowd_.emplace_back(pool, pool->open(hosts_.front()));
    }
    return "ok";
  }

  // How many of the crowd get an answer from a group. All ask at once, since thousands of round
  // trips in a row take minutes on a busy machine.
  size_t connected() const {
    const caf::scoped_actor self(system_);
    const auto ask_over = [&](const auto& link) {
      return self->request(link->actor(), 10s,
                           troupe::status_request{{}, troupe::id_of_group(name_of(0))});
    };
    std::vector<decltype(ask_over(crowd_.front().second))> pending;
    pending.reserve(crowd_.size());
    for (const auto& [pool, link] : crowd_) pending.push_back(ask_over(link));
    size_t count = 0;
    for (auto& answer : pending)
      answer.receive([&](const troupe::status&) { ++count; }, [](const caf::error&) {});
    return count;
  }

  caf::actor_system& system_;
  const int64_t groups_;
  const std::vector<std::string> hosts_;
  const troupe::member_options options_;
  std::atomic<uint64_t> answered_ = 0, failed_ = 0;
  std::vector<
      std::pair<std::shared_ptr<troupe::link_pool>, std::shared_ptr<troupe::link_pool::link>>>
      crowd_;
  std::mutex mutex_;
  std::condition_variable_any stopped_;
  std::vector<std::jthread> threads_;
};

}  // namespace

void caf_main(caf::actor_system& system, const config& settings) {
  if (settings.hosts.empty()) return run_host(system, settings);
  troupe::service::raise_descriptor_limit();
  client outside(system, settings);
  for (std::string verb; std::cin >> verb;)
    std::cout << outside.carry_out(verb, std::cin) << std::endl;
}
CAF_MAIN()
