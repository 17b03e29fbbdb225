#include "tools/ctl/offline/volume.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <optional>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "storage/env/posix_env.h"
#include "storage/identity.h"
#include "storage/offline/install.h"
#include "storage/offline/read_only_env.h"
#include "storage/try.h"

namespace troupe::tools {
namespace {

using storage::file_owner;

// Nothing when the file is missing or belongs to root.
std::optional<file_owner> owner_of(const std::string& path) {
  struct stat facts {};
  if (::stat(path.c_str(), &facts) != 0 || facts.st_uid == 0) return std::nullopt;
  return file_owner{facts.st_uid, facts.st_gid};
}

std::optional<file_owner> owner_of_data(const std::string& dir) {
  return owner_of(dir + "/" + storage::identity_file);
}

std::optional<file_owner> likely_owner(const std::string& dir) {
  if (const auto found = owner_of_data(dir)) return found;
  if (const auto found = owner_of(dir)) return found;
  std::error_code missing;
  auto parent = std::filesystem::path(dir).parent_path();
  while (parent.has_relative_path() && !std::filesystem::exists(parent, missing))
    parent = parent.parent_path();
  return owner_of(parent);
}

// A container's user may have a number and no name.
absl::StatusOr<file_owner> parse_owner(const std::string& text) {
  const std::pair<std::string, std::string> names = absl::StrSplit(text, absl::MaxSplits(':', 1));
  file_owner owner;
  const bool numeric = absl::SimpleAtoi(names.first, &owner.user);
  const passwd* user = numeric ? ::getpwuid(owner.user) : ::getpwnam(names.first.c_str());
  if (user == nullptr && !numeric)
    return absl::InvalidArgumentError(
        absl::StrCat("--owner: there is no user '", names.first, "'"));
  owner =
      user != nullptr ? file_owner{user->pw_uid, user->pw_gid} : file_owner{owner.user, owner.user};
  if (names.second.empty() || absl::SimpleAtoi(names.second, &owner.group)) return owner;
  const auto* named = ::getgrnam(names.second.c_str());
  if (named == nullptr)
    return absl::InvalidArgumentError(
        absl::StrCat("--owner: there is no group '", names.second, "'"));
  return file_owner{owner.user, named->gr_gid};
}

std::unique_ptr<storage::env> env_of(const std::optional<file_owner>& owner) {
  return owner && ::geteuid() == 0 ? storage::make_posix_env_for(*owner)
                                   : storage::make_posix_env();
}

}  // namespace

absl::StatusOr<std::string> resolve_dir(const std::string& path) {
  if (path.empty()) return absl::InvalidArgumentError("DATA_DIR: it is empty");
  std::error_code failed;
  auto dir = std::filesystem::absolute(path, failed);
  if (!failed) dir = std::filesystem::weakly_canonical(dir, failed);
  if (failed) return absl::ErrnoToStatus(failed.value(), path);
  if (!dir.has_filename()) dir = dir.parent_path();
  if (std::filesystem::is_symlink(dir, failed))
    return absl::NotFoundError(path + ": the link leads nowhere");
  return dir.string();
}

bool is_read_only(const std::string& dir) {
  struct statvfs volume {};
  return ::statvfs(dir.c_str(), &volume) == 0 && (volume.f_flag & ST_RDONLY) != 0;
}

absl::Status check_movable(storage::env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto names, storage::content_of(files, dir));
  for (const auto& name : names) {
    const auto path = dir + "/" + name;
    struct statx facts {};
    if (::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, 0, &facts) == 0 &&
        (facts.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0)
      return absl::FailedPreconditionError(
          path + " is a mount point; copy the data directory to one volume, and recover the copy");
  }
  return absl::OkStatus();
}

std::unique_ptr<storage::env> env_for_reading(const std::string& dir) {
  return is_read_only(dir) ? storage::make_read_only_env() : env_of(owner_of_data(dir));
}

absl::StatusOr<std::unique_ptr<storage::env>> env_for_writing(const std::string& dir,
                                                              const std::string& owner) {
  if (owner.empty()) return env_of(likely_owner(dir));
  TROUPE_TRY_LET(const auto named, parse_owner(owner));
  if (::geteuid() != 0 && ::geteuid() != named.user)
    return absl::InvalidArgumentError("--owner: only root can give files to another user");
  return env_of(named);
}

std::string how_to_start(uint64_t id, const std::string& dir, const std::string& address) {
  return absl::StrCat("start it with --id=", id, " --data_dir=", dir, " --raft_address=", address,
                      " and the same --machine as the node that had this data. If other nodes will "
                      "join, give it --join too, and then start them empty with --join\n");
}

std::string hand_over_dir(const std::string& dir) {
  if (::geteuid() != 0) return "";
  const auto owner = owner_of_data(dir), present = owner_of(dir);
  if (!owner)
    return absl::StrCat(
        "the files belong to root; for a node of another user: chown -R USER: ", dir, "\n");
  if ((present && present->user == owner->user) ||
      ::lchown(dir.c_str(), owner->user, owner->group) == 0)
    return "";
  return absl::StrCat("cannot give ", dir, " to user ", owner->user, ": ", std::strerror(errno),
                      "\n");
}

}  // namespace troupe::tools
