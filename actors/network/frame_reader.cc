#include "actors/network/frame_reader.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace troupe {
namespace {

// A payload's memory is kept for the next one, unless it is larger than this.
constexpr size_t most_kept = 8 << 20;

}  // namespace

size_t frame_reader::missing() const {
  return head_size_ < head_.size() ? head_.size() - head_size_
                                   : header_.payload_size - payload_.size();
}

absl::StatusOr<bool> frame_reader::read(std::string_view& bytes) {
  if (head_size_ == head_.size() && missing() == 0) {  // the frame of the last call
    head_size_ = 0;
    if (payload_.capacity() > most_kept) std::vector<char>().swap(payload_);
    payload_.clear();
  }
  const auto take = [&] {
    const auto part = bytes.substr(0, missing());
    bytes.remove_prefix(part.size());
    return part;
  };
  if (head_size_ < head_.size()) {
    const auto part = take();
    std::ranges::copy(part, head_.begin() + head_size_);
    head_size_ += part.size();
    if (head_size_ < head_.size()) return false;
    if (auto s = parse_header(); !s.ok()) return s;
  }
  const auto part = take();
  payload_.insert(payload_.end(), part.begin(), part.end());
  return missing() == 0;
}

absl::Status frame_reader::parse_header() {
  const auto parsed = basp::read_header({head_.data(), head_.size()});
  if (!parsed) return absl::InvalidArgumentError("what was sent is not CAF's protocol");
  header_ = *parsed;
  const bool message = header_.type == basp::frame_type::direct_message;
  const auto most = message ? most_ : most_handshake;
  if (header_.payload_size > most.value)
    return absl::InvalidArgumentError(
        absl::StrCat("a message of ", header_.payload_size, " bytes was announced"));
  if (header_.payload_size == 0 && header_.type != basp::frame_type::heartbeat)
    return absl::InvalidArgumentError("a message without content was sent");
  payload_.reserve(header_.payload_size);  // untouched memory costs nothing
  return absl::OkStatus();
}

}  // namespace troupe
