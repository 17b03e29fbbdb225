#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "actors/entities/program/shard_requests.h"
#include "tools/ctl/backup/backup.h"
#include "tools/ctl/common/progress.h"
#include "tools/ctl/entities/entity_files.h"

namespace troupe::tools {
namespace {

using shard_summaries = std::vector<entity_detail::shard_summary>;
using line_sink = std::function<absl::Status(const std::string& lines)>;

absl::Status read_pages(shard_set& shards, size_t shard, entity_detail::export_query query,
                        const line_sink& sink) {
  for (;;) {
    TROUPE_TRY_LET(auto page,
                   shards.ask<entity_detail::exported_page>(
                       shard, {entity_detail::for_shard(entity_detail::shard_request::export_page),
                               codec::encode(query)}));
    if (page.lines.empty()) return absl::OkStatus();
    TROUPE_TRY(sink(page.lines));
    query.after = std::move(page.last_key);
  }
}

absl::Status print_lines(const std::string& lines) {
  print(lines);
  return absl::OkStatus();
}

bool counts_rows(const shard_summaries& all) {
  for (const auto& summary : all)
    for (const auto& [type, n] : summary.counts)
      if (absl::StrContains(type, entity_detail::row_infix)) return true;
  return false;
}

// Returns the number of lines.
absl::StatusOr<uint64_t> export_to(shard_set& shards, const shard_summaries& all,
                                   const line_sink& sink) {
  uint64_t expected = 0, count = 0, bytes = 0;
  for (const auto& summary : all)
    for (const auto& [type, n] : summary.counts) expected += n;
  progress shown("exports", progress::in_logs::lines);
  const auto pass_on = [&](const std::string& lines) {
    count += std::ranges::count(lines, '\n');
    bytes += lines.size();
    shown.show(bytes, bytes / std::max<uint64_t>(count, 1) * expected);
    return sink(lines);
  };
  for (size_t shard = 0; shard < all.size(); ++shard)
    for (const auto& [type, n] : all[shard].counts)
      TROUPE_TRY(read_pages(shards, shard, {type}, pass_on));
  return count;
}

absl::StatusOr<uint64_t> export_to_file(shard_set& shards, const shard_summaries& all,
                                        const std::string& file) {
  absl::StatusOr<uint64_t> count;
  const auto fill = [&](storage::env& /*files*/, const std::string& /*part*/, storage::file& to) {
    uint64_t size = 0;
    count = export_to(shards, all, [&](const std::string& lines) {
      return to.write(std::exchange(size, size + lines.size()), lines);
    });
    return count.status();
  };
  TROUPE_TRY(write_new_file(file, fill));
  return count;
}

// Empty if the export has all that the cluster had at one moment.
std::string why_inexact(const shard_summaries& before, const shard_summaries& after) {
  for (size_t i = 0; i < before.size(); ++i) {
    if (before[i].changes != after[i].changes || before[i].calls != 0)
      return "entities have changed meanwhile, or calls were under way; run `entities freeze` "
             "first, and end the calls that `failures` lists";
    if (before[i].responses != 0) return "it lacks responses whose handlers fail; see `failures`";
  }
  return "";
}

}  // namespace

command_result list_entity_keys(const std::string& type, shard_set& shards,
                                const choices& /*chosen*/) {
  TROUPE_TRY_LET(auto all, shards.summaries());
  for (size_t shard = 0; shard < all.size(); ++shard) {
    if (!type.empty()) all[shard].counts = {{type, 0}};
    for (const auto& [name, n] : all[shard].counts)
      TROUPE_TRY(read_pages(shards, shard, {.type = name, .has_only_keys = true}, print_lines));
  }
  return done;
}

command_result export_entities(const std::string& file, shard_set& shards, const choices& chosen) {
  const bool prints = file == "-";
  if (!prints) TROUPE_TRY(check_backup_file(file));
  TROUPE_TRY_LET(const auto before, shards.summaries());
  TROUPE_TRY_LET(const auto count, prints ? export_to(shards, before, print_lines)
                                          : export_to_file(shards, before, file));
  const auto after = shards.summaries();
  const auto why = after.ok() ? why_inexact(before, *after) : std::string(after.status().message());
  if (!prints)
    print_result(chosen, {{"entities", count}, {"exact", why.empty()}},
                 absl::StrCat(counts_rows(before) ? "entities and rows" : "entities",
                              " exported: ", count, "\n"));
  return why.empty() ? done : say(degraded, "the export is no exact copy: " + why);
}

}  // namespace troupe::tools
