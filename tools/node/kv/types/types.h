// The collections that keys hold, for call::open() and call::keep(). Hashes, sorted sets and
// streams have their own headers.
#pragma once

#include "tools/node/kv/store/store.h"
#include "tools/node/kv/store/tree.h"
#include "tools/node/kv/types/dictionary.h"

namespace troupe::kv {

// Its members have no values.
struct set : dictionary {
  static constexpr auto type = value_type::set;
  using dictionary::dictionary;
};

// Its entries have no keys.
struct list : tree {
  static constexpr auto type = value_type::list;
  list(pages& in, std::string_view& roots) : tree(in, roots) {}
};

}  // namespace troupe::kv
