#include "tools/node/kv/store/rocksdb/rocksdb_snapshot.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "proto/trace.h"
#include "rocksdb/file_checksum.h"
#include "rocksdb/utilities/checkpoint.h"
#include "storage/try.h"
#include "tools/node/kv/snapshot/snapshot.h"
#include "tools/node/kv/store/rocksdb/rocksdb_error.h"
#include "tools/node/kv/store/rocksdb/rocksdb_files.h"

namespace troupe::kv {
namespace {

enum class tag : uint8_t { file = 1, end = 2 };

bool all_digits(absl::string_view text) {
  return !text.empty() && text.size() <= 20 && std::ranges::all_of(text, absl::ascii_isdigit);
}

class checkpoint_source final : public snapshot_source {
 public:
  checkpoint_source(rocksdb::DB& database, checkpoint_options options)
      : files_(database.GetEnv()->GetFileSystem()),
        sums_of_(database.GetDBOptions().file_checksum_gen_factory),
        options_(std::move(options)) {}

  ~checkpoint_source() override {
    file_ = nullptr;
    for (const auto& dir : {options_.dir, options_.dir + ".tmp"})
      if (auto s = remove_tree(*files_, dir); !s.ok())
        TROUPE_EVENT(warn) << "cannot remove the files that a snapshot was read from: "
                           << s.message();
  }

  absl::Status begin(rocksdb::DB& database) {
    // RocksDB adds and removes tables meanwhile. Those of the checkpoint exist before it or after
    // it, so the checksums are noted twice.
    TROUPE_TRY(note_sums(database));
    rocksdb::Checkpoint* raw = nullptr;
    TROUPE_TRY(status_of(rocksdb::Checkpoint::Create(&database, &raw), options_.dir));
    const auto checkpoint = std::unique_ptr<rocksdb::Checkpoint>(raw);
    TROUPE_TRY(status_of(checkpoint->CreateCheckpoint(options_.dir), options_.dir));
    TROUPE_TRY(note_sums(database));
    TROUPE_TRY_LET(names_, list(*files_, options_.dir));
    std::erase_if(names_, [](const auto& name) { return !is_name_of_database(name); });
    return absl::OkStatus();
  }

  absl::StatusOr<std::string> next() override {
    if (!ended_ && !options_.has_room()) return absl::ResourceExhaustedError("the disk is full");
    auto piece = read_piece();
    if (absl::IsDataLoss(piece.status())) options_.on_damage(piece.status());
    return piece;
  }

  std::optional<file_place> place_of_piece() const override { return place_; }

 private:
  absl::Status note_sums(rocksdb::DB& database) {
    const auto list = std::unique_ptr<rocksdb::FileChecksumList>(rocksdb::NewFileChecksumList());
    std::vector<uint64_t> numbers;
    std::vector<std::string> sums, makers;
    auto s = database.GetLiveFilesChecksumInfo(list.get());
    if (s.ok()) s = list->GetAllFileChecksums(&numbers, &sums, &makers);
    for (size_t i = 0; i < numbers.size(); ++i)
      if (!sums[i].empty()) sums_[absl::StrFormat("%06d.sst", numbers[i])] = std::move(sums[i]);
    return status_of(s, options_.dir);
  }

  // A piece has bytes of one file, or what stands between two files.
  absl::StatusOr<std::string> read_piece() {
    std::string piece;
    place_.reset();
    if (ended_) return piece;
    if (begun_ == 0) piece = files_magic;
    if (left_ > 0) {
      TROUPE_TRY(read_bytes(piece));
    } else if (begun_ < names_.size()) {
      TROUPE_TRY(begin_file(names_[begun_++], piece));
    } else {
      put_number(piece, tag::end);
      put_number(piece, uint64_t{names_.size()});
      ended_ = true;
    }
    return piece;
  }

  absl::Status begin_file(const std::string& name, std::string& piece) {
    const auto path = options_.dir + "/" + name;
    auto s = files_->NewSequentialFile(path, {}, &file_, nullptr);
    if (s.ok()) s = files_->GetFileSize(path, {}, &left_, nullptr);
    read_ = 0;
    sum_ = sums_of_ && sums_.contains(name) ? sums_of_->CreateFileChecksumGenerator({}) : nullptr;
    put_number(piece, tag::file);
    put_number(piece, static_cast<uint32_t>(name.size()));
    put_number(piece, left_);
    piece += name;
    return status_of(s, path);
  }

  absl::Status read_bytes(std::string& piece) {
    piece.resize(std::min<uint64_t>(left_, piece_bytes));
    rocksdb::Slice bytes;
    const auto s = file_->Read(piece.size(), {}, &bytes, piece.data(), nullptr);
    if (!s.ok()) return status_of(s, options_.dir);
    if (bytes.size() != piece.size())
      return absl::DataLossError(options_.dir + ": a file is too short");
    if (bytes.data() != piece.data()) piece = bytes.ToStringView();
    const auto& name = names_[begun_ - 1];
    if (options_.offers_links && name.ends_with(".sst"))
      place_ = {options_.dir + "/" + name, read_};
    left_ -= piece.size();
    read_ += piece.size();
    if (sum_) sum_->Update(piece.data(), piece.size());
    return left_ == 0 ? check_file() : absl::OkStatus();
  }

  absl::Status check_file() {
    if (!sum_) return absl::OkStatus();
    sum_->Finalize();
    const auto& name = names_[begun_ - 1];
    if (sum_->GetChecksum() == sums_[name]) return absl::OkStatus();
    return absl::DataLossError(
        absl::StrCat(options_.dir, "/", name, ": it is not what was written"));
  }

  const std::shared_ptr<rocksdb::FileSystem> files_;
  const std::shared_ptr<rocksdb::FileChecksumGenFactory> sums_of_;
  const checkpoint_options options_;
  std::map<std::string, std::string> sums_;  // checksums of tables by name, if there are any
  std::unique_ptr<rocksdb::FileChecksumGenerator> sum_;  // of file_, if it has a checksum
  std::vector<std::string> names_;
  size_t begun_ = 0;  // how many of names_ were opened
  std::unique_ptr<rocksdb::FSSequentialFile> file_;
  uint64_t left_ = 0;  // bytes of file_ that were not read
  uint64_t read_ = 0;  // and those that were
  bool ended_ = false;
  std::optional<file_place> place_;
};

absl::Status take_file(taker& from, uint64_t size, rocksdb::FileSystem& files,
                       const std::string& path) {
  std::unique_ptr<rocksdb::FSWritableFile> to;
  auto s = files.NewWritableFile(path, {}, &to, nullptr);
  for (uint64_t left = size; s.ok() && left > 0;) {
    const auto bytes = from.bytes(std::min<uint64_t>(left, piece_bytes));
    TROUPE_TRY(from.status());
    s = to->Append({bytes.data(), bytes.size()}, {}, nullptr);
    left -= bytes.size();
  }
  if (s.ok()) s = to->Sync({}, nullptr);
  if (s.ok()) s = to->Close({}, nullptr);
  return status_of(s, path);
}

}  // namespace

bool is_name_of_database(std::string_view name) {
  absl::string_view rest(name.data(), name.size());
  if (rest == "CURRENT") return true;
  if (absl::ConsumePrefix(&rest, "MANIFEST-") || absl::ConsumeSuffix(&rest, ".sst"))
    return all_digits(rest);
  return false;
}

absl::StatusOr<std::unique_ptr<snapshot_source>> begin_checkpoint(rocksdb::DB& database,
                                                                  checkpoint_options options) {
  TROUPE_TRY(remove_tree(*database.GetEnv()->GetFileSystem(), options.dir));
  auto source = std::make_unique<checkpoint_source>(database, std::move(options));
  TROUPE_TRY(source->begin(database));
  return std::unique_ptr<snapshot_source>(std::move(source));
}

absl::Status take_files(taker& from, rocksdb::FileSystem& files, const std::string& dir) {
  std::set<std::string> names;
  while (from.status().ok()) {
    const auto next = tag(from.number<uint8_t>());
    if (next == tag::end) {
      if (from.number<uint64_t>() != names.size()) from.fail("files of the snapshot are missing");
      from.expect_end();
      break;
    }
    const auto length = from.number<uint32_t>();
    const auto size = from.number<uint64_t>();
    if (next != tag::file || length > 64) from.fail("the snapshot has an unknown record");
    const std::string name(from.bytes(from.status().ok() ? length : 0));
    if (!is_name_of_database(name) || !names.insert(name).second)
      from.fail("the snapshot has a file with an invalid name: " + name);
    if (!from.status().ok()) break;
    TROUPE_TRY(take_file(from, size, files, dir + "/" + name));
  }
  TROUPE_TRY(from.status());
  return sync_dir(files, dir);
}

}  // namespace troupe::kv
