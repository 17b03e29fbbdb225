#include "tools/node/running_node.h"

#include <filesystem>
#include <fstream>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"

namespace troupe::tools {
namespace {

namespace fs = std::filesystem;

// Processes and their descriptors come and go, so an error only ends the list.
std::vector<fs::path> entries_of(const fs::path& dir) {
  std::vector<fs::path> all;
  std::error_code gone;
  for (fs::directory_iterator at(dir, gone), end; !gone && at != end; at.increment(gone))
    all.push_back(at->path());
  return all;
}

// Paths, and names such as "socket:[INODE]".
std::set<std::string> open_files_of(const fs::path& process) {
  std::set<std::string> all;
  std::error_code gone;
  for (const auto& fd : entries_of(process / "fd")) all.insert(fs::read_symlink(fd, gone));
  return all;
}

std::set<uint16_t> listening_ports(const std::set<std::string>& files) {
  constexpr size_t local_address = 1, state = 3, inode = 9;  // columns
  constexpr std::string_view listening = "0A";
  std::set<uint16_t> ports;
  for (const auto* name : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream table(name);
    for (std::string line; std::getline(table, line);) {
      const std::vector<std::string> row = absl::StrSplit(line, ' ', absl::SkipEmpty());
      if (row.size() <= inode || row[state] != listening) continue;
      const auto& at = row[local_address];
      uint32_t port = 0;
      if (files.contains("socket:[" + row[inode] + "]") &&
          absl::SimpleHexAtoi(at.substr(at.find(':') + 1), &port))
        ports.insert(static_cast<uint16_t>(port));
    }
  }
  return ports;
}

}  // namespace

// A node keeps its directory open, for the lock.
std::optional<std::set<uint16_t>> ports_of_running_node(const std::string& data_dir) {
  std::error_code error;
  const auto dir = fs::canonical(data_dir, error);
  if (error) return std::nullopt;
  for (const auto& process : entries_of("/proc")) {
    const auto files = open_files_of(process);
    if (!files.contains(dir)) continue;
    if (auto ports = listening_ports(files); !ports.empty()) return ports;
  }
  return std::nullopt;
}

}  // namespace troupe::tools
