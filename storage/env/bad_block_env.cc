#include "storage/env/bad_block_env.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "proto/trace.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Not zeros, which would look like the end of a log.
constexpr char bad_block_byte = '\xff';
// A record of ZFS can be this large.
constexpr uint64_t max_bad_bytes = 1 << 20;

class bad_block_file final : public file {
 public:
  explicit bad_block_file(std::unique_ptr<file> real)
      : file(real->path()), real_(std::move(real)) {}

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    std::string bytes;
    TROUPE_TRY(read_into(bytes, offset, length));
    return bytes;
  }

  absl::Status read_into(std::string& bytes, uint64_t offset, uint64_t length) override {
    auto status = real_->read_into(bytes, offset, length);
    if (!absl::IsUnknown(status)) return status;
    TROUPE_TRY_LET(const auto file_size, real_->size());
    TROUPE_TRY_LET(bytes, read_blocks(offset, std::min(offset + length, file_size)));
    return absl::OkStatus();
  }

  absl::Status write(uint64_t offset, std::string_view bytes) override {
    auto status = real_->write(offset, bytes);
    if (!absl::IsUnknown(status) || bytes.empty()) return status;
    TROUPE_TRY_LET(const bool first_was_bad, replace_if_bad(offset));
    TROUPE_TRY_LET(const bool last_was_bad, replace_if_bad(offset + bytes.size() - 1));
    return first_was_bad || last_was_bad ? real_->write(offset, bytes) : status;
  }

  // The kernel reads the last block, to zero the part that is cut off.
  absl::Status truncate(uint64_t size) override {
    auto status = real_->truncate(size);
    if (!absl::IsUnknown(status)) return status;
    TROUPE_TRY_LET(const bool was_bad, replace_if_bad(size));
    return was_bad ? real_->truncate(size) : status;
  }

  absl::StatusOr<uint64_t> size() override { return real_->size(); }
  uint64_t block_size() const override { return real_->block_size(); }
  void uncache(uint64_t offset, uint64_t length) override { real_->uncache(offset, length); }
  absl::Status allocate(uint64_t size) override { return real_->allocate(size); }
  absl::Status sync() override { return real_->sync(); }
  absl::Status discard_cache() override { return real_->discard_cache(); }
  absl::Status hold() override { return real_->hold(); }
  bool claim() override { return real_->claim(); }
  bool has_name() override { return real_->has_name(); }
  absl::StatusOr<std::unique_ptr<file>> open_beside(const std::string& name) override {
    return real_->open_beside(name);
  }

 private:
  uint64_t block_of(uint64_t offset) const { return offset - (offset % block_size()); }

  // Whether the disk itself, not the cache, gives the first or the last byte of the file.
  bool is_disk_alive() {
    const auto is_readable = [this](uint64_t offset) {
      real_->uncache(offset, 1);
      return real_->read(offset, 1).ok();
    };
    const auto file_size = real_->size().value_or(0);
    return file_size > 0 && (is_readable(0) || is_readable(file_size - 1));
  }

  // Reads within one block. Nothing: the block is bad.
  absl::StatusOr<std::optional<std::string>> read_block(uint64_t offset, uint64_t length) {
    auto bytes = read_with_retries(*real_, offset, length);
    if (!absl::IsDataLoss(bytes.status())) return bytes;
    if (!is_disk_alive()) return absl::UnknownError(bytes.status().message());
    bytes = real_->read(offset, length);  // an outage may have ended just now
    if (!absl::IsUnknown(bytes.status())) return bytes;
    if (bad_blocks_.insert(block_of(offset)).second)
      TROUPE_EVENT(warn) << "taken for corrupt: " << bytes.status().message();
    if (bad_blocks_.size() * block_size() > max_bad_bytes) return bytes.status();
    return std::nullopt;
  }

  absl::StatusOr<std::string> read_blocks(uint64_t begin, uint64_t end) {
    std::string bytes;
    for (uint64_t at = begin; at < end; at = block_of(at) + block_size()) {
      const uint64_t length = std::min(end, block_of(at) + block_size()) - at;
      TROUPE_TRY_LET(const auto block, read_block(at, length));
      bytes += block.value_or(std::string(length, bad_block_byte));
    }
    return bytes;
  }

  // If the block with this byte is bad, writes what it reads as. Returns whether it was.
  absl::StatusOr<bool> replace_if_bad(uint64_t offset) {
    const uint64_t block = block_of(offset);
    TROUPE_TRY_LET(const auto bytes, read_block(block, block_size()));
    if (bytes) return false;
    TROUPE_TRY_LET(const auto file_size, real_->size());
    TROUPE_TRY(real_->write(block, std::string(block_size(), bad_block_byte)));
    if (file_size < block + block_size()) TROUPE_TRY(real_->truncate(file_size));
    return true;
  }

  const std::unique_ptr<file> real_;
  std::set<uint64_t> bad_blocks_;  // the offsets of those that were met
};

}  // namespace

absl::StatusOr<std::unique_ptr<file>> bad_block_env::open(const std::string& path, open_mode mode) {
  TROUPE_TRY_LET(auto real, real_.open(path, mode));
  return std::make_unique<bad_block_file>(std::move(real));
}

}  // namespace troupe::storage
