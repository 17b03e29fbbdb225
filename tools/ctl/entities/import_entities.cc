#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "absl/container/flat_hash_set.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/types/json/json_parser.h"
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
    constexpr size_t capacity = max_entity_line_bytes + 2;
    const auto buffer = std::make_unique_for_overwrite<char[]>(capacity);
    uint64_t number = 1;
    for (uint64_t bytes = 0; in->getline(buffer.get(), capacity); ++number) {
      const auto line = storage::trim_spaces(absl::StripPrefix(
          {buffer.get(), static_cast<size_t>(in->gcount()) - (in->eof() ? 0 : 1)}, "\xef\xbb\xbf"));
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
  bool has_rows() const { return has_rows_; }

 private:
  struct parsed_line {
    std::string text;
    uint64_t number = 0;
    std::string key = {};
    uint64_t entity = 0;  // a hash of the type and the key
    bool is_row = false;
  };
  struct batch {
    std::vector<parsed_line> lines;
    size_t bytes = 0;
  };

  // The shard finds all other mistakes.
  absl::Status parse(parsed_line& line) {
    TROUPE_TRY_LET(const auto parsed,
                   codec::parse_json(line.text, {codec::max_state_depth, max_entity_line_bytes}));
    const auto& object = parsed.root();
    has_effects_ |= object["timers"].size != 0 || object["tasks"].size != 0;
    const auto key = codec::from_parsed_json(text_, object["key"]).value_or("");
    auto found = codec::decode<std::string>(key);
    if (!found) return absl::InvalidArgumentError("expected one object, with a string as its key");
    line.key = *std::move(found);
    line.is_row = object.find("row_type") != nullptr;
    has_rows_ |= line.is_row;
    if (object["type"].is_string()) {
      line.entity = codec::hash_of(key + std::string(object["type"].text));
      if (line.is_row && !seen_.contains(line.entity))
        return absl::InvalidArgumentError("a row needs an earlier line with its type and key");
      if (!line.is_row && !seen_.insert(line.entity).second)
        return absl::InvalidArgumentError("an earlier line has this type and key");
    }
    for (const auto& task : object["tasks"])
      if (const auto& id = task["task_id"];
          id.is_string() && !seen_.insert(codec::hash_of(id.text)).second)
        return absl::InvalidArgumentError("an earlier task has this task_id");
    return absl::OkStatus();
  }

  absl::Status add(uint64_t number, std::string text) {
    constexpr size_t full_batch = 64 << 10;
    parsed_line line{std::move(text), number};
    if (const auto parsed = parse(line); !parsed.ok())
      return error_in_line(number, parsed.message());
    const auto shard = shards_.shard_of(line.key);
    auto& b = batches_[shard];
    b.bytes += line.text.size();
    b.lines.push_back(std::move(line));
    return b.bytes >= full_batch ? send(shard) : absl::OkStatus();
  }

  // An entity that differs from its line is another one, and gets none of the file's rows.
  absl::Status send(size_t shard) {
    for (auto rest = std::exchange(batches_[shard], {}).lines;;) {
      std::erase_if(rest,
                    [this](const auto& l) { return l.is_row && differing_.contains(l.entity); });
      if (rest.empty()) return absl::OkStatus();
      std::vector<std::string> texts(rest.size());
      std::ranges::transform(rest, texts.begin(), &parsed_line::text);
      TROUPE_TRY_LET(const auto result,
                     shards_.ask<import_result>(shard, {request_, codec::encode(texts)}));
      for (const auto at : result.differing) {
        counts_.differing.push_back(rest.at(at).number);
        if (!rest.at(at).is_row) differing_.insert(rest.at(at).entity);
      }
      if (!result.error.empty()) return error_in_line(rest.at(result.taken).number, result.error);
      counts_.taken += result.taken;
      counts_.existing += result.existing;
      const auto taken = std::min<uint64_t>(result.taken, rest.size());
      rest.erase(rest.begin(), rest.begin() + static_cast<ptrdiff_t>(taken));
    }
  }

  shard_set& shards_;
  const own_request::any request_;
  const codec::schema text_{{{codec::schema::kind::text}}};
  std::vector<batch> batches_;
  import_result counts_;
  absl::flat_hash_set<uint64_t> seen_;       // hashes of the entities and of the ids of tasks
  absl::flat_hash_set<uint64_t> differing_;  // as parsed_line::entity
  bool has_effects_ = false, has_rows_ = false;
};

}  // namespace

// A timer or task could create an entity that is still to come, and a write could find one
// without its rows. So those wait for the end. The old cluster may have run the file's timers and
// tasks since the export, so they also wait for a release, as those of a backup do.
command_result import_entities(const std::string& file, shard_set& shards, const choices& chosen) {
  TROUPE_TRY_LET(const auto before, shards.summaries());
  import_pass check(shards, entity_detail::for_shard(entity_detail::shard_request::check_import)),
      write(shards, entity_detail::for_shard(entity_detail::shard_request::import_lines));
  if (const auto checked = check.run(file, "checks"); !checked.ok())
    return say(refused, absl::StrCat(file, ": ", checked.message(), "; nothing was written"));
  const bool was_frozen = std::ranges::any_of(before, &entity_detail::shard_summary::is_frozen);
  const bool needs_freeze = check.has_effects() || check.has_rows();
  const bool freezes = needs_freeze && !was_frozen;
  if (freezes && std::ranges::any_of(before, [](const auto& s) { return s.changes != 0; }))
    return say(refused,
               absl::StrCat("the cluster is in use, and may have ",
                            check.has_effects() ? "run the file's timers and tasks"
                                                : "erased the file's rows",
                            " already; to import them anyway, run `entities freeze` first"));
  if (check.has_effects()) TROUPE_TRY(shards.hold());
  auto written = needs_freeze ? shards.set_frozen(true) : absl::OkStatus();
  if (written.ok()) written = write.run(file, "imports");
  if (check.has_effects())
    say(done, "all timers and tasks wait until `release`; `held` lists them");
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
      absl::StrCat(check.has_rows() ? "entities and rows" : "entities",
                   " imported: ", lines - existing, "; there already: ", existing, "\n"));
  if (differing.empty()) return done;
  return say(degraded,
             absl::StrCat("existing entities that differ from their lines: ", differing.size(),
                          "; the first is in line ", std::ranges::min(differing)));
}

}  // namespace troupe::tools
