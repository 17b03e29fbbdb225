#include "tools/node/kv/types/dictionary.h"

#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/store/store.h"
#include "tools/node/kv/types/numbered_key.h"

namespace troupe::kv {
namespace {

// A name's key in the tree begins with its hash.
constexpr size_t hash_bytes = 6;

numbered_key<hash_bytes> key_by_hash(std::string_view name) {
  return numbered_key<hash_bytes>(store::hash_of(name), name);
}

dictionary::entry named(const tree::entry& e) { return {e.key.substr(hash_bytes), e.value}; }

}  // namespace

std::optional<std::string_view> dictionary::find(std::string_view name) const {
  const auto at = tree_.find(key_by_hash(name));
  return at.found ? std::optional(at.value) : std::nullopt;
}

dictionary::entry dictionary::at(uint64_t rank) const { return named(tree_.at(rank)); }

bool dictionary::put(std::string_view name, std::string_view value) {
  return tree_.put({key_by_hash(name), value});
}

bool dictionary::erase(std::string_view name) { return tree_.erase_key(key_by_hash(name)); }

void dictionary::walk(absl::FunctionRef<bool(entry)> visit) const {
  tree_.walk(0, [&](tree::entry e) { return visit(named(e)); });
}

// One page is given as a whole, since its order is another one. So is the rest of a dictionary that
// has shrunk to one page between two calls.
uint64_t dictionary::scan(uint64_t cursor, uint64_t count,
                          absl::FunctionRef<bool(entry)> visit) const {
  const bool whole = !tree_.has_pages();
  uint64_t last = 0, next = 0;
  const uint64_t first = whole ? 0 : tree_.find(numbered_key<hash_bytes>(cursor)).rank;
  tree_.walk(first, [&](tree::entry e) {
    const uint64_t hash = big_endian_at(e.key, hash_bytes);
    if (!whole && count == 0 && hash != last) {
      next = hash;
      return false;
    }
    if (!visit(named(e))) count = 1;
    if (count > 0) --count;
    last = hash;
    return true;
  });
  return next;
}

}  // namespace troupe::kv
