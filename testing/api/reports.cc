// A workflow that fails until a switch is on, and an entity that expires, for runs_test.py.
// clang-format off
#include <print>

#include <troupe/actors/reflect.h>
#include <troupe/actors/workflow.h>

struct [[=troupe::http_api]] database {
  bool is_up = false;
  uint32_t queries = 0;

  void mend() { is_up = true; }
  uint32_t query() {
    if (!is_up) throw troupe::http_error(424, "it is down");
    return ++queries;
  }
  uint32_t count() const { return queries; }
};

struct [[=troupe::http_api]] visit {
  static constexpr std::chrono::seconds erase_after_last_write{2};
  uint32_t clicks = 0;

  uint32_t click() { return ++clicks; }
  uint32_t count() const { return clicks; }
};

struct [[=troupe::http_api]] report {
  using public_messages = troupe::types<troupe::list_runs>;
  using progress_type = uint32_t;
  static constexpr bool times_as_text = true;
  uint32_t pages = 0;

  [[=troupe::may_start_run]] std::string add(std::string page) const { return page; }
  std::string run(troupe::flow<report>& w) const {
    std::string text;
    for (uint32_t page = 1; page <= pages; ++page) {
      text += w.receive<^^add>(std::chrono::hours(1)).get().value();
      w.report(page);
    }
    w.call<database>("main").query().get();
    return text;
  }
};

// With an address, it is a client that retries the failed runs, and starts one.
int main(int argc, char** argv) {
  if (argc != 2 || argv[1][0] == '-')
    return troupe::serve<database, visit, troupe::workflow<report>>(argc, argv);
  const troupe::entity_client<troupe::workflow<report>> reports({argv[1]});
  for (const auto& run : reports.list_runs({.phase = troupe::run_phase::failed}).get().value().runs) {
    reports[run.key].retry().get().value();
    std::println("{}: {}", run.key, run.error);
  }
  reports.start_and("new", {.pages = 2}).add("one").get().value();
  std::println("{}", reports["new"].progress().get().value().value());
}
