// Explores the large bounds of each configuration.
#include <iostream>
#include <string>

#include "absl/flags/flag.h"
#include "absl/flags/parse.h"
#include "testing/explore/search.h"

ABSL_FLAG(std::string, only, "", "the name of one configuration");
ABSL_FLAG(uint32_t, max_states, 100'000'000, "for each configuration; they need about 4 GB");
ABSL_FLAG(int, leases, -1, "in place of the configuration's bound");
ABSL_FLAG(int, terms, -1, "in place of the configuration's bound");
ABSL_FLAG(int, candidates, -1, "in place of the configuration's bound");
ABSL_FLAG(int, entries, -1, "in place of the configuration's bound");

int main(int argc, char** argv) {
  absl::ParseCommandLine(argc, argv);
  const auto only = absl::GetFlag(FLAGS_only);
  bool has_run = false;
  for (auto [name, small, bounds] : troupe::explore::all_setups()) {
    if (!only.empty() && name != only) continue;
    if (const int n = absl::GetFlag(FLAGS_leases); n >= 0) bounds.leases = n;
    if (const int n = absl::GetFlag(FLAGS_terms); n >= 0) bounds.terms = n;
    if (const int n = absl::GetFlag(FLAGS_entries); n >= 0) bounds.entries = n;
    if (const int n = absl::GetFlag(FLAGS_candidates); n >= 0) bounds.candidates = n;
    const auto result = troupe::explore::search(bounds, absl::GetFlag(FLAGS_max_states));
    std::cout << name << ", " << bounds.terms << " terms, " << bounds.entries
              << " further entries: " << result << std::flush;
    if (!result.broken.empty()) return 1;
    has_run = true;
  }
  if (!has_run) std::cerr << "no configuration has the name " << only << '\n';
  return has_run ? 0 : 2;
}
