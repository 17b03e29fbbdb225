#include "storage/snapshots/snapshot_stream.h"

#include <utility>

#include "storage/try.h"

namespace troupe::storage {
namespace {

class stream_file final : public file {
 public:
  stream_file(std::string name, stream_pieces next)
      : file(std::move(name)), next_(std::move(next)) {}

  absl::StatusOr<std::string> read(uint64_t offset, uint64_t length) override {
    if (offset != position_) return only_in_order();
    while (buffer_.size() < length) {
      TROUPE_TRY_LET(const auto piece, next_());
      if (piece.empty()) break;
      buffer_ += piece;
    }
    auto bytes = buffer_.substr(0, length);
    buffer_.erase(0, length);
    position_ += bytes.size();
    return bytes;
  }
  absl::StatusOr<uint64_t> size() override { return only_in_order(); }
  absl::Status write(uint64_t /*offset*/, std::string_view /*bytes*/) override {
    return only_in_order();
  }
  absl::Status truncate(uint64_t /*size*/) override { return only_in_order(); }
  absl::Status allocate(uint64_t /*size*/) override { return only_in_order(); }
  absl::Status sync() override { return only_in_order(); }

 private:
  absl::Status only_in_order() const {
    return absl::FailedPreconditionError(path() + ": a stream can only be read in order");
  }

  const stream_pieces next_;
  std::string buffer_;
  uint64_t position_ = 0;
};

}  // namespace

absl::StatusOr<std::unique_ptr<snapshot_reader>> open_snapshot_stream(const std::string& name,
                                                                      stream_pieces next) {
  return snapshot_reader::open_stream(std::make_unique<stream_file>(name, std::move(next)));
}

}  // namespace troupe::storage
