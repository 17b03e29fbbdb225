#include "tools/kv/store/rocksdb/rocksdb_snapshot.h"

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "proto/trace.h"
#include "rocksdb/utilities/checkpoint.h"
#include "storage/try.h"
#include "tools/kv/snapshot/snapshot.h"
#include "tools/kv/store/rocksdb/rocksdb_error.h"
#include "tools/kv/store/rocksdb/rocksdb_files.h"

namespace troupe::kv {
namespace {

enum class tag : uint8_t { file = 1, end = 2 };

bool all_digits(absl::string_view text) {
  return !text.empty() && text.size() <= 20 && std::ranges::all_of(text, absl::ascii_isdigit);
}

}  // namespace

bool is_name_of_database(std::string_view name) {
  absl::string_view rest(name.data(), name.size());
  if (rest == "CURRENT") return true;
  if (absl::ConsumePrefix(&rest, "MANIFEST-") || absl::ConsumeSuffix(&rest, ".sst"))
    return all_digits(rest);
  return false;
}

// -- giving ---------------------------------------------------------------------------------------

absl::StatusOr<std::unique_ptr<checkpoint_source>> checkpoint_source::begin(
    rocksdb::DB& database, const std::string& dir,
    std::function<void(const absl::Status&)> on_damage, std::function<bool()> has_room) {
  const auto files = database.GetEnv()->GetFileSystem();
  TROUPE_TRY(remove_tree(*files, dir));
  auto source = std::unique_ptr<checkpoint_source>(
      new checkpoint_source(database, dir, std::move(on_damage)));
  source->has_room_ = std::move(has_room);
  // RocksDB adds and removes tables meanwhile. Those of the checkpoint exist before it or after it,
  // so the checksums are noted twice.
  TROUPE_TRY(source->note_sums(database));
  rocksdb::Checkpoint* raw = nullptr;
  auto made = rocksdb::Checkpoint::Create(&database, &raw);
  const auto checkpoint = std::unique_ptr<rocksdb::Checkpoint>(raw);
  if (made.ok()) made = checkpoint->CreateCheckpoint(dir);
  if (!made.ok()) return status_of(made, dir);
  TROUPE_TRY(source->note_sums(database));
  TROUPE_TRY_LET(auto names, list(*files, dir));
  for (auto& name : names)
    if (is_name_of_database(name)) source->names_.push_back(std::move(name));
  return source;
}

checkpoint_source::checkpoint_source(rocksdb::DB& database, std::string dir,
                                     std::function<void(const absl::Status&)> on_damage)
    : files_(database.GetEnv()->GetFileSystem()),
      sums_of_(database.GetDBOptions().file_checksum_gen_factory),
      dir_(std::move(dir)),
      on_damage_(std::move(on_damage)) {}

checkpoint_source::~checkpoint_source() {
  file_ = nullptr;
  for (const auto& dir : {dir_, dir_ + ".tmp"})
    if (auto s = remove_tree(*files_, dir); !s.ok())
      TROUPE_EVENT(warn) << "cannot remove the files that a snapshot was read from: "
                         << s.message();
}

absl::Status checkpoint_source::note_sums(rocksdb::DB& database) {
  const auto list = std::unique_ptr<rocksdb::FileChecksumList>(rocksdb::NewFileChecksumList());
  std::vector<uint64_t> numbers;
  std::vector<std::string> sums, makers;
  auto s = database.GetLiveFilesChecksumInfo(list.get());
  if (s.ok()) s = list->GetAllFileChecksums(&numbers, &sums, &makers);
  for (size_t i = 0; i < numbers.size(); ++i)
    if (!sums[i].empty()) sums_[absl::StrFormat("%06d.sst", numbers[i])] = std::move(sums[i]);
  return status_of(s, dir_);
}

absl::StatusOr<std::string> checkpoint_source::next() {
  if (!ended_ && !has_room_()) return absl::ResourceExhaustedError("the disk is full");
  auto piece = read_piece();
  if (absl::IsDataLoss(piece.status())) on_damage_(piece.status());
  return piece;
}

// A piece has bytes of one file, or what stands between two files.
absl::StatusOr<std::string> checkpoint_source::read_piece() {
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

absl::Status checkpoint_source::begin_file(const std::string& name, std::string& piece) {
  const auto path = dir_ + "/" + name;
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

absl::Status checkpoint_source::read_bytes(std::string& piece) {
  piece.resize(std::min<uint64_t>(left_, piece_bytes));
  rocksdb::Slice bytes;
  const auto s = file_->Read(piece.size(), {}, &bytes, piece.data(), nullptr);
  if (!s.ok()) return status_of(s, dir_);
  if (bytes.size() != piece.size()) return absl::DataLossError(dir_ + ": a file is too short");
  if (bytes.data() != piece.data()) piece = bytes.ToStringView();
  const auto& name = names_[begun_ - 1];
  if (offers_links_ && name.ends_with(".sst")) place_ = {dir_ + "/" + name, read_};
  left_ -= piece.size();
  read_ += piece.size();
  if (sum_) sum_->Update(piece.data(), piece.size());
  return left_ == 0 ? check_file() : absl::OkStatus();
}

absl::Status checkpoint_source::check_file() {
  if (!sum_) return absl::OkStatus();
  sum_->Finalize();
  const auto& name = names_[begun_ - 1];
  if (sum_->GetChecksum() == sums_[name]) return absl::OkStatus();
  return absl::DataLossError(absl::StrCat(dir_, "/", name, ": it is not what was written"));
}

// -- taking ---------------------------------------------------------------------------------------

namespace {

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
