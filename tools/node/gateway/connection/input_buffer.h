// Bytes of a client that were read from its socket and are not parsed yet.
//
// Many clients send a whole pipeline before they read any reply. Unless the gateway reads on while
// its replies are stuck, each side waits for the other.
#pragma once

#include <list>
#include <string>
#include <string_view>

#include "tools/node/gateway/connection/budget.h"

namespace troupe::redis {

class input_buffer {
 public:
  // What each connection may have, however much the others have.
  static constexpr size_t own_bytes = 16 << 10;

  explicit input_buffer(budget& shared) : shared_(shared) {}
  ~input_buffer() { clear(); }
  input_buffer(const input_buffer&) = delete;
  input_buffer& operator=(const input_buffer&) = delete;

  size_t size() const { return bytes_; }
  bool may_grow() const { return bytes_ < own_bytes || shared_.unread < shared_.max_unread; }

  void push_back(std::string_view bytes) {
    if (pieces_.empty() || pieces_.back().size() >= own_bytes) pieces_.emplace_back();
    pieces_.back() += bytes;
    count(bytes.size());
  }
  void push_front(std::string_view bytes) { count(pieces_.emplace_front(bytes).size()); }
  // Empty if there is nothing.
  std::string pop_front() {
    if (pieces_.empty()) return {};
    std::string piece = std::move(pieces_.front());
    pieces_.pop_front();
    count(-piece.size());
    return piece;
  }
  void clear() {
    pieces_.clear();
    count(-bytes_);
  }

 private:
  void count(size_t more) {
    bytes_ += more;
    shared_.unread += more;
  }

  budget& shared_;
  std::list<std::string> pieces_;
  size_t bytes_ = 0;
};

}  // namespace troupe::redis
