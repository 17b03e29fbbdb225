// A host of groups with timers, calls and outputs, for office_test.py. It compiles against release
// 0.4.0 too. It answers these lines with a number or an error:
//
//   create GROUP          0
//   order GROUP TO MS     after MS, the group makes an output, and calls the group TO
//   count GROUP WHAT      0: timers that have fired, 1: calls handled, 2: responses, 3: failed
//   calls
//
// Outputs are appended to the file OFFICE_OUTPUTS, and refused while that does not exist. With
// OFFICE_FAULTY it is a release that has renamed its timer.
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>

#include "actors/replicated.h"

namespace office {

struct order {
  std::string to;
  int64_t delay_ms = 0;
};
struct due {
  std::string to;
};
struct renamed_due {
  std::string to;
};
struct credit {};
struct receipt {
  int64_t number = 0;
};
struct count {
  int64_t what = 0;
};
auto inspect(auto& f, order& m) { return TROUPE_FIELDS(f, m.to, m.delay_ms); }
auto inspect(auto& f, due& m) { return TROUPE_FIELDS(f, m.to); }
auto inspect(auto& f, renamed_due& m) { return TROUPE_FIELDS(f, m.to); }
auto inspect(auto& f, receipt& m) { return TROUPE_FIELDS(f, m.number); }
auto inspect(auto& f, count& m) { return TROUPE_FIELDS(f, m.what); }

template <class Timer>
struct desk {
  static constexpr std::string_view log_name = "desk";
  using messages = troupe::types<order, credit, count>;
  using timers = troupe::types<Timer>;
  using outputs = troupe::types<receipt>;
  using responses = troupe::types<troupe::response<credit>>;
  int64_t fired = 0, handled = 0, answered = 0, failed = 0;

  static int64_t on(const order& m, troupe::effects<desk>& fx) {
    fx.after(std::chrono::milliseconds(m.delay_ms), Timer{m.to});
    return 0;
  }
  void on(const Timer& m, troupe::effects<desk>& fx) {
    fx.send(receipt{++fired});
    fx.call(m.to, credit{});
  }
  void on(const credit& /*m*/) { ++handled; }
  void on(const troupe::response<credit>& r) {
    if (r.result) ++answered;
    if (r.is_result_lost) ++failed;
  }
  int64_t on(const count& m) const {
    return std::array{fired, handled, answered, failed}.at(m.what);
  }

  friend auto inspect(auto& f, desk& d) {
    return TROUPE_FIELDS(f, d.fired, d.handled, d.answered, d.failed);
  }
};

}  // namespace office

TROUPE_MESSAGE_TYPES(200, office::order, office::credit, office::receipt, office::count);

namespace {

using good_desk = office::desk<office::due>;

caf::behavior receiver(const std::string& file) {
  return {[file](uint64_t /*id*/, const office::receipt& r) -> caf::result<void> {
    if (!std::filesystem::exists(file)) return caf::make_error(caf::sec::runtime_error);
    std::ofstream(file, std::ios::app) << r.number << '\n';
    return {};
  }};
}

std::string ask(const troupe::group_host& host, const std::string& group, const auto& message) {
  const auto handle = troupe::connect<good_desk>(host, group);
  if (!handle.ok()) return handle.status().ToString();
  std::string answer;
  const caf::scoped_actor self(host.system());
  self->request(*handle, caf::infinite, message)
      .receive([&](int64_t n) { answer = std::to_string(n); },
               [&](const caf::error& e) { answer = troupe::to_text(e); });
  return answer;
}

std::string carry_out(const troupe::group_host& host, const std::string& line) {
  std::istringstream words(line);
  std::string verb, group;
  words >> verb >> group;
  if (office::order m; verb == "order" && words >> m.to >> m.delay_ms) return ask(host, group, m);
  if (office::count m; verb == "count" && words >> m.what) return ask(host, group, m);
  const auto made = host.create(group, "desk");
  return made.ok() ? "0" : made.ToString();
}

}  // namespace

int caf_main(caf::actor_system& system, const troupe::host_config& config) {
  // NOLINTBEGIN(concurrency-mt-unsafe): nothing sets a variable
  const char* file = std::getenv("OFFICE_OUTPUTS");
  const bool is_faulty = std::getenv("OFFICE_FAULTY") != nullptr;
  // NOLINTEND(concurrency-mt-unsafe)
  const auto outputs =
      system.spawn<caf::hidden>(receiver, std::string(file != nullptr ? file : ""));
  const auto kind = is_faulty ? troupe::kind_of<office::desk<office::renamed_due>>(outputs)
                              : troupe::kind_of<good_desk>(outputs);
  const auto options = troupe::options_of(config);
  auto host = options.ok() ? troupe::start_group_host(system, *options, {kind}) : options.status();
  if (!host.ok()) {
    std::cerr << host.status() << std::endl;
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);)
    std::cout << carry_out(*host, line) << std::endl;
  host->shutdown();
  return 0;
}
CAF_MAIN()
