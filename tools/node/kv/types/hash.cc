#include "tools/node/kv/types/hash.h"

#include <algorithm>

#include "tools/node/kv/format/big_endian.h"
#include "tools/node/kv/types/numbered_key.h"

namespace troupe::kv {

void hash::append_to(std::string& roots) const {
  values_.append_to(roots);
  if (ordered_.size() == 0) return;
  ordered_.append_to(roots);
  by_field_.append_to(roots);
}

// A hash without deadlines is charged nothing for them, as in earlier versions.
log_time hash::deadline_of(std::string_view field) const {
  const auto bytes = by_field_.size() == 0 ? std::nullopt : by_field_.find(field);
  return log_time(bytes ? big_endian_at(*bytes, sizeof(uint64_t)) : 0);
}

bool hash::is_overdue(std::string_view field) const {
  if (overdue_ == 0) return false;
  const log_time deadline = deadline_of(field);
  return deadline && deadline < now_;
}

void hash::walk(absl::FunctionRef<bool(dictionary::entry)> visit) const {
  values_.walk([&](dictionary::entry e) { return is_overdue(e.name) || visit(e); });
}

bool hash::put(std::string_view field, std::string_view value) {
  const bool was_overdue = is_overdue(field);
  if (was_overdue) {
    --overdue_;
    has_replaced_overdue_ = true;
  }
  set_deadline(field, {});
  return values_.put(field, value) || was_overdue;
}

void hash::update(std::string_view field, std::string_view value) {
  if (is_overdue(field))
    put(field, value);
  else
    values_.put(field, value);
}

bool hash::erase(std::string_view field) {
  if (is_overdue(field)) return false;
  set_deadline(field, {});
  return values_.erase(field);
}

void hash::set_deadline(std::string_view field, log_time deadline) {
  const log_time old = deadline_of(field);
  if (deadline == old) return;
  ordered_.move(field, old, deadline);
  if (deadline)
    by_field_.put(field, numbered_key<sizeof(uint64_t)>(deadline.value));
  else
    by_field_.erase(field);
}

uint64_t hash::remove_overdue(uint64_t most) {
  const uint64_t count = std::min(most, overdue_);
  for (uint64_t i = 0; i < count; ++i) {
    const std::string field = ordered_.first_name();
    set_deadline(field, {});
    values_.erase(field);
  }
  overdue_ -= count;
  return count;
}

}  // namespace troupe::kv
