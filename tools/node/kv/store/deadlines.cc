#include "tools/node/kv/store/deadlines.h"

#include "proto/check.h"
#include "tools/node/kv/format/big_endian.h"

namespace troupe::kv {
namespace {

constexpr size_t deadline_bytes = sizeof(uint64_t);

std::string deadline_key(log_time time, std::string_view name = {}) {
  std::string key;
  append_big_endian(time.value, deadline_bytes, key);
  key += name;
  return key;
}

}  // namespace

uint64_t deadlines::count_before(log_time time) const {
  return size() == 0 ? 0 : tree_.find(deadline_key(time)).rank;
}

std::string deadlines::first_name() const {
  return std::string(tree_.at(0).key.substr(deadline_bytes));
}

void deadlines::move(std::string_view name, log_time from, log_time to) {
  if (from) {
    const auto at = tree_.find(deadline_key(from, name));
    TROUPE_CHECK(at.found, "a name is listed under its deadline");
    tree_.erase(at.rank);
  }
  if (!to) return;
  const auto key = deadline_key(to, name);
  tree_.insert(tree_.find(key).rank, {key, {}});
}

log_time deadlines::first_in(std::string_view roots, size_t number) {
  const auto key = tree::first_key(roots, number);
  return log_time(key.size() < deadline_bytes ? 0 : big_endian_at(key, deadline_bytes));
}

}  // namespace troupe::kv
