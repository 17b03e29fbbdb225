#include "actors/entities/replica/entity_table.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/entities/replica/value_stream.h"
#include "actors/programs/handler.h"
#include "storage/try.h"

namespace troupe::entity_detail {

entity_table::stored entity_table::unpack(std::string_view value) {
  const auto layout = codec::take_number(value).value_or(UINT64_MAX);
  const auto change = codec::take_number(value).value_or(0);
  return {layout, value, change};
}

std::optional<entity_table::stored> entity_table::find(const std::string& key) const {
  auto found = states_->find(key);
  if (!found) return std::nullopt;
  auto state = unpack(found->bytes);
  state.owner = std::move(found->owner);
  return state;
}

// Large records would push each other out of the cache, and cost more to copy than to find.
void entity_table::prefetch(std::span<const std::string> keys) const {
  constexpr size_t large_record_bytes = 4 << 10;
  if (bytes_ < size_ * large_record_bytes) states_->prefetch(keys);
}

void entity_table::scan(const key_range& range, visitor visit) const {
  if (size_ == 0) return;
  states_->scan(range, [&](auto key, auto value) { return visit(key, unpack(value)); });
}

std::string entity_table::first_key_from(std::string key) const {
  std::string first;
  scan({std::move(key)}, [&](auto found, const stored& /*state*/) {
    first = found;
    return false;
  });
  return first;
}

void entity_table::put(const std::string& key, std::string_view state) {
  std::string value;
  codec::append_number(value, newest_layout());
  codec::append_number(value, has_agreed_layout() ? changes_.take_number() : 0);
  value += state;
  count(key, value, 1);
  const auto old = states_->exchange(key, std::move(value));
  if (!old.empty()) count(key, old, -1);
  // The start of a run never changes, so it keeps its place within a phase.
  if (!run_index_ || (!old.empty() && phase_in(unpack(old).bytes) == phase_in(state))) return;
  if (!old.empty()) run_index_->remove(summary_of(key, unpack(old)));
  run_index_->add(summary_of(key, {newest_layout(), state}));
}

void entity_table::erase(const std::string& key, served_time now) {
  const auto found = states_->find(key);
  if (!found) return;
  count(key, found->bytes, -1);
  if (run_index_) run_index_->remove(summary_of(key, unpack(found->bytes)));
  states_->remove(key);
  if (has_agreed_layout()) changes_.add_erased(key, now);
}

void entity_table::erase_range(const key_range& range) {
  std::vector<std::string> keys;
  states_->scan(range, [&](auto key, auto value) {
    count(keys.emplace_back(key), value, -1);
    return true;
  });
  for (const auto& key : keys) states_->remove(key);
}

void entity_table::begin_indexes(const entity_type& of) {
  const bool begins_changes = of.change_retention_ms() != 0 && !changes_.has_begun();
  const bool begins_runs = of.is_workflow && !run_index_;
  if (begins_changes) changes_.begin(of.change_retention_ms(), *records_);
  if (begins_runs) run_index_.emplace(*records_);
  if (!begins_changes && !begins_runs) return;
  scan({}, [&](auto key, const stored& state) {
    if (begins_changes) changes_.add_stored(state.change, std::string(key));
    if (begins_runs) run_index_->add(summary_of(key, state));
    return true;
  });
}

// The state of a retired workflow may have no journal any more.
run_summary entity_table::summary_of(std::string_view key, const stored& state) const {
  const auto& in = layouts_[state.layout];
  if (!in.parsed) in.parsed = codec::schema::parse(in.schema);
  if (in.parsed && !in.parsed->root().parts.empty())
    return summarize_run(key, *in.parsed, state.bytes);
  return {std::string(key), phase_in(state.bytes)};
}

void entity_table::count(const std::string& key, std::string_view value, int sign) {
  const auto state = unpack(value);
  if (sign > 0)
    changes_.add_stored(state.change, key);
  else
    changes_.remove_stored(state.change, key);
  layouts_[state.layout].states += sign;
  runs_[static_cast<size_t>(phase_in(state.bytes))] += sign;
  size_ += sign;
  bytes_ += sign * (key.size() + value.size());
}

// -- snapshots ------------------------------------------------------------------------------------

void entity_table::add_records(
    codec::image& into, std::function<void(std::string_view value, std::string&)> put) const {
  auto encode_more = [next = states_->begin_reading(), put = std::move(put),
                      element = std::string()](const codec::image::element_sink& sink) mutable {
    return next([&](std::string_view key, std::string_view value) {
      element.clear();
      codec::append_number(element, key.size());
      element += key;
      put(value, element);
      sink(element);
    });
  };
  into.add({0, size_, std::move(encode_more), [](std::string_view) { return true; }});
}

void entity_table::add_to(codec::image& into,
                          std::function<void(const stored&, std::string&)> put) const {
  add_records(into, [put = std::move(put)](auto value, auto& out) { put(unpack(value), out); });
}

void entity_table::save(codec::image& into) const {
  static_cast<void>(codec::writer(into)(layouts_));
  add_records(into, [](std::string_view value, std::string& out) {
    codec::append_number(out, value.size());
    out += value;
  });
  static_cast<void>(codec::writer(into)(changes_));
}

absl::Status entity_table::restore(value_stream& from) {
  uint64_t left = 0;
  TROUPE_TRY(from.read(layouts_, left));
  if (layouts_.empty()) return value_stream::malformed();
  for (std::string key, previous; left > 0; --left, previous.swap(key)) {
    std::string value;
    TROUPE_TRY(from.read(key, value));
    if (key <= previous || unpack(value).layout >= layouts_.size())
      return value_stream::malformed();
    count(key, value, 1);
    if (run_index_) run_index_->add(summary_of(key, unpack(value)));
    states_->add(key, std::move(value));
  }
  return from.read(changes_);
}

// -- layouts --------------------------------------------------------------------------------------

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

absl::StatusOr<std::string> entity_table::load(const stored& state, const entity_type& as) const {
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
