#include "storage/env/process_memory.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <vector>

#include "absl/strings/str_split.h"

namespace troupe {
namespace {

// A parent's limit holds for its children, and a container sees its own cgroup as the root.
uint64_t limit_of_cgroup(const std::string& mount, std::filesystem::path group, const char* name) {
  uint64_t least = UINT64_MAX;
  for (;; group = group.parent_path()) {
    std::ifstream file(mount + group.string() + "/" + name);
    if (uint64_t bytes = 0; file >> bytes) least = std::min(least, bytes);
    if (!group.has_relative_path()) return least;
  }
}

}  // namespace

uint64_t memory_of_process(const std::string& root) {
  uint64_t least = static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES)) * ::sysconf(_SC_PAGESIZE);
  for (const auto resource : {RLIMIT_DATA, RLIMIT_AS})
    if (rlimit limit{}; ::getrlimit(resource, &limit) == 0)
      least = std::min<uint64_t>(least, limit.rlim_cur);
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::vector<std::string> parts = absl::StrSplit(line, absl::MaxSplits(':', 2));
    if (parts.size() != 3) continue;
    if (parts[1].empty())
      // Above memory.high the kernel throttles the process, which is as bad for a node as an exit.
      for (const char* name : {"memory.max", "memory.high"})
        least = std::min(least, limit_of_cgroup(root + "/sys/fs/cgroup", parts[2], name));
    if (parts[1] == "memory")
      least = std::min(least, limit_of_cgroup(root + "/sys/fs/cgroup/memory", parts[2],
                                              "memory.limit_in_bytes"));
  }
  return least;
}

}  // namespace troupe
