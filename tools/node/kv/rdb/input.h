// Takes the numbers and strings of RDB from any bytes.
//
// The first error stays, and all that is taken after it is 0 or empty. So only loops, and those who
// act on what they took, have to check ok().
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "tools/node/kv/store/meter.h"

namespace troupe::kv::rdb {

class input {
 public:
  // `costs`, unless it is null, is charged for the work, and may throw.
  explicit input(std::string_view bytes, meter* costs = nullptr) : rest_(bytes), costs_(costs) {}

  bool ok() const { return status_.ok(); }
  const absl::Status& status() const { return status_; }
  void fail(const absl::Status& why);
  void corrupt(const std::string& what) { fail(absl::DataLossError("corrupt: " + what)); }
  void unsupported(const std::string& what) {
    fail(absl::UnimplementedError("not supported: " + what));
  }
  void charge(uint64_t work) {
    if (costs_ != nullptr) costs_->charge(work);
  }
  // For memory that adds up, beyond that of one string.
  void borrow(uint64_t size) {
    if (costs_ != nullptr) costs_->borrow(size);
  }

  std::string_view rest() const { return rest_; }
  std::string_view bytes(uint64_t count);
  uint8_t byte() { return static_cast<uint8_t>(little_endian(1)); }
  // These have 1 to 8 bytes.
  uint64_t little_endian(size_t count);
  uint64_t big_endian(size_t count);
  int64_t signed_number(size_t count);
  // A number that takes fewer bytes the smaller it is.
  uint64_t length();
  // Plain, compressed or an integer. It is at most a little longer than the longest value.
  std::string string();
  // Fails with the name of the module whose id comes next.
  void refuse_module();
  // These two pass over data of any length. That of a module begins with its id.
  void skip_string();
  void skip_module();

 private:
  uint64_t length_from(uint8_t first);
  bool admits(uint64_t size);
  std::string decompress();

  std::string_view rest_;
  meter* costs_;
  absl::Status status_;
};

}  // namespace troupe::kv::rdb
