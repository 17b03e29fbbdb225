// For tests that erased data leaves the files of a database.
#pragma once

#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>

#include <absl/status/status.h>

namespace troupe::storage {

// The paths of the files below `dir` that have `text`, one on each line.
inline std::string files_with(const std::string& dir, std::string_view text) {
  std::string found;
  for (const auto& file : std::filesystem::recursive_directory_iterator(dir)) {
    std::ostringstream content;
    content << std::ifstream(file.path()).rdbuf();
    if (content.view().find(text) != std::string_view::npos) found += file.path().string() + "\n";
  }
  return found;
}

// Calls `poll`, as a node calls machine::remove_erased, until it returns true or an error.
absl::Status finish_pass(const auto& poll) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  for (; std::chrono::steady_clock::now() < deadline; std::this_thread::yield())
    if (const auto is_done = poll(); !is_done.ok() || *is_done) return is_done.status();
  return absl::DeadlineExceededError("the pass does not end");
}

}  // namespace troupe::storage
