#include "actors/hosts/backup_list.h"

#include <algorithm>
#include <set>

#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "storage/env/posix_env.h"
#include "storage/groups/group_storage.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr uint64_t max_list_bytes = 64 << 20;

absl::StatusOr<backup_list> parse_list(const std::string& text) {
  try {
    const auto all = nlohmann::json::parse(text);
    if (all.at("version") != backup_list::version)
      return absl::UnimplementedError("a newer Troupe wrote it");
    backup_list list{{}, all.at("missing").get<std::vector<std::string>>()};
    std::set<std::string> names;
    for (const auto& g : all.at("groups").get<std::vector<nlohmann::json>>()) {
      auto& group = list.groups.emplace_back(backup_list::group{
          g.at("name").get<std::string>(), {}, g.at("generation").get<uint64_t>()});
      if (!absl::CUnescape(g.at("kind").get<std::string>(), &group.kind) ||
          !storage::check_group_name(group.name).ok() || g.at("generation").get<int64_t>() < 1)
        return absl::DataLossError("a group has an invalid name, kind or generation");
      if (!names.insert(group.name).second)
        return absl::DataLossError(absl::StrCat("it lists ", group.name, " twice"));
    }
    return list;
  } catch (const nlohmann::json::exception&) {
    return absl::DataLossError("it is corrupt");
  }
}

}  // namespace

std::string backup_file_of(const std::string& dir, const std::string& group) {
  return absl::StrCat(dir, "/", group, ".backup");
}

absl::StatusOr<backup_list> read_backup_list(const std::string& dir) {
  const auto path = dir + backup_list::file;
  const auto from = storage::make_posix_env()->open(path, storage::open_mode::reading);
  if (absl::IsNotFound(from.status()))
    return absl::DataLossError(path + ": it is missing: this is no backup, or it was interrupted");
  if (absl::IsFailedPrecondition(from.status()))
    return absl::DataLossError(
        absl::StrCat(from.status().message(), "; a backup of all groups is a directory"));
  TROUPE_TRY(from.status());
  TROUPE_TRY_LET(const auto size, (*from)->size());
  TROUPE_TRY_LET(const auto text, (*from)->read(0, std::min(size, max_list_bytes)));
  auto list = parse_list(text);
  if (list.ok()) return list;
  return absl::Status(list.status().code(), absl::StrCat(path, ": ", list.status().message()));
}

}  // namespace troupe
