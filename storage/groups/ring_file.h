// The journal's file as a circle of bytes: what passes its end continues at its start. Its size
// never changes, so writing needs no space. One thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "storage/env/env.h"
#include "storage/env/file_content.h"
#include "storage/groups/journal_format.h"

namespace troupe::storage {

// What one read found in the ring. Positions count modulo the capacity.
class ring_content {
 public:
  ring_content(file_content content, const journal_header& header)
      : content_(std::move(content)), header_(header) {}

  const journal_header& header() const { return header_; }
  // Nothing when any of the bytes is unreadable.
  std::optional<std::string> bytes(uint64_t position, uint64_t length) const;
  // The positions of the pages with an unreadable byte, among those in this range.
  std::vector<uint64_t> unreadable_pages(uint64_t position, uint64_t length) const;

 private:
  file_content content_;
  journal_header header_;
};

class ring_file {
 public:
  // Makes a file with an empty first block. Atomic, and durable when it returns.
  static absl::Status create(env& files, const std::string& dir, const journal_header& header);
  // Repairs a corrupt copy of the header, without a sync. kDataLoss when the file is missing or cut
  // short; otherwise as decode_journal_header.
  static absl::StatusOr<ring_file> open(env& files, const std::string& dir);

  const journal_header& header() const { return header_; }
  const std::string& path() const { return file_->path(); }

  // Positions count modulo the capacity.
  absl::Status write(uint64_t position, std::string_view bytes);
  absl::StatusOr<ring_content> read();
  absl::Status sync() { return file_->sync(); }
  // Writes outside of the ring and syncs.
  absl::Status probe();

 private:
  ring_file(std::unique_ptr<file> opened, const journal_header& header);

  std::unique_ptr<file> file_;
  journal_header header_;
};

}  // namespace troupe::storage
