#include "storage/groups/host_directory.h"

#include <algorithm>
#include <vector>

#include <absl/strings/str_cat.h>

#include "storage/engine_check.h"
#include "storage/env/files.h"
#include "storage/groups/ring_file.h"
#include "storage/groups/twin_file.h"
#include "storage/identity.h"
#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr char erasing_marker[] = "ERASING";
// `ctl restore` leaves it (offline/refound.h).
constexpr char restored_marker[] = "RECOVERED";

struct raw_host {
  uint64_t host;
  uint64_t journaled;  // 1, or 0 with another engine
};

absl::StatusOr<bool> exists(env& files, const std::string& path) {
  auto opened = files.open(path, open_mode::reading).status();
  if (opened.ok() || absl::IsNotFound(opened)) return opened.ok();
  return opened;
}

absl::Status check_options(const group_storage_options& o) {
  if (o.dir.empty()) return absl::InvalidArgumentError("a host needs a data directory");
  if (o.page >= 64 && o.journal.value / o.page >= 16 && o.journal >= KiB(8))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "a journal needs at least 8 KiB and 16 pages, and a page at least 64 bytes");
}

absl::Status check_not_a_node(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto names, files.list(dir));
  if (std::ranges::count(names, restoring_marker) != 0)
    return check_content(files, dir, engine::files);
  bool found = files.list(absl::StrCat(dir, "/", rocksdb_dir_name)).ok();
  for (const char* name : {identity_file, unfinished_identity_file, "vote", installing_marker})
    found = found || std::ranges::count(names, name) != 0;
  if (!found) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("data directory ", dir, " belongs to one node, not to a host of many groups"));
}

// Only restored groups may be older than their host: others lack what its journal held.
absl::Status check_unused(env& files, const std::string& dir) {
  bool used = files.list(catalog_of(dir)).ok();
  const auto groups = files.list_dirs(groups_of(dir));
  if (!absl::IsNotFound(groups.status())) TROUPE_TRY(groups.status());
  for (const auto& name : groups.value_or(std::vector<std::string>())) {
    TROUPE_TRY_LET(const bool restored,
                   exists(files, absl::StrCat(groups_of(dir), "/", name, "/", restored_marker)));
    used = used || !restored;
  }
  if (!used) return absl::OkStatus();
  return absl::DataLossError(
      absl::StrCat("data directory ", dir, " has groups, but ", host_identity_file, " is missing"));
}

// The identity comes last: with it, a missing journal is data loss. A journal without it is unused,
// and may name another host.
absl::Status set_up_host(env& files, const group_storage_options& o, const raw_host& owner) {
  TROUPE_TRY(check_not_a_node(files, o.dir));
  TROUPE_TRY(check_unused(files, o.dir));
  TROUPE_TRY(remove_if_there(files, absl::StrCat(o.dir, "/", journal_file)));
  if (owner.journaled != 0)
    TROUPE_TRY(ring_file::create(files, o.dir, {o.host, o.salt, o.page, o.journal.value / o.page}));
  return write_twin_file(files, o.dir, host_identity_file, bytes_of(owner));
}

absl::Status check_owner(const std::string& dir, const raw_host& found, const raw_host& wanted) {
  if (found.host != wanted.host)
    return absl::FailedPreconditionError(absl::StrCat("data directory ", dir, " belongs to host ",
                                                      found.host, ", not to host ", wanted.host));
  if (found.journaled == wanted.journaled) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("data directory ", dir, " was written ",
                   found.journaled != 0 ? "with a journal" : "by another engine"));
}

// Renaming needs no space on a full disk.
absl::Status mark_as_erased(env& files, const std::string& dir) {
  const auto marker = absl::StrCat(dir, "/", erasing_marker);
  auto marked = files.rename(absl::StrCat(dir, "/", identity_file), marker);
  if (absl::IsNotFound(marked)) marked = files.open(marker, open_mode::create).status();
  if (!absl::IsAlreadyExists(marked)) TROUPE_TRY(marked);
  return files.sync_dir(dir);
}

// Leaves the file `kept`. Follows no symbolic link.
absl::Status clear_directory(env& files, const std::string& dir, std::string_view kept = {}) {
  TROUPE_TRY_LET(const auto subdirs, files.list_dirs(dir));
  for (const auto& name : subdirs) {
    TROUPE_TRY(clear_directory(files, dir + "/" + name));
    TROUPE_TRY(files.remove(dir + "/" + name));
  }
  TROUPE_TRY_LET(const auto names, files.list(dir));
  for (const auto& name : names)
    if (name != kept) TROUPE_TRY(files.remove(dir + "/" + name));
  return files.sync_dir(dir);
}

}  // namespace

absl::StatusOr<std::unique_ptr<dir_lock>> claim_host_directory(
    env& files, const group_storage_options& options) {
  const auto& dir = options.dir;
  TROUPE_TRY(check_options(options));
  TROUPE_TRY(files.create_dirs(dir));
  TROUPE_TRY_LET(auto lock, files.lock_dir(dir));
  const raw_host owner{options.host.value, options.open_log ? 0u : 1u};
  const auto found = read_twin_file(files, dir, host_identity_file);
  if (absl::IsNotFound(found.status())) {
    TROUPE_TRY(set_up_host(files, options, owner));
  } else {
    TROUPE_TRY(found.status());
    TROUPE_TRY(check_owner(dir, raw_from<raw_host>(*found), owner));
  }
  // An earlier process may have left names that are not durable.
  TROUPE_TRY(files.sync_dir(dir));
  TROUPE_TRY(files.create_dirs(catalog_of(dir)));
  TROUPE_TRY(files.create_dirs(groups_of(dir)));
  TROUPE_TRY(files.sync_dir(groups_of(dir)));
  return lock;
}

// The identity goes last: without it, a catalog is data loss.
absl::Status release_host_directory(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto lock, files.lock_dir(dir));
  TROUPE_TRY_LET(const auto records, files.list(catalog_of(dir)));
  TROUPE_TRY_LET(const auto groups, files.list_dirs(groups_of(dir)));
  if (!records.empty() || !groups.empty())
    return absl::FailedPreconditionError(
        absl::StrCat("data directory ", dir, " has groups, and a new host needs an empty one"));
  TROUPE_TRY(files.remove(catalog_of(dir)));
  TROUPE_TRY(remove_if_there(files, absl::StrCat(dir, "/", host_record_file)));
  TROUPE_TRY(files.sync_dir(dir));
  TROUPE_TRY(files.remove(absl::StrCat(dir, "/", host_identity_file)));
  return files.sync_dir(dir);
}

absl::StatusOr<node_id> read_host_id(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto found, read_twin_file(files, dir, host_identity_file));
  return node_id(raw_from<raw_host>(found).host);
}

absl::StatusOr<bool> is_being_erased(env& files, const std::string& dir) {
  return exists(files, absl::StrCat(dir, "/", erasing_marker));
}

absl::Status erase_group(env& files, const std::string& parent, const std::string& name,
                         absl::FunctionRef<absl::Status()> forget) {
  const auto dir = absl::StrCat(parent, "/", name);
  const auto lock = files.lock_dir(dir);
  if (absl::IsNotFound(lock.status())) return files.sync_dir(parent);
  TROUPE_TRY(lock.status());
  TROUPE_TRY(mark_as_erased(files, dir));
  TROUPE_TRY(forget());
  TROUPE_TRY(clear_directory(files, dir, erasing_marker));
  TROUPE_TRY(clear_directory(files, dir));
  TROUPE_TRY(files.remove(dir));
  return files.sync_dir(parent);
}

}  // namespace troupe::storage
