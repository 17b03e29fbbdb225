// How much memory this process may use.
#pragma once

#include <cstdint>
#include <string>

namespace troupe {

// The least of what the host has, the cgroups of this process and its rlimits. `root` is where
// /proc and /sys are.
uint64_t memory_of_process(const std::string& root = "");

}  // namespace troupe
