#include "tools/node/kv/rdb/output.h"

#include <algorithm>

#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/rdb/format.h"

namespace troupe::kv::rdb {

void append_little_endian(uint64_t n, size_t count, std::string& out) {
  for (; count > 0; --count, n >>= 8) out.push_back(static_cast<char>(n));
}

void write_date(log_time time, int64_t time_offset, output& out) {
  out.little_endian(time.value - std::min<uint64_t>(time.value, time_offset), 8);
}

void output::bytes(std::string_view some) {
  constexpr size_t piece_bytes = 64 << 10;
  waiting_ += some;
  if (waiting_.size() >= piece_bytes) pass_on();
}

void output::little_endian(uint64_t n, size_t count) { append_little_endian(n, count, waiting_); }

void output::length(uint64_t n) {
  if (n < 1 << 6) return byte(n);
  if (n < 1 << 14) return append_big_endian(0x4000 | n, 2, waiting_);
  byte(n <= UINT32_MAX ? 0x80 : 0x81);
  append_big_endian(n, n <= UINT32_MAX ? 4 : 8, waiting_);
}

void output::finish() {
  pass_on();
  little_endian(sum_, 8);
  pass_on();
}

void output::pass_on() {
  ok_ = ok_ && take_(waiting_);
  if (ok_) sum_ = checksum(waiting_, sum_);
  waiting_.clear();
}

}  // namespace troupe::kv::rdb
