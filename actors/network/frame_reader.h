// Cuts the bytes of a connection into frames of BASP, the protocol of CAF's remote actors.
//
// CAF's own reader believes a header: it takes as much memory as the header claims, and tells
// nobody about bytes before a whole payload is there. This one checks each header first, and takes
// memory only for bytes that have arrived.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/network/basp.h"
#include "proto/ids.h"

namespace troupe {

class frame_reader {
 public:
  // Handshakes and notices about actors are never larger.
  static constexpr byte_count most_handshake = KiB(16);

  // `most`: of the payload of a message.
  explicit frame_reader(byte_count most) : most_(most) {}

  // Takes bytes from the front of `bytes`, up to the end of a frame. True: there is a whole frame,
  // until the next call. False: more bytes are needed. An error: these bytes are no BASP.
  absl::StatusOr<bool> read(std::string_view& bytes);

  const basp::header& header() const { return header_; }
  std::string_view payload() const { return {payload_.data(), payload_.size()}; }
  // Of the frame that has begun.
  size_t missing() const;

 private:
  absl::Status parse_header();

  byte_count most_;
  std::array<char, basp::header::size> head_{};
  size_t head_size_ = 0;  // bytes of the header that have arrived
  basp::header header_;
  std::vector<char> payload_;
};

}  // namespace troupe
