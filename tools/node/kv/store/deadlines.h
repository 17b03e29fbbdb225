// Names in the order of the times at which they expire: the fields of a hash, or the keys of all
// hashes that have such fields.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/ids.h"
#include "tools/node/kv/store/tree.h"

namespace troupe::kv {

class deadlines {
 public:
  // As for a tree.
  deadlines(pages& in, std::string_view& roots) : tree_(in, roots) {}
  void append_to(std::string& roots) const { tree_.append_to(roots); }

  uint64_t size() const { return tree_.size(); }
  uint64_t count_before(log_time time) const;
  // Of the one that expires first; there is one.
  std::string first_name() const;
  // `from` is the deadline that the name has. Either may be 0, for none.
  void move(std::string_view name, log_time from, log_time to);

  // The earliest deadline in the tree with this number among `roots`, or 0. It reads no page.
  static log_time first_in(std::string_view roots, size_t number);

 private:
  tree tree_;  // the keys are time and name, without values
};

}  // namespace troupe::kv
