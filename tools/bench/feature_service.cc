// For features.py: a host with each feature of entities, or a client in C++ that uses one.
//
//   feature_service OPTIONS...
//   feature_service client ADDRESS FEATURE PREFIX ROUNDS <text
// clang-format off
#include <iostream>
#include <iterator>

#include <caf/scoped_actor.hpp>
#include <troupe/actors/entities_on_disk.h>
#include <troupe/actors/reflect.h>
#include <troupe/actors/waiting.h>
#include <troupe/actors/workflow.h>

using namespace std::chrono_literals;

struct scale {
  uint64_t weigh(std::string text) const { return text.size(); }
};
struct line {
  using key = uint64_t;
  std::string text;
};

struct [[=troupe::http_api]] box {
  using rows = troupe::types<line>;
  using workers = troupe::types<scale>;
  using public_messages = troupe::types<troupe::list_entities, troupe::read_changes>;
  using effects = troupe::entity_effects<box>;
  static constexpr std::chrono::hours feed_retention{1};
  std::string content;
  uint64_t finished = 0;  // rows, calls, timers or tasks

  void write(std::string text) { content = text; }
  std::string read() const { return content; }
  uint64_t count() const { return finished; }
  void add_row(std::string text, effects& fx) { fx.rows<line>().put(++finished, {text}); }
  // In rows of 100 bytes.
  void fill(std::string text, effects& fx) {
    for (size_t at = 0; at < text.size(); at += 100) fx.rows<line>().put(at, {text.substr(at, 100)});
  }
  std::vector<line> scan(const troupe::entity_context& context) const {
    return context.rows<line>().scan() | std::views::values | std::ranges::to<std::vector>();
  }
  [[=troupe::timer_handler]] void take(std::string text) { finished += !text.empty(); }
  void call(std::string text, effects& fx) { fx.call(fx.key() + "-target").take(text); }
  void set_timer(std::string text, effects& fx) { fx.after(1ms).take(text); }
  void start_task(std::string text, effects& fx) { fx.run<scale>().weigh(text); }
  void on(const troupe::response_to<^^scale::weigh>& r) { finished += r.result ? 1 : 0; }
};

struct [[=troupe::http_api]] job {
  using workers = troupe::types<scale>;
  std::string text;

  uint64_t run(troupe::flow<job>& w) const { return w.run<scale>().weigh(text).get(); }
};

struct [[=troupe::http_api]] broken_job {
  using public_messages = troupe::types<troupe::list_runs>;
  std::string text;

  void run(troupe::flow<broken_job>& /*w*/) const { throw std::runtime_error("it is broken"); }
};

namespace {

constexpr int keys = 64;  // as in features.py

void expect(bool holds) {
  if (!holds) troupe::exit_with_error(absl::UnknownError("an answer is wrong"));
}

// Each round has one operation for each key, and all of them are under way at once.
struct client {
  std::string key(int number) const { return std::format("{}-{}", prefix, number); }
  auto begin_all(auto call) const {
    return std::views::iota(0, keys) | std::views::transform([&](int i) { return call(key(i)); }) | std::ranges::to<std::vector>();
  }
  static void await_all(const auto& calls) {
    for (const auto& call : calls) static_cast<void>(call.get().value());
  }
  void repeat(auto call) const {
    for (int round = 0; round < rounds; ++round) await_all(begin_all(call));
  }
  // The effect of each call counts at its key with this suffix.
  void repeat_and_await(auto call, const char* suffix = "") const {
    repeat(call);
    const auto is_done = [this](uint64_t n) { return std::cmp_equal(n, rounds); };
    for (const auto& count : begin_all([&](auto k) { return boxes.with_wait(60s, is_done)[k + suffix].count(); }))
      expect(is_done(count.get().value()));
  }

  void run_jobs() const {
    const troupe::entity_client<troupe::workflow<job>> jobs({address});
    for (int round = 0; round < rounds; ++round) {
      await_all(begin_all([&](auto k) { return jobs[std::format("{}-{}", k, round)].start({text}); }));
      await_all(begin_all([&](auto k) { return jobs.with_wait(60s)[std::format("{}-{}", k, round)].result(); }));
    }
  }
  void use_broken_jobs(std::string_view feature) const {
    const troupe::entity_client<troupe::workflow<broken_job>> jobs({address});
    for (std::optional<std::string> next = ""; next && feature == "runs";)
      next = jobs.list_runs({.after = *next, .limit = 1000}).get().value().next;
    for (int round = 0; round < rounds && feature != "runs"; ++round)
      await_all(begin_all([&](auto k) {
        const auto run = jobs[std::format("{}-{}", k, round)];
        return feature == "fail" ? run.start({text}) : feature == "retry" ? run.retry() : run.erase();
      }));
  }
  void wake_waiters() const {
    for (int round = 0; round < rounds; ++round) {
      const auto next = std::to_string(round) + text;
      const auto waiting = boxes.with_wait(60s, [next](const std::string& read) { return read == next; });
      const auto waiters = begin_all([&](auto k) { return waiting[k].read(); });
      await_all(begin_all([&](auto k) { return boxes[k].write(next); }));
      for (const auto& waiter : waiters) expect(waiter.get().value() == next);
    }
  }

  // These need a typed handle.
  void use_handle(std::string_view feature) const {
    using read = troupe::message_of<^^box::read>;
    auto& system = *new caf::actor_system(*new troupe::host_config);
    const auto handle = troupe::value_or_exit(troupe::connect_entities<box>(system, {address}));
    const caf::scoped_actor self(system);
    const auto fail = [](const caf::error& e) { troupe::exit_with_error(absl::UnknownError(troupe::to_text(e))); };
    if (feature == "stream") {
      for (int i = 0; i < keys; ++i) troupe::watch_read(handle, caf::actor_cast<caf::actor>(self), key(i), read{});
      for (int round = 0; round < rounds; ++round) {
        const auto next = std::to_string(round) + text;
        await_all(begin_all([&](auto k) { return boxes[k].write(next); }));
        for (int seen = 0; seen < keys;)
          self->receive([&](const std::string&, const read&, const std::string& now) { seen += now == next; });
      }
    }
    troupe::list_entities listing;
    for (bool has_more = feature == "listing"; has_more;)
      self->request(handle, caf::infinite, listing).receive([&](const troupe::entity_keys& page) {
        has_more = page.has_more;
        listing.after = page.keys.back();
      }, fail);
    troupe::read_changes next;
    for (bool has_more = feature == "feed"; has_more;)
      self->request(handle, caf::infinite, next).receive([&](const troupe::changes<box>& page) {
        has_more = !page.is_caught_up;
        next.cursor = page.cursor;
      }, fail);
  }

  void use(std::string_view feature) const {
    int writes = 0;
    if (feature == "write") return repeat([&](auto k) { return boxes[k].write(std::to_string(++writes) + text); });
    if (feature == "read") return repeat([&](auto k) { return boxes[k].read(); });
    if (feature == "row") return repeat([&](auto k) { return boxes[k].add_row(text); });
    if (feature == "scan") return repeat([&](auto k) { return boxes[k].scan(); });
    if (feature == "call") return repeat_and_await([&](auto k) { return boxes[k].call(text); }, "-target");
    if (feature == "timer") return repeat_and_await([&](auto k) { return boxes[k].set_timer(text); });
    if (feature == "task") return repeat_and_await([&](auto k) { return boxes[k].start_task(text); });
    if (feature == "run") return run_jobs();
    if (feature == "fail" || feature == "runs" || feature == "retry" || feature == "erase") return use_broken_jobs(feature);
    if (feature == "waiter") return wake_waiters();
    expect(feature == "stream" || feature == "listing" || feature == "feed");
    use_handle(feature);
  }

  std::string address, prefix;
  int rounds = 0;
  std::string text{std::istreambuf_iterator(std::cin), {}};
  troupe::entity_client<box> boxes{{address}};
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 6 || argv[1] != std::string_view("client"))
    return troupe::serve<box, troupe::workflow<job>, troupe::workflow<broken_job>>(argc, argv, scale{});
  client{argv[2], argv[4], std::stoi(argv[5])}.use(argv[3]);
  std::_Exit(0);
}
