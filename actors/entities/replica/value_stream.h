// Decodes values from a snapshot, and holds little more of it than the current one.
#pragma once

#include <string>
#include <string_view>
#include <tuple>

#include "absl/status/status.h"
#include "actors/machine.h"
#include "actors/types/reader.h"
#include "storage/try.h"

namespace troupe::entity_detail {

class value_stream {
 public:
  // `from` must outlive it.
  explicit value_stream(snapshot_source& from) : from_(from) {}

  // The codec cannot pause, so it tries again with twice the bytes. In a tuple, no struct is the
  // outermost one, whose last fields might be missing.
  absl::Status read(auto&... values) {
    for (;;) {
      codec::reader bytes(std::string_view(buffer_).substr(offset_));
      static_cast<void>(bytes(std::tie(values...)));
      if (bytes.failure() == nullptr) {
        offset_ = buffer_.size() - bytes.unread().size();
        return absl::OkStatus();
      }
      if (has_ended_) return malformed();
      TROUPE_TRY(fetch_more());
    }
  }
  absl::Status check_end() {
    TROUPE_TRY(fetch_more());
    return buffer_.empty() ? absl::OkStatus() : malformed();
  }
  static absl::Status malformed() {
    return absl::FailedPreconditionError("its entities cannot be read");
  }

 private:
  absl::Status fetch_more() {
    buffer_.erase(0, offset_);
    offset_ = 0;
    for (const auto wanted = 2 * buffer_.size(); !has_ended_ && buffer_.size() <= wanted;) {
      TROUPE_TRY_LET(const auto piece, from_.next());
      has_ended_ = piece.empty();
      buffer_ += piece;
    }
    return absl::OkStatus();
  }

  snapshot_source& from_;
  std::string buffer_;
  size_t offset_ = 0;  // of the next value
  bool has_ended_ = false;
};

}  // namespace troupe::entity_detail
