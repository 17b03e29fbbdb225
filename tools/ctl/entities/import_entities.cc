#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/replicated/json/json_parser.h"
#include "storage/env/text_file.h"
#include "tools/ctl/common/progress.h"
#include "tools/ctl/entities/entity_files.h"

namespace troupe::tools {
namespace {

using entity_detail::import_result;
using entity_detail::max_entity_line_bytes;

// A file in UTF-16, or whose lines end in a lone carriage return, is converted in memory. Any other
// is streamed.
absl::StatusOr<std::unique_ptr<std::istream>> open_lines(const std::string& file) {
  constexpr size_t head_bytes = 1 << 20, max_converted_bytes = 256 << 20;
  TROUPE_TRY_LET(const auto head, storage::read_bounded_file(file, head_bytes));
  const bool is_plain = !absl::StrContains(head, '\0') &&
                        (absl::StrContains(head, '\n') || !absl::StrContains(head, '\r'));
  if (is_plain) return std::make_unique<std::ifstream>(file, std::ios::binary);
  TROUPE_TRY_LET(const auto bytes, storage::read_bounded_file(file, max_converted_bytes));
  if (bytes.size() > max_converted_bytes)
    return absl::InvalidArgumentError("a file above 256 MiB must be UTF-8 with line feeds");
  TROUPE_TRY_LET(auto text, storage::decode_text(bytes));
  return std::make_unique<std::istringstream>(std::move(text));
}

absl::Status error_in_line(uint64_t number, absl::string_view why) {
  return absl::FailedPreconditionError(absl::StrCat("line ", number, ": ", for_terminal(why)));
}

// Sends each line of a file to the shard of its key.
class import_pass {
 public:
  import_pass(shard_set& shards, own_request::any request)
      : shards_(shards), request_(request), batches_(shards.size()) {}

  absl::Status run(const std::string& file, const char* activity) {
    TROUPE_TRY_LET(const auto in, open_lines(file));
    std::error_code unused;
    const auto size = std::filesystem::file_size(file, unused);
    progress shown(activity, progress::in_logs::lines);
    std::string buffer(max_entity_line_bytes + 2, '\0');
    uint64_t number = 1;
    for (uint64_t bytes = 0; in->getline(buffer.data(), std::ssize(buffer)); ++number) {
      const auto line = storage::trim_spaces(
          {buffer.data(), static_cast<size_t>(in->gcount()) - (in->eof() ? 0 : 1)});
      if (!line.empty()) TROUPE_TRY(add(number, std::string(line)));
      shown.show(bytes += in->gcount(), size);
    }
    if (!in->eof()) return error_in_line(number, "it has more than 16 MiB, or cannot be read");
    for (size_t shard = 0; shard < batches_.size(); ++shard) TROUPE_TRY(send(shard));
    return absl::OkStatus();
  }

  // Its `differing` has the numbers of lines in the file.
  const import_result& counts() const { return counts_; }
  bool has_effects() const { return has_effects_; }

 private:
  struct batch {
    std::vector<std::string> lines;
    std::vector<uint64_t> numbers;
    size_t bytes = 0;
  };

  // The shard finds all other mistakes.
  absl::StatusOr<std::string> key_in(const std::string& line) {
    TROUPE_TRY_LET(const nlohmann::json object,
                   codec::parse_json(line, {codec::max_state_depth, max_entity_line_bytes}));
    for (const auto* name : {"timers", "tasks"})
      has_effects_ |= object.contains(name) && !object[name].empty();
    const auto key =
        object.contains("key") ? codec::from_parsed_json(text_, object["key"]).value_or("") : "";
    auto found = codec::decode<std::string>(key);
    if (!found) return absl::InvalidArgumentError("expected one object, with a string as its key");
    if (object.contains("type") && !is_new(key, object["type"]))
      return absl::InvalidArgumentError("an earlier line has this type and key");
    if (object.contains("tasks"))
      for (const auto& task : object["tasks"])
        if (task.contains("task_id") && !is_new("", task["task_id"]))
          return absl::InvalidArgumentError("an earlier task has this task_id");
    return *std::move(found);
  }

  bool is_new(const std::string& key, const nlohmann::json& name) {
    return !name.is_string() || seen_.insert(codec::hash_of(key + name.get<std::string>())).second;
  }

  absl::Status add(uint64_t number, std::string line) {
    constexpr size_t full_batch = 64 << 10;
    const auto key = key_in(line);
    if (!key.ok()) return error_in_line(number, key.status().message());
    const auto shard = shards_.shard_of(*key);
    auto& b = batches_[shard];
    b.bytes += line.size();
    b.lines.push_back(std::move(line));
    b.numbers.push_back(number);
    return b.bytes >= full_batch ? send(shard) : absl::OkStatus();
  }

  absl::Status send(size_t shard) {
    const auto b = std::exchange(batches_[shard], {});
    for (ptrdiff_t sent = 0; sent < std::ssize(b.lines);) {
      const std::vector rest(b.lines.begin() + sent, b.lines.end());
      TROUPE_TRY_LET(const auto result,
                     shards_.ask<import_result>(shard, {request_, codec::encode(rest)}));
      for (const auto at : result.differing) counts_.differing.push_back(b.numbers.at(sent + at));
      sent += static_cast<ptrdiff_t>(result.taken);
      if (!result.error.empty()) return error_in_line(b.numbers.at(sent), result.error);
      counts_.taken += result.taken;
      counts_.existing += result.existing;
    }
    return absl::OkStatus();
  }

  shard_set& shards_;
  const own_request::any request_;
  const codec::schema text_{{{codec::schema::kind::text}}};
  std::vector<batch> batches_;
  import_result counts_;
  absl::flat_hash_set<uint64_t> seen_;  // hashes of the entities and of the ids of tasks
  bool has_effects_ = false;
};

}  // namespace

// A timer or task could create an entity that is still to come, so those wait for the end.
command_result import_entities(const std::string& file, shard_set& shards, const choices& chosen) {
  TROUPE_TRY_LET(const auto before, shards.summaries());
  import_pass check(shards, entity_detail::for_shard(entity_detail::shard_request::check_import)),
      write(shards, entity_detail::for_shard(entity_detail::shard_request::import_lines));
  if (const auto checked = check.run(file, "checks"); !checked.ok())
    return say(refused, absl::StrCat(file, ": ", checked.message(), "; nothing was written"));
  const bool was_frozen = std::ranges::any_of(before, &entity_detail::shard_summary::is_frozen);
  const bool freezes = check.has_effects() && !was_frozen;
  if (freezes && std::ranges::any_of(before, [](const auto& s) { return s.changes != 0; }))
    return say(refused,
               "the cluster is in use, and may have run the file's timers and tasks already; to "
               "import them anyway, run `entities freeze` first");
  auto written = check.has_effects() ? shards.set_frozen(true) : absl::OkStatus();
  if (written.ok()) written = write.run(file, "imports");
  if (was_frozen || (freezes && !written.ok()))
    say(done, "the entities stay frozen until `entities thaw`");
  if (!written.ok())
    return say(unknown,
               absl::StrCat("the import is incomplete, and can be repeated: ", written.message()));
  if (freezes && !shards.set_frozen(false).ok())
    return say(unknown, "all is imported, but some shards are still frozen; run `entities thaw`");
  const auto& [lines, existing, differing, error] = write.counts();
  print_result(
      chosen,
      {{"imported", lines - existing}, {"existing", existing}, {"differing_lines", differing}},
      absl::StrCat("entities imported: ", lines - existing, "; there already: ", existing, "\n"));
  if (differing.empty()) return done;
  return say(degraded,
             absl::StrCat("existing entities that differ from their lines: ", differing.size(),
                          "; the first is in line ", std::ranges::min(differing)));
}

}  // namespace troupe::tools
