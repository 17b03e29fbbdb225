// Writes the bytes of snapshots, and reads them wherever a piece ends. Numbers are little endian.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "actors/machine.h"

namespace troupe::kv {

// A piece ends when it has this many bytes.
inline constexpr size_t piece_bytes = 64 << 10;

template <class Number>
void put_number(std::string& out, Number n) {
  out.append(reinterpret_cast<const char*>(&n), sizeof n);
}

// Reads what was written with put_number(). After an error all that it returns is 0 or empty. One
// thread at a time.
class taker {
 public:
  explicit taker(snapshot_source& from) : from_(from) {}

  const absl::Status& status() const { return status_; }
  // Valid until the next call.
  std::string_view bytes(size_t count);
  template <class Number>
  Number number() {
    Number n = 0;
    const auto from = bytes(sizeof n);
    if (!from.empty()) std::memcpy(&n, from.data(), sizeof n);
    return n;
  }
  // Fails if anything follows.
  void expect_end();
  // Sets the status to kDataLoss, unless there is an error already.
  void fail(const std::string& why);

 private:
  void more();

  snapshot_source& from_;
  absl::Status status_;
  std::string bytes_;
  size_t at_ = 0;
};

}  // namespace troupe::kv
