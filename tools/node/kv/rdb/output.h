// Writes the numbers and strings of RDB in their plain encodings, and passes them on in pieces.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "proto/ids.h"

namespace troupe::kv::rdb {

class output {
 public:
  // `take` outlives this object. Once it has returned false, it gets nothing more.
  explicit output(absl::FunctionRef<bool(std::string_view)> take) : take_(take) {}

  bool ok() const { return ok_; }

  void bytes(std::string_view some);
  template <class Code>
  void byte(Code code) {
    little_endian(static_cast<uint8_t>(code), 1);
  }
  void little_endian(uint64_t n, size_t count);
  void length(uint64_t n);
  void string(std::string_view text) {
    length(text.size());
    bytes(text);
  }
  // Adds the checksum of all bytes, and passes on what is left.
  void finish();

 private:
  void pass_on();

  const absl::FunctionRef<bool(std::string_view)> take_;
  std::string waiting_;
  uint64_t sum_ = 0;
  bool ok_ = true;
};

void append_little_endian(uint64_t n, size_t count, std::string& out);
// For a date in milliseconds; `time_offset` is as in `context`.
void write_date(log_time time, int64_t time_offset, output& out);

}  // namespace troupe::kv::rdb
