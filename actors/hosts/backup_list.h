// A backup of all groups: a directory with the backup NAME.backup of each, and the list
// `groups.json`, which ctl writes last. Its groups are not of one moment.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace troupe {

struct backup_list {
  static constexpr char file[] = "/groups.json";
  static constexpr int version = 1;

  struct group {
    std::string name, kind;
    uint64_t generation = 0;
  };

  std::vector<group> groups;
  std::vector<std::string> missing;  // they existed, but could not be saved
};

std::string backup_file_of(const std::string& dir, const std::string& group);
// kDataLoss when the list is missing or corrupt.
absl::StatusOr<backup_list> read_backup_list(const std::string& dir);

}  // namespace troupe
