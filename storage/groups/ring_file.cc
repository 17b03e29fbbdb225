#include "storage/groups/ring_file.h"

#include <algorithm>
#include <utility>

#include <absl/strings/str_cat.h>

#include "proto/trace.h"
#include "storage/engine_check.h"
#include "storage/env/bad_blocks.h"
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
  TROUPE_TRY_LET(const auto both,
                 file_content::read(from, 0, journal_header::second_copy + journal_header::size));
  const auto first = both.from(0).substr(0, journal_header::size);
  const auto second = both.from(journal_header::second_copy);
  auto header = decode_journal_header(first);
  const bool first_is_corrupt = absl::IsDataLoss(header.status());
  if (first_is_corrupt) header = decode_journal_header(second);
  if (absl::IsDataLoss(header.status()) && !both.unreadable().empty())
    return no_readable_copy(from.path(), "the header");
  if (!header.ok())
    return absl::Status(header.status().code(),
                        absl::StrCat(from.path(), " at offset 0: ", header.status().message()));
  if (first == second) return header;
  TROUPE_EVENT(warn) << "repairing from its copy: the header of " << from.path();
  TROUPE_TRY(write_over_bad_blocks(from, first_is_corrupt ? 0 : journal_header::second_copy,
                                   encode_journal_header(*header)));
  return header;
}

}  // namespace

std::optional<std::string> ring_content::bytes(uint64_t position, uint64_t length) const {
  std::string found;
  while (found.size() < length) {
    const auto more =
        content_.from(journal_header::ring + ((position + found.size()) % header_.capacity()));
    if (more.empty()) return std::nullopt;
    found += more.substr(0, length - found.size());
  }
  return found;
}

std::vector<uint64_t> ring_content::unreadable_pages(uint64_t position, uint64_t length) const {
  std::vector<uint64_t> found;
  for (uint64_t at = position; at < position + length; at += header_.page)
    if (!content_.is_readable(journal_header::ring + (at % header_.capacity()), header_.page))
      found.push_back(at);
  return found;
}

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
  auto opened = files.open(path, open_mode::existing);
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

absl::StatusOr<ring_content> ring_file::read() {
  TROUPE_TRY_LET(auto content,
                 file_content::read(*file_, journal_header::ring, header_.capacity()));
  return ring_content(std::move(content), header_);
}

absl::Status ring_file::probe() {
  TROUPE_TRY(write_over_bad_blocks(*file_, journal_header::scratch, "probe"));
  return file_->sync();
}

}  // namespace troupe::storage
