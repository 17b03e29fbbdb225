// What release 0.7.0 added to entities: rows, workflows, a store on disk, calls that are set aside,
// logged attempts of tasks, and erased entities that await a response.
//
//   hotel --troupe.data-dir=DIR --troupe.address=HOST:PORT [--troupe.entity-store=disk] MODE
//
// `write` leaves a host's directory as a crash does, and `open` checks all that it holds.
#include <algorithm>
#include <array>
#include <atomic>
#include <fstream>
#include <future>
#include <iostream>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <set>

#include <troupe/actors/entities.h>
#include <troupe/actors/entities_on_disk.h>
#include <troupe/actors/entity.h>
#include <troupe/actors/tasks.h>
#include <troupe/actors/waiting.h>
#include <troupe/actors/workflow.h>

using namespace std::chrono_literals;

constexpr std::chrono::hours century{100 * 365 * 24};

// While the data is written, each gift is set aside and each attempt of a task hangs.
std::atomic<bool> is_writing = false;

// -- the stored types -----------------------------------------------------------------------------

struct stay {
  using key = uint64_t;
  std::string room;
  uint32_t nights = 0;
};
struct stay_by_room {
  using key = std::pair<std::string, int64_t>;
};

struct deliver {
  using result = std::string;
  std::string item;
};
struct clean {};  // no worker serves it

struct check_in {
  uint32_t stays = 0;
};
struct revise_stays {};
struct list_stays {};
struct check_out {};
struct order {};
struct order_cleaning {};
struct cancel_orders {};
struct send_gift {
  std::string to;
};
struct gift {};
struct count_gifts {};
struct note {
  std::string event;
};
struct brochure {};
struct history {};

struct guest {
  using messages =
      troupe::types<check_in, revise_stays, list_stays, check_out, order, order_cleaning,
                    cancel_orders, send_gift, gift, count_gifts, note, brochure, history>;
  using rows = troupe::types<stay, stay_by_room>;
  using tasks = troupe::types<deliver, clean>;
  using effects = troupe::entity_effects<guest>;
  static constexpr size_t shard_count = 2;
  static constexpr std::chrono::hours idempotency_window = century;

  uint64_t last_stay = 0;
  std::map<std::string, int64_t> counts;

  uint64_t on(const check_in& m, effects& fx) {
    for (uint32_t i = 0; i < m.stays; ++i) {
      const auto room = "room " + std::to_string(++last_stay % 3);
      fx.rows<stay>().put(last_stay, {room, 1});
      fx.rows<stay_by_room>().put({room, -static_cast<int64_t>(last_stay)}, {});
    }
    return fx.rows<stay>().size();
  }
  static void on(const revise_stays& /*m*/, effects& fx) {
    fx.rows<stay>().erase(1);
    fx.rows<stay>().put(2, {"room 2", 7});
    fx.rows<stay_by_room>().clear();
  }
  std::string on(const list_stays& /*m*/, const troupe::entity_context& context) const {
    auto all = std::to_string(last_stay) + ": ";
    for (const auto& [number, found] : context.rows<stay>().scan({.limit = 1000}))
      all += std::to_string(number) + " " + found.room + " " + std::to_string(found.nights) + ", ";
    for (const auto& [key, found] : context.rows<stay_by_room>().scan({.limit = 1000}))
      all += key.first + " " + std::to_string(key.second) + ", ";
    return all;
  }
  static void on(const check_out& /*m*/, effects& fx) { fx.erase(); }

  void on(const order& /*m*/, effects& fx) {
    ++counts["orders"];
    fx.run(deliver{"tea"});
  }
  static void on(const order_cleaning& /*m*/, effects& fx) { fx.run(clean{}); }
  static void on(const cancel_orders& /*m*/, effects& fx) { fx.cancel_tasks(); }
  void on(const troupe::response<deliver, std::string>& r, effects& fx) {
    if (r.is_for_earlier_entity)
      fx.call("desk", note{"late " + r.result.value_or("error")});
    else
      ++counts[r.may_have_run() ? "delivery begun" : "delivery not begun"];
  }
  void on(const troupe::response<clean>& r) {
    ++counts[r.may_have_run() ? "cleaning begun" : "cleaning not begun"];
  }

  // The gift has no handler for its response, so a lack of memory sets it aside. The second call
  // stays behind it.
  static void on(const send_gift& m, effects& fx) {
    fx.call(m.to, gift{});
    fx.call(m.to, count_gifts{});
  }
  void on(const gift& /*m*/) {
    if (is_writing) throw std::bad_alloc();
    ++counts["gifts"];
  }
  int64_t on(const count_gifts& /*m*/) { return counts["gifts"]; }
  void on(const troupe::response<count_gifts, int64_t>& r) {
    counts["gifts seen"] += r.result.value_or(-1);
  }

  int64_t on(const note& m) { return ++counts[m.event]; }
  // An answer of this size has a row of its own in a journal.
  std::string on(const brochure& /*m*/) {
    ++counts["brochures"];
    return std::string(300, 'b');  // NOLINT(modernize-return-braced-init-list): two characters
  }
  std::string on(const history& /*m*/) const {
    std::string all;
    for (const auto& [event, count] : counts) all += event + "=" + std::to_string(count) + " ";
    return all;
  }
};

struct confirm {
  std::string by;
};

// Each run calls the guest with its own key.
struct tour {
  using messages = troupe::types<confirm>;
  using tasks = troupe::types<deliver>;
  static constexpr size_t shard_count = 2;
  static constexpr std::chrono::hours result_retention = century;

  uint32_t legs = 0;
  bool waits = false;

  std::string run(troupe::flow<tour>& w) const {
    int64_t sum = 0;
    for (uint32_t i = 0; i < legs; ++i) sum += w.call<guest>("leg", w.key(), note{"legs"}).get();
    auto text = std::to_string(sum);
    if (legs > 1) text += " " + w.call<guest>("brochure", w.key(), brochure{}).get();
    if (!waits) return text;

    w.on_undo().call<guest>("refund", w.key(), note{"refunds"});
    w.on_undo().run("apology", deliver{"apology"});
    auto rest = w.timer("rest", 10s);
    auto ticket = w.run("ticket", deliver{"ticket"});
    auto confirmed = w.receive<confirm>("confirm", century);
    rest.get();
    w.call<guest>("wake", w.key(), note{"wakes"}).get();
    text += " " + ticket.get();
    return text + " " + confirmed.get().value_or(confirm{"nobody"}).by;
  }
};

auto inspect(auto& f, stay& s) { return TROUPE_FIELDS(f, s.room, s.nights); }
auto inspect(auto& f, deliver& t) { return TROUPE_FIELDS(f, t.item); }
auto inspect(auto& f, check_in& m) { return TROUPE_FIELDS(f, m.stays); }
auto inspect(auto& f, send_gift& m) { return TROUPE_FIELDS(f, m.to); }
auto inspect(auto& f, note& m) { return TROUPE_FIELDS(f, m.event); }
auto inspect(auto& f, guest& g) { return TROUPE_FIELDS(f, g.last_stay, g.counts); }
auto inspect(auto& f, confirm& m) { return TROUPE_FIELDS(f, m.by); }
auto inspect(auto& f, tour& t) { return TROUPE_FIELDS(f, t.legs, t.waits); }
TROUPE_MESSAGE_TYPES(200, ::check_in, ::revise_stays, ::list_stays, ::check_out, ::order,
                     ::order_cleaning, ::cancel_orders, ::send_gift, ::gift, ::count_gifts, ::note,
                     ::brochure, ::history, ::confirm, ::tour);

// -- what both modes use --------------------------------------------------------------------------

namespace {

using guest_handle = troupe::entity_handle<guest>;
using tour_handle = troupe::entity_handle<troupe::workflow<tour>>;

// The keys with the first prefix are written before the snapshots, and the others after them.
constexpr std::array<const char*, 2> prefixes{"early ", "late "};
constexpr uint32_t many_stays = 300, many_legs = 70;

void require(bool holds, const std::string& what) {
  if (holds) return;
  std::cerr << "not so: " << what << '\n';
  std::_Exit(1);
}

template <class... Result>
auto ask(const auto& to, const std::string& key, const auto& message) {
  const caf::scoped_actor self(to.home_system());
  std::tuple<Result...> answer;
  self->request(to, 120s, key, message)
      .receive([&](const Result&... result) { answer = {result...}; },
               [&](const caf::error& e) { require(false, key + ": " + troupe::to_text(e)); });
  if constexpr (sizeof...(Result) > 0) return std::get<0>(answer);
}

// Waits until `find` returns `text`.
void await_text(caf::actor_system& system, const std::string& what, const std::string& text,
                const auto& find) {
  const caf::scoped_actor self(system);
  for (int tries = 0;; ++tries) {
    const std::string found = find();
    if (found == text) return;
    self->receive(caf::after(20ms) >> [&] { require(tries < 6000, what + " ends at " + found); });
  }
}

void await_history(const guest_handle& guests, const std::string& key, const std::string& text) {
  await_text(guests.home_system(), key, text,
             [&] { return ask<std::string>(guests, key, history{}); });
}

// The ids of the tasks that the worker has got.
class attempt_log {
 public:
  void add(const std::string& id) {
    const std::scoped_lock lock(mutex_);
    ids_.insert(id);
  }
  std::set<std::string> ids() {
    const std::scoped_lock lock(mutex_);
    return ids_;
  }

 private:
  std::mutex mutex_;
  std::set<std::string> ids_;
};

std::shared_ptr<attempt_log> serve_deliveries(const troupe::group_host& host) {
  auto log = std::make_shared<attempt_log>();
  const auto worker = [log](const deliver& t, const troupe::task_context& task) {
    log->add(task.id());
    if (std::promise<void> never; is_writing) never.get_future().wait();
    return t.item;
  };
  troupe::task_options options;
  options.timeout = 1h;
  options.threads = 32;
  options.max_running = 32;
  require(troupe::serve_tasks<deliver>(host, worker, options).ok(), "the worker");
  return log;
}

uint64_t check_in_once(const guest_handle& guests, const std::string& key) {
  return ask<uint64_t>(troupe::with_idempotency_key(guests, "check in " + key), key, check_in{1});
}

// -- write ----------------------------------------------------------------------------------------

void write_rows(const guest_handle& guests, const std::string& prefix) {
  for (const auto* name : {"regular", "returning"})
    ask<uint64_t>(guests, prefix + name, check_in{many_stays});
  ask<>(guests, prefix + "regular", revise_stays{});
  ask<uint64_t>(guests, prefix + "regular", check_in{3});
  ask<>(guests, prefix + "returning", check_out{});
  require(check_in_once(guests, prefix + "returning") == 1, "an erasure takes the rows");
}

// Begins two attempts.
void write_pending_work(const guest_handle& guests, const std::string& prefix) {
  ask<>(guests, prefix + "giver", send_gift{prefix + "taker"});
  ask<>(guests, prefix + "impatient", order{});
  ask<>(guests, prefix + "impatient", order_cleaning{});
  ask<>(guests, prefix + "gone", order{});
  ask<>(guests, prefix + "gone", check_out{});
}

// Begins four attempts.
void write_runs(const tour_handle& tours, const std::string& prefix) {
  ask<>(tours, prefix + "ended", tour{many_legs, false});
  ask<>(tours, prefix + "long", tour{many_legs, true});
  for (const auto* name : {"short", "doomed", "undoing"})
    ask<>(tours, prefix + name, tour{1, true});
}

void take_snapshot(const troupe::group_host& host, const std::string& shard) {
  auto node = troupe::value_or_exit(host.find(shard));
  const auto done = node.order(troupe::snapshot_now{node.id()}, 60s).get();
  require(done.code == troupe::raft_errc::none, "a snapshot of " + shard);
}

void write_host(caf::actor_system& system, const troupe::member_options& o) {
  is_writing = true;
  const auto [host, guests, tours] =
      troupe::value_or_exit(troupe::spawn_entities<guest, troupe::workflow<tour>>(system));
  const auto log = serve_deliveries(host);
  size_t begun = 0;
  const auto await_attempts = [&](size_t more) {
    begun += more;
    await_text(system, "the number of attempts", std::to_string(begun),
               [&] { return std::to_string(log->ids().size()); });
  };
  for (const std::string prefix : prefixes) {
    write_rows(guests, prefix);
    write_pending_work(guests, prefix);
    write_runs(tours, prefix);
    await_attempts(6);
    ask<>(tours, prefix + "undoing", troupe::cancel_workflow{});
    await_attempts(1);
    ask<std::string>(troupe::with_wait(tours, 60s), prefix + "ended", troupe::workflow_result{});
    if (prefix != prefixes.front()) continue;
    for (const auto* shard : {"entities-0", "entities-1"}) take_snapshot(host, shard);
  }
  for (const std::string prefix : prefixes) {
    require(ask<std::string>(guests, prefix + "taker", history{}).empty(), "the calls wait");
    require(ask<std::string>(guests, prefix + "short", history{}) == "legs=1 ", "the timer waits");
  }
  std::ofstream attempts(o.data_dir + "/attempts.txt");
  for (const auto& id : log->ids()) attempts << id << '\n';
  attempts.close();
  std::_Exit(0);
}

// -- open -----------------------------------------------------------------------------------------

void check_rows(const guest_handle& guests, const std::string& prefix) {
  std::string stays = "303: 2 room 2 7, ";
  for (uint32_t number = 3; number <= many_stays + 3; ++number)
    stays += std::to_string(number) + " room " + std::to_string(number % 3) + " 1, ";
  stays += "room 0 -303, room 1 -301, room 2 -302, ";
  require(ask<std::string>(guests, prefix + "regular", list_stays{}) == stays, "the rows");

  const auto key = prefix + "returning";
  require(check_in_once(guests, key) == 1, "the idempotency key of " + key);
  require(ask<uint64_t>(guests, key, check_in{1}) == 2, "the number of rows of " + key);
  require(ask<std::string>(guests, key, list_stays{}) ==
              "2: 1 room 1 1, 2 room 2 1, room 1 -1, room 2 -2, ",
          "no erased row returns");
}

// No worker is served yet, so only the stored attempts can tell which task may have run.
void check_attempts(const guest_handle& guests, const std::string& prefix) {
  ask<>(guests, prefix + "impatient", cancel_orders{});
  await_history(guests, prefix + "impatient", "cleaning not begun=1 delivery begun=1 orders=1 ");
}

void check_calls(const guest_handle& guests, const std::string& prefix) {
  await_history(guests, prefix + "giver", "gifts seen=1 ");
  await_history(guests, prefix + "taker", "gifts=1 ");
}

void check_runs(const guest_handle& guests, const tour_handle& tours, const std::string& prefix) {
  const auto require_result = [&](const std::string& key, const std::string& text) {
    const auto found =
        ask<std::string>(troupe::with_wait(tours, 60s), key, troupe::workflow_result{});
    require(found == text, key + " has the result " + found);
  };
  const auto many = std::to_string(many_legs * (many_legs + 1) / 2) + " " + std::string(300, 'b');
  require_result(prefix + "ended", many);
  for (const auto* name : {"short", "long"}) ask<>(tours, prefix + name, confirm{"ann"});
  require_result(prefix + "short", "1 ticket ann");
  require_result(prefix + "long", many + " ticket ann");
  await_history(guests, prefix + "long", "brochures=1 legs=70 wakes=1 ");

  await_history(guests, prefix + "undoing", "legs=1 refunds=1 ");
  await_history(guests, prefix + "doomed", "legs=1 wakes=1 ");
  ask<>(tours, prefix + "doomed", troupe::cancel_workflow{});
  await_history(guests, prefix + "doomed", "legs=1 refunds=1 wakes=1 ");
}

void open_host(caf::actor_system& system, const troupe::member_options& o) {
  auto [host, guests, tours] =
      troupe::value_or_exit(troupe::spawn_entities<guest, troupe::workflow<tour>>(system));
  for (const std::string prefix : prefixes) {
    check_rows(guests, prefix);
    check_attempts(guests, prefix);
  }
  const auto log = serve_deliveries(host);
  for (const std::string prefix : prefixes) {
    check_calls(guests, prefix);
    check_runs(guests, tours, prefix);
  }
  await_history(guests, "desk", "late tea=2 ");
  for (const std::string prefix : prefixes) await_history(guests, prefix + "gone", "");

  // For each prefix, five tasks run again: three tickets, an apology, and the erased guest's tea.
  std::ifstream file(o.data_dir + "/attempts.txt");
  const std::set<std::string> stored(std::istream_iterator<std::string>{file}, {});
  const auto repeated =
      std::ranges::count_if(log->ids(), [&](const auto& id) { return stored.contains(id); });
  require(repeated == 10, "tasks keep their ids");
  require(host.shutdown(), "shutdown");
}

}  // namespace

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  const std::map<std::string, void (*)(caf::actor_system&, const troupe::member_options&)> modes{
      {"write", write_host}, {"open", open_host}};
  require(config.remainder.size() == 1 && modes.contains(config.remainder[0]), "a known mode");
  modes.at(config.remainder[0])(system, troupe::value_or_exit(troupe::options_of(config)));
}
CAF_MAIN()
