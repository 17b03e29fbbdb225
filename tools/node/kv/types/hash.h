// Fields with values, of which some may have a deadline.
//
// It has three trees: the values, the deadlines in their order, and the deadlines by field. A hash
// without deadlines stores only the first, as all hashes did before version 2.
//
// A field is overdue from its deadline until it is removed, which the executor does with the next
// batch unless very many are. No function here shows it, but those that say so.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "tools/node/kv/store/deadlines.h"
#include "tools/node/kv/store/store.h"
#include "tools/node/kv/types/dictionary.h"

namespace troupe::kv {

// The latest date of a field that Redis takes, in milliseconds.
inline constexpr int64_t max_field_date = (int64_t{1} << 46) - 1;

class hash {
 public:
  static constexpr auto type = value_type::hash;

  // As for a tree.
  hash(pages& in, std::string_view& roots)
      : values_(in, roots), ordered_(in, roots), by_field_(in, roots) {}
  void append_to(std::string& roots) const;
  // Until this is called, no field is overdue.
  void set_time(log_time now) {
    now_ = now;
    overdue_ = ordered_.count_before(now);
    had_expired_ = overdue_ > 0 && length() == 0;
  }
  // Whether all fields were overdue when the time was set.
  bool had_expired() const { return had_expired_; }

  // These two include the overdue fields.
  uint64_t size() const { return values_.size(); }
  const dictionary& stored() const { return values_; }
  uint64_t overdue() const { return overdue_; }
  bool is_overdue(std::string_view field) const;
  // 0: the field has none, or is not stored.
  log_time deadline_of(std::string_view field) const;

  uint64_t length() const { return size() - overdue_; }
  // Valid until the next call.
  std::optional<std::string_view> find(std::string_view field) const {
    return is_overdue(field) ? std::nullopt : values_.find(field);
  }
  bool contains(std::string_view field) const { return find(field).has_value(); }
  // As for a dictionary.
  void walk(absl::FunctionRef<bool(dictionary::entry)> visit) const;

  // Inserts or replaces, and removes the deadline. Returns whether the field is new.
  bool put(std::string_view field, std::string_view value);
  // The same, but a field that is there keeps its deadline.
  void update(std::string_view field, std::string_view value);
  // Returns whether the field was there.
  bool erase(std::string_view field);
  // Of a field that is there. `deadline` is not in the past; 0: none.
  void set_deadline(std::string_view field, log_time deadline);

  // Removes up to `most` overdue fields, and returns how many.
  uint64_t remove_overdue(uint64_t most);
  // Whether put() or update() has replaced an overdue field.
  bool has_replaced_overdue() const { return has_replaced_overdue_; }

 private:
  dictionary values_;
  deadlines ordered_;
  dictionary by_field_;
  log_time now_;
  uint64_t overdue_ = 0;
  bool has_replaced_overdue_ = false, had_expired_ = false;
};

}  // namespace troupe::kv
