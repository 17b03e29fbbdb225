// The snapshot of a small state as one string, for the machines of tests and benchmarks.
#pragma once

#include <string>
#include <utility>

#include "actors/machine.h"
#include "storage/try.h"

namespace troupe {

// Gives the bytes of a snapshot, in pieces of `size`.
class bytes_source final : public snapshot_source {
 public:
  explicit bytes_source(std::string bytes, size_t size = 5000, log_index last = {})
      : bytes_(std::move(bytes)), size_(size), last_(last) {}
  absl::StatusOr<std::string> next() override {
    auto piece = bytes_.substr(at_, size_);
    at_ += piece.size();
    return piece;
  }
  log_index last() const override { return last_; }

 private:
  const std::string bytes_;
  const size_t size_;
  const log_index last_;
  size_t at_ = 0;
};

inline absl::StatusOr<std::string> read_to_end(snapshot_source& from) {
  std::string all;
  for (;;) {
    TROUPE_TRY_LET(const auto piece, from.next());
    if (piece.empty()) return all;
    all += piece;
  }
}

}  // namespace troupe
