// Runs seeds of the simulation of groups by hand.
//
//   simulate --seeds=1000 --first=1     many
//   simulate --seed=42 --verbose        one, with everything that happens
#include <cstdio>
#include <string>
#include <string_view>

#include "proto/trace.h"
#include "testing/groups/simulation.h"

namespace {

bool parse(std::string_view arg, std::string_view name, uint64_t& to) {
  if (!arg.starts_with(name)) return false;
  to = std::stoull(std::string(arg.substr(name.size())));
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  auto o = troupe::sim::group_runner_options();
  o.stop_at_failure = false;
  for (int i = 1; i < argc; ++i) {
    const std::string_view arg = argv[i];
    if (parse(arg, "--seed=", o.first)) {
      o.seeds = 1;
    } else if (arg == "--verbose") {
      o.verbose = true;
      troupe::trace::verbosity = static_cast<int>(troupe::trace::level::trace);
    } else if (!parse(arg, "--seeds=", o.seeds) && !parse(arg, "--first=", o.first)) {
      std::fprintf(stderr, "usage: %s [--seeds=N] [--first=N] [--seed=N] [--verbose]\n", argv[0]);
      return 2;
    }
  }
  const auto s = troupe::sim::run_seeds(o);
  std::printf("%s\n", troupe::sim::to_string(s).c_str());
  return s.failed.empty() ? 0 : 1;
}
