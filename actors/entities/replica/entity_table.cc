#include "actors/entities/replica/entity_table.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/replicated/handler.h"
#include "storage/try.h"

namespace troupe::entity_detail {

entity_table::stored entity_table::unpack(std::string_view value) {
  const auto layout = codec::take_number(value).value_or(UINT64_MAX);
  const auto change = codec::take_number(value).value_or(0);
  return {layout, value, change};
}

std::optional<entity_table::stored> entity_table::find(const std::string& key) const {
  const auto found = states_.find(key);
  return found != states_.end() ? std::optional(unpack(found->second)) : std::nullopt;
}

void entity_table::put(const std::string& key, std::string_view state) {
  std::string value;
  codec::append_number(value, newest_layout());
  codec::append_number(value, has_agreed_layout() ? changes_.take_number() : 0);
  value += state;
  count(key, value, 1);
  states_[key].swap(value);
  // `value` is the old one now, which is empty for a new key.
  if (!value.empty()) count(key, value, -1);
}

void entity_table::erase(const std::string& key, log_time now) {
  const auto found = states_.find(key);
  if (found == states_.end()) return;
  count(key, found->second, -1);
  states_.erase(key);
  if (has_agreed_layout()) changes_.add_erased(key, now);
}

void entity_table::begin_feed(uint64_t retention_ms) {
  if (retention_ms == 0 || changes_.has_begun()) return;
  changes_.begin(retention_ms);
  for (const auto& [key, value] : states_) changes_.add_stored(unpack(value).change, key);
}

void entity_table::count(const std::string& key, const std::string& value, int sign) {
  const auto state = unpack(value);
  if (sign > 0)
    changes_.add_stored(state.change, key);
  else
    changes_.remove_stored(state.change, key);
  layouts_[state.layout].states += sign;
  runs_[static_cast<size_t>(phase_in(state.bytes))] += sign;
  bytes_ += sign * (key.size() + value.size() + overhead);
}

bool entity_table::recount() {
  for (const auto& [key, value] : states_) {
    if (unpack(value).layout >= layouts_.size()) return false;
    count(key, value, 1);
  }
  return !layouts_.empty();
}

void entity_table::agree(const std::string& schema, uint64_t version) {
  const bool is_first = !has_agreed_layout();
  if (is_first) layouts_.back().version = version;
  if (is_first || layouts_.back().schema != schema || layouts_.back().version != version)
    layouts_.push_back({schema, version});
  begin_migration();
}

void entity_table::begin_migration() {
  for (uint64_t i = 0; i < layouts_.size(); ++i)
    if (is_outdated(i) && layouts_[i].states != 0) migrates_from_ = "";
}

uint64_t entity_table::oldest_stored_version() const {
  const auto used = std::ranges::find_if(layouts_, [](const layout& l) { return l.states != 0; });
  return used != layouts_.end() ? used->version : version();
}

absl::StatusOr<std::string> entity_table::load(stored state, const entity_type& as) const {
  // With `logged`, the result has all fields of the program.
  using purpose = codec::conversion::purpose;
  const auto& from = layouts_[state.layout];
  if (has_agreed_layout() && from.version < as.versions.oldest.value)
    return absl::FailedPreconditionError(absl::StrCat("the entity has version ", from.version,
                                                      ", and this program supports ",
                                                      as.versions.text()));
  if (!from.to_own)
    from.to_own =
        codec::conversion::between(from.schema, as.schema, as.name,
                                   from.schema == as.schema ? purpose::stored : purpose::logged);
  const auto& to_own = *from.to_own;
  TROUPE_TRY(to_own.status());
  TROUPE_TRY_LET(auto own, (*to_own)(state.bytes));
  return migrate(std::move(own), from.version, as);
}

absl::StatusOr<std::string> entity_table::migrate(std::string state, uint64_t from,
                                                  const entity_type& as) const try {
  while (from < version() && as.migrate != nullptr) state = as.migrate(state, ++from);
  return state;
} catch (...) {
  return absl::FailedPreconditionError("migrate has failed: " + to_text(error_of_exception()));
}

}  // namespace troupe::entity_detail
