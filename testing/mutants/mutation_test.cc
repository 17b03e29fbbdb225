// Linked with source files in which bugs were put back (README.md). It exits with 0 when the
// simulation finds the bug: by a broken promise or, which takes longer, by the harm alone.
#include <cstdio>
#include <cstring>
#include <string>

#include "testing/redis/visitors.h"
#include "testing/simulator/runner.h"

namespace {

// Returns the first seed that finds the bug, 0 when none does.
uint64_t caught(const char* how, const troupe::sim::runner_options& o) {
  const auto s = troupe::sim::run_seeds(o);
  std::printf("%s: %s\n", how, troupe::sim::to_string(s).c_str());
  if (s.failed.empty()) {
    std::printf("%s: NOT CAUGHT\n", how);
    return 0;
  }
  std::printf("%s: caught with seed %lu: %s\n", how, s.failed[0].seed, s.failed[0].why.c_str());
  return s.failed[0].seed;
}

}  // namespace

int main(int argc, char** argv) {
  troupe::sim::runner_options o;
  for (int i = 1; i < argc; ++i) {
    if (std::strncmp(argv[i], "--first=", 8) == 0) o.first = std::stoull(argv[i] + 8);
    if (std::strncmp(argv[i], "--seeds=", 8) == 0) o.seeds = std::stoull(argv[i] + 8);
    if (std::strncmp(argv[i], "--nodes=", 8) == 0) o.each.nodes = std::stoull(argv[i] + 8);
    if (std::strcmp(argv[i], "--redis") == 0) o.each.guests = troupe::sim::redis_clients;
  }
  const auto found = caught("by all invariants", o);
  if (found == 0) return 1;
  // Earlier seeds do no harm, or the first search would have found them.
  o.first = found;
  o.each.harm_only = true;
  return caught("by the harm alone", o) != 0 ? 0 : 1;
}
