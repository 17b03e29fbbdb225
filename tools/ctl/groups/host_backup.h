// A backup of all groups: a directory with the backup NAME.backup of each, and the list
// `groups.json`, which is written last. Its groups are not of one moment.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

struct backup_list {
  struct group {
    std::string name, kind;
    uint64_t generation = 0;
  };

  std::vector<group> groups;
  std::vector<std::string> missing;  // they existed, but could not be saved
};

std::string text_of_missing(const backup_list& list);

// Also one that was interrupted.
bool is_host_backup(const std::string& dir);
std::string backup_file_of(const std::string& dir, const std::string& group);
// kDataLoss when the list is missing or corrupt.
absl::StatusOr<backup_list> read_backup_list(const std::string& dir);

// `ctl backup DIR`.
absl::StatusOr<action> parse_host_backup(words args);

}  // namespace troupe::tools
