// The elements of a small collection, which RDB packs into one string.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <string>

#include "tools/node/kv/rdb/input.h"

namespace troupe::kv::rdb {

enum class packing : uint8_t { listpack, ziplist, intset, zipmap };

class packed {
 public:
  // Takes the string from `from`, which also gets the errors.
  packed(input& from, packing how);
  packed(const packed&) = delete;
  packed& operator=(const packed&) = delete;

  // False after an error, too.
  bool has_more() const { return from_.ok() && !in_.rest().empty(); }
  // It is an error if there is none. An integer comes as its digits.
  std::string next();
  // It is an error if the element is something else.
  int64_t next_integer();

 private:
  bool read_frame();
  std::string of_listpack();
  std::string of_listpack_without_trailer();
  std::string of_ziplist();
  std::string of_zipmap();
  void fail();

  input& from_;
  const packing how_;
  const std::string bytes_;
  input in_;
  size_t width_ = 0;       // of an intset's elements
  bool is_value_ = false;  // the next element of a zipmap
};

}  // namespace troupe::kv::rdb
