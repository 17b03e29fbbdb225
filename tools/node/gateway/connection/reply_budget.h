// How many bytes the replies to a run may take, and how many of its reads are asked at once.
//
// Nobody knows the size of a reply before it comes. So reads are granted what the replies before
// them have needed, with a margin, and those whose replies did not fit are asked again.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "proto/frames.h"
#include "tools/node/gateway/connection/output_buffer.h"

namespace troupe::redis {

class reply_budget {
 public:
  // One action asks for about so many bytes of replies at most.
  static constexpr size_t usual_portion = 4 << 20;

  // What one run has of the budget.
  struct share {
    size_t granted = 0;  // for the replies that are under way
    size_t least = 0;    // not 0: the next read is asked alone, with so many bytes
  };
  // The commands that are asked at once.
  struct portion {
    uint32_t count;
    size_t bytes;
  };

  reply_budget(size_t max_reply_bytes, output_buffer& output)
      : max_reply_bytes_(max_reply_bytes), output_(output) {}

  // Of a run that has `count` commands left.
  portion next_portion(const share& s, uint32_t count) const {
    if (s.least != 0) return {1, s.least};
    const size_t each = 2 * estimate_;
    const size_t reads = std::clamp<size_t>(usual_portion / each, 1, count);
    return {static_cast<uint32_t>(reads), std::clamp(each * reads, least_grant, max_reply_bytes_)};
  }

  // With `may_wait`, the connection gets in line for the bytes if they are not free.
  bool try_grant(share& s, size_t bytes, bool may_wait = true) {
    if (!(may_wait ? output_.try_grant(bytes) : output_.try_grant_free(bytes))) return false;
    s.granted = bytes;
    return true;
  }
  bool is_largest(const share& s) const { return s.granted >= max_reply_bytes_; }
  void release(share& s) { output_.release(s.granted); }
  // The same when these replies have fitted. Without any, the next portion is larger.
  void on_replies(share& s, frames_view replies) {
    if (replies.empty()) {
      s.least = std::min(s.granted < second_grant ? second_grant : SIZE_MAX, max_reply_bytes_);
    } else {
      s.least = 0;
      estimate_ = std::max(replies.bytes().size() / replies.size(), estimate_ / 8 * 7);
    }
    release(s);
  }

 private:
  static constexpr size_t least_grant = 2 << 10, second_grant = 1 << 20;

  size_t max_reply_bytes_;
  output_buffer& output_;
  size_t estimate_ = 128;  // of one reply
};

}  // namespace troupe::redis
