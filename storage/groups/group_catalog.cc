#include "storage/groups/group_catalog.h"

#include <functional>

#include <absl/strings/str_cat.h>

#include "storage/groups/group_storage.h"
#include "storage/groups/twin_file.h"
#include "storage/try.h"

namespace troupe::storage {

std::mutex& group_catalog::mutex_of(const std::string& name) {
  return mutexes_[std::hash<std::string>()(name) % mutexes_.size()];
}

absl::Status group_catalog::recover() {
  TROUPE_TRY_LET(const auto names, files_.list(dir_));
  for (const auto& name : names)
    if (name.starts_with('.')) TROUPE_TRY(files_.remove(dir_ + "/" + name));
  return files_.sync_dir(dir_);
}

absl::StatusOr<std::map<std::string, std::string>> group_catalog::read() {
  TROUPE_TRY_LET(const auto names, files_.list(dir_));
  std::map<std::string, std::string> records;
  for (const auto& name : names) {
    if (!check_group_name(name).ok()) continue;
    const std::lock_guard guard(mutex_of(name));
    auto record = read_twin_file(files_, dir_, name);
    if (absl::IsDataLoss(record.status()))
      return absl::DataLossError(absl::StrCat(
          record.status().message(), ". Delete this file and groups/", name,
          ". If this host had a replica, then `ctl remove-replica` and `ctl add-replica` it"));
    TROUPE_TRY_LET(records[name], std::move(record));
  }
  return records;
}

absl::Status group_catalog::put(const std::string& name, std::string_view record) {
  const std::lock_guard guard(mutex_of(name));
  return write_twin_file(files_, dir_, name, record);
}

}  // namespace troupe::storage
