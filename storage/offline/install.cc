#include "storage/offline/install.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "storage/engine_check.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr char building_dir[] = "ctl-building";
constexpr char built_dir[] = "ctl-built";

bool belongs_to_volume(const std::string& subdir) {
  return subdir == "lost+found" || subdir.starts_with('.');
}

// A directory is moved only when all names below it are durable.
absl::Status sync_tree(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto subdirs, files.list_dirs(dir));
  for (const auto& name : subdirs)
    if (!belongs_to_volume(name)) TROUPE_TRY(sync_tree(files, dir + "/" + name));
  return files.sync_dir(dir);
}

// Follows no symbolic link.
absl::Status remove_tree(env& files, const std::string& parent, const std::string& name) {
  const auto path = parent + "/" + name;
  TROUPE_TRY_LET(const bool is_dir, has_dir(files, parent, name));
  if (is_dir) {
    TROUPE_TRY_LET(const auto names, content_of(files, path));
    for (const auto& below : names) TROUPE_TRY(remove_tree(files, path, below));
    TROUPE_TRY(files.sync_dir(path));
  }
  return remove_if_there(files, path);
}

absl::Status discard_new_content(env& files, const std::string& dir) {
  TROUPE_TRY(files.sync_dir(dir));
  for (const auto* name : {building_dir, built_dir}) TROUPE_TRY(remove_tree(files, dir, name));
  return files.sync_dir(dir);
}

absl::Status build_new_content(env& files, const std::string& dir, content_builder build) {
  TROUPE_TRY(discard_new_content(files, dir));
  auto status = files.create_dirs(dir + "/" + building_dir);
  if (status.ok()) status = build(dir + "/" + building_dir);
  if (status.ok()) status = sync_tree(files, dir);
  // The new content may have filled the disk. The next attempt removes whatever stays.
  if (!status.ok()) discard_new_content(files, dir).IgnoreError();
  return status;
}

absl::Status set_marker(env& files, const std::string& dir, const char* name) {
  auto made = files.open(dir + "/" + name, open_mode::create).status();
  return made.ok() || absl::IsAlreadyExists(made) ? files.sync_dir(dir) : made;
}

absl::Status rename_in(env& files, const std::string& dir, const char* from, const char* to) {
  TROUPE_TRY(files.rename(dir + "/" + from, dir + "/" + to));
  return files.sync_dir(dir);
}

absl::Status move_content(env& files, const std::string& from, const std::string& to) {
  TROUPE_TRY(files.create_dirs(to));
  TROUPE_TRY_LET(const auto names, content_of(files, from));
  for (const auto& name : names) TROUPE_TRY(files.rename(from + "/" + name, to + "/" + name));
  TROUPE_TRY(files.sync_dir(to));
  return files.sync_dir(from);
}

}  // namespace

absl::StatusOr<std::vector<std::string>> content_of(env& files, const std::string& dir) {
  TROUPE_TRY_LET(auto names, files.list_dirs(dir));
  std::erase_if(names, belongs_to_volume);
  TROUPE_TRY_LET(const auto plain, files.list(dir));
  names.insert(names.end(), plain.begin(), plain.end());
  for (const auto* own :
       {building_dir, built_dir, before_recovery_dir, restoring_marker, installing_marker})
    std::erase(names, own);
  return names;
}

std::string put_aside(const std::string& dir) { return dir + "." + before_recovery_dir; }

std::optional<std::string> find_old_content(env& files, const std::string& dir) {
  for (const auto& place : {dir + "/" + before_recovery_dir, put_aside(dir)})
    if (files.list(place).ok()) return place;
  return std::nullopt;
}

absl::StatusOr<bool> install_interrupted(env& files, const std::string& dir) {
  return has_file(files, dir, installing_marker);
}

absl::Status finish_install(env& files, const std::string& dir) {
  // An interrupted attempt may have left names that are not durable.
  TROUPE_TRY(sync_tree(files, dir));
  TROUPE_TRY_LET(const bool old_is_in_place, has_dir(files, dir, building_dir));
  if (old_is_in_place) {
    TROUPE_TRY(move_content(files, dir, dir + "/" + before_recovery_dir));
    TROUPE_TRY(rename_in(files, dir, building_dir, built_dir));
  }
  TROUPE_TRY_LET(const bool new_is_below, has_dir(files, dir, built_dir));
  if (new_is_below) {
    TROUPE_TRY(move_content(files, dir + "/" + built_dir, dir));
    TROUPE_TRY(files.remove(dir + "/" + built_dir));
  }
  // This fails at a mount point and below a read-only parent. The old content then stays inside.
  if (files.rename(dir + "/" + before_recovery_dir, put_aside(dir)).ok())
    files.sync_dir(dir + "/..").IgnoreError();
  TROUPE_TRY(files.sync_dir(dir));
  TROUPE_TRY(files.remove(dir + "/" + installing_marker));
  return files.sync_dir(dir);
}

absl::Status replace_content(env& files, const std::string& dir, content_builder build) {
  if (const auto earlier = find_old_content(files, dir))
    return absl::FailedPreconditionError(
        absl::StrCat(*earlier, ": it is there from an earlier recovery; move it away first"));
  TROUPE_TRY(build_new_content(files, dir, build));
  TROUPE_TRY(set_marker(files, dir, installing_marker));
  return finish_install(files, dir);
}

absl::Status fill_empty(env& files, const std::string& dir, content_builder build) {
  const auto lock = files.lock_dir(dir);
  TROUPE_TRY_LET(auto names, content_of(files, dir));
  TROUPE_TRY_LET(const bool interrupted, install_interrupted(files, dir));
  if (interrupted) names = {installing_marker};
  if (!names.empty())
    return absl::FailedPreconditionError(
        absl::StrCat(dir, "/", names.front(),
                     ": it is there already; a backup is restored into an empty directory"));
  TROUPE_TRY(lock.status());
  TROUPE_TRY(set_marker(files, dir, restoring_marker));
  if (auto built = build_new_content(files, dir, build); !built.ok()) {
    files.remove(dir + "/" + restoring_marker).IgnoreError();
    return built;
  }
  TROUPE_TRY(rename_in(files, dir, building_dir, built_dir));
  TROUPE_TRY(rename_in(files, dir, restoring_marker, installing_marker));
  return finish_install(files, dir);
}

}  // namespace troupe::storage
