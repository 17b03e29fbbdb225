#include "storage/groups/ring_file.h"

#include <algorithm>
#include <utility>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/engine_check.h"
#include "storage/env/bad_block_env.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Zeros, because a sync after overwriting changes no metadata (README.md has numbers).
absl::Status format_ring(env& files, const std::string& path, const journal_header& header) {
  TROUPE_TRY_LET(const auto to, files.open(path, open_mode::create));
  const uint64_t size = journal_header::ring + header.capacity();
  TROUPE_TRY(to->allocate(size));
  const std::string zeros(std::min(size, KiB(256).value), '\0');
  for (uint64_t at = 0; at < size; at += zeros.size())
    TROUPE_TRY(to->write(at, std::string_view(zeros).substr(0, size - at)));
  for (const uint64_t at : {uint64_t{0}, journal_header::second_copy})
    TROUPE_TRY(to->write(at, encode_journal_header(header)));
  std::string block;
  for (const uint64_t copy : {0, 1})
    encode_block(header, {{1, 1, 0, payload_checksum(header.salt, "")}, copy}, "", block);
  TROUPE_TRY(to->write(journal_header::ring, block));
  return to->sync();
}

absl::StatusOr<journal_header> read_journal_header(file& from) {
  TROUPE_TRY_LET(const auto first, from.read(0, journal_header::size));
  TROUPE_TRY_LET(const auto second, from.read(journal_header::second_copy, journal_header::size));
  auto header = decode_journal_header(first);
  const bool first_is_corrupt = absl::IsDataLoss(header.status());
  if (first_is_corrupt) header = decode_journal_header(second);
  if (!header.ok())
    return absl::Status(header.status().code(),
                        absl::StrCat(from.path(), " at offset 0: ", header.status().message()));
  if (first == second) return header;
  TROUPE_EVENT(warn) << "repairing from its copy: the header of " << from.path();
  TROUPE_TRY(from.write(first_is_corrupt ? 0 : journal_header::second_copy,
                        encode_journal_header(*header)));
  return header;
}

}  // namespace

ring_file::ring_file(std::unique_ptr<file> opened, const journal_header& header)
    : file_(std::move(opened)), header_(header) {}

absl::Status ring_file::create(env& files, const std::string& dir, const journal_header& header) {
  const auto path = absl::StrCat(dir, "/", journal_file), unfinished = path + ".new";
  TROUPE_TRY(remove_if_there(files, unfinished));
  if (auto made = format_ring(files, unfinished, header); !made.ok()) {
    files.remove(unfinished).IgnoreError();  // it may have filled the disk
    return made;
  }
  TROUPE_TRY(files.rename(unfinished, path));
  return files.sync_dir(dir);
}

absl::StatusOr<ring_file> ring_file::open(env& files, const std::string& dir) {
  const auto path = absl::StrCat(dir, "/", journal_file);
  auto opened = bad_block_env(files).open(path, open_mode::existing);
  if (absl::IsNotFound(opened.status()))
    return absl::DataLossError(path + ": it is missing, and with it votes and entries of groups");
  TROUPE_TRY(opened.status());
  TROUPE_TRY((*opened)->discard_cache());
  TROUPE_TRY_LET(const auto header, read_journal_header(**opened));
  TROUPE_TRY_LET(const auto size, (*opened)->size());
  if (size < journal_header::ring + header.capacity())
    return absl::DataLossError(absl::StrCat(path, " at offset ", size, ": its end is missing"));
  return ring_file(*std::move(opened), header);
}

absl::Status ring_file::write(uint64_t position, std::string_view bytes) {
  position %= header_.capacity();
  const auto first = bytes.substr(0, header_.capacity() - position);
  TROUPE_TRY(file_->write(journal_header::ring + position, first));
  if (first.size() == bytes.size()) return absl::OkStatus();
  return file_->write(journal_header::ring, bytes.substr(first.size()));
}

absl::StatusOr<std::string> ring_file::read(uint64_t position, uint64_t length) {
  position %= header_.capacity();
  const uint64_t first = std::min(length, header_.capacity() - position);
  TROUPE_TRY_LET(auto bytes, file_->read(journal_header::ring + position, first));
  if (first == length) return bytes;
  TROUPE_TRY_LET(const auto rest, file_->read(journal_header::ring, length - first));
  return bytes + rest;
}

absl::StatusOr<std::vector<uint64_t>> ring_file::unreadable_pages(uint64_t position,
                                                                  uint64_t length) {
  TROUPE_TRY_LET(const auto plain, file_->open_beside(journal_file));
  std::vector<uint64_t> found;
  for (uint64_t at = position; at < position + length; at += header_.page) {
    const auto offset = journal_header::ring + (at % header_.capacity());
    const auto status = read_with_retries(*plain, offset, header_.page).status();
    if (!absl::IsDataLoss(status)) TROUPE_TRY(status);
    if (!status.ok()) found.push_back(at);
  }
  return found;
}

absl::Status ring_file::probe() {
  TROUPE_TRY(file_->write(journal_header::scratch, "probe"));
  return file_->sync();
}

}  // namespace troupe::storage
