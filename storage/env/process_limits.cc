#include "storage/env/process_limits.h"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <vector>

#include "absl/strings/str_split.h"

namespace troupe {
namespace {

// The folders whose limits hold for this process, in both versions of cgroups. Those of a parent
// hold for its children, and a container sees its own cgroup as the root.
std::vector<std::string> folders_of_cgroups(const std::string& root, const char* controller) {
  std::vector<std::string> folders;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::vector<std::string> parts = absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (parts.size() != 3) continue;
    const std::vector<std::string> controllers = absl::StrSplit(parts[1], ',');
    if (!parts[1].empty() && !std::ranges::contains(controllers, controller)) continue;
    const auto mount = root + "/sys/fs/cgroup" + (parts[1].empty() ? "" : "/") + parts[1];
    for (std::filesystem::path group = parts[2];; group = group.parent_path()) {
      folders.push_back(mount + group.string() + "/");
      if (!group.has_relative_path()) break;
    }
  }
  return folders;
}

}  // namespace

uint64_t memory_of_process(const std::string& root) {
  uint64_t least = static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES)) * ::sysconf(_SC_PAGESIZE);
  for (const auto resource : {RLIMIT_DATA, RLIMIT_AS})
    if (rlimit limit{}; ::getrlimit(resource, &limit) == 0)
      least = std::min<uint64_t>(least, limit.rlim_cur);
  for (const auto& folder : folders_of_cgroups(root, "memory"))
    // Above memory.high the kernel throttles the process, which is as bad for a node as an exit.
    for (const char* name : {"memory.max", "memory.high", "memory.limit_in_bytes"})
      if (uint64_t bytes = 0; std::ifstream(folder + name) >> bytes) least = std::min(least, bytes);
  return least;
}

size_t cores_of_process(const std::string& root) {
  cpu_set_t allowed;
  // It fails on a machine with more cores than the set has bits.
  int64_t least =
      ::sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? CPU_COUNT(&allowed) : CPU_SETSIZE;
  for (const auto& folder : folders_of_cgroups(root, "cpu")) {
    int64_t quota = 0, period = 0;
    std::ifstream(folder + "cpu.max") >> quota >> period;
    std::ifstream(folder + "cpu.cfs_quota_us") >> quota;
    std::ifstream(folder + "cpu.cfs_period_us") >> period;
    if (quota > 0 && period > 0) least = std::min(least, (quota + period - 1) / period);
  }
  return least;
}

}  // namespace troupe
