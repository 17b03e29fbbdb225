// How much memory and how many cores this process may use. `root` is where /proc and /sys are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace troupe {

// The least of what the host has, the cgroups of this process and its rlimits.
uint64_t memory_of_process(const std::string& root = "");

// The least of the cores in its affinity mask and the quotas of its cgroups, which are rounded up.
size_t cores_of_process(const std::string& root = "");

}  // namespace troupe
