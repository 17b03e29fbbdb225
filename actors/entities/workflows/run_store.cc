#include "actors/entities/workflows/run_store.h"

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "actors/entities/replica/shard_draft.h"
#include "actors/types/conversion.h"
#include "actors/types/value_walk.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// About what a row takes beside its bytes.
constexpr size_t journal_row_overhead = 80;

// Finds the ends of the fields that follow the journal, each of which is an optional.
class optional_fields : public codec::value_walk<optional_fields, void> {
 public:
  using value_walk::value_walk;

  std::optional<std::string> take_field(size_t field) {
    const auto before = rest_;
    take_part(own_.root(), nullptr, field);
    const auto bytes = taken_since(before);
    return bytes.starts_with('\1') ? std::optional<std::string>(bytes.substr(1)) : std::nullopt;
  }

  void on_number(const type& /*t*/, const type* /*agreed*/, uint64_t /*n*/) {}
  void on_text(const type& /*t*/, const type* /*agreed*/, std::string_view /*text*/) {}
  void on_variant(const type& t, const type* agreed, uint64_t n) {
    if (has_part(&t, n)) take_part(t, agreed, n);
  }
  void on_fields(const type& t, const type* agreed) {
    for (size_t i = 0; i < t.parts.size(); ++i) take_part(t, agreed, i);
  }
  void on_elements(const type& t, const type* agreed, uint64_t count) {
    for (count = bounded(count); count > 0; --count) take_part(t, agreed, 0);
  }
};

journal_item::key key_of_value(journal_item::kind which) { return {which, 0, 0, ""}; }

}  // namespace

run_store::run_store(const entity_type& type, std::string_view state) {
  codec::reader from(state, codec::max_state_depth);
  if (from(journal_)) throw std::runtime_error("the journal of the run cannot be loaded");
  optional_fields rest(type.parsed.value(), nullptr, from.unread());
  for (size_t field = 0; auto& value : values_) value = rest.take_field(++field);
}

// Before cluster version 7 a member may lack the rows of items, and a write that needs one would
// wait for the end of the upgrade.
void run_store::attach(const shard_draft& shard, row_write& rows) {
  rows_ = &rows;
  room_in_state_ = shard.store().has_large_runs() ? 1 << 10 : 96 << 10;
}

std::string run_store::save() {
  auto& steps = journal_.steps;
  const auto full_pages = has_all_steps_ ? steps.size() / steps_per_page : 0;
  for (const auto number : std::exchange(changed_pages_, {}))
    if (number < full_pages) save_page(number);
  std::string state;
  if (full_pages == 0) {
    state = codec::encode(journal_);
  } else {
    std::vector last(steps.begin() + static_cast<ptrdiff_t>(full_pages * steps_per_page),
                     steps.end());
    steps.swap(last);
    state = codec::encode(journal_);
    steps.swap(last);
  }
  for (const auto& value : values_) {
    state += static_cast<char>(value.has_value());
    if (value) state += *value;
  }
  return state;
}

// -- steps ----------------------------------------------------------------------------------------

void run_store::load_steps() {
  if (std::exchange(has_all_steps_, true) || journal_.row_bytes == 0) return;
  std::vector<journal_step> all;
  rows_->scan(table<journal_page>(), {}, [&](std::string_view /*key*/, std::string_view bytes) {
    auto page = codec::decode<journal_page>(bytes);
    if (!page || page->steps.size() != steps_per_page) rows_->refuse_unloadable();
    std::ranges::move(page->steps, std::back_inserter(all));
    page_bytes_.push_back(journal_row_overhead + bytes.size());
  });
  std::ranges::move(journal_.steps, std::back_inserter(all));
  journal_.steps = std::move(all);
}

journal_step& run_store::change(size_t position) {
  TROUPE_CHECK(has_all_steps_, "a position counts from the first step of the journal");
  changed_pages_.insert(position / steps_per_page);
  return journal_.steps.at(position);
}

size_t run_store::add(journal_step step) {
  const auto position = journal_.steps.size();
  journal_.steps.push_back(std::move(step));
  change(position);
  return position;
}

void run_store::clear_steps() {
  journal_.steps.clear();
  page_bytes_.clear();
  changed_pages_.clear();
  if (std::exchange(journal_.row_bytes, 0) == 0) return;
  rows_->clear(table<journal_page>());
  rows_->clear(table<journal_answer>());
}

void run_store::keep_first_steps(size_t count) {
  const auto forget = [this](size_t bytes) {
    journal_.row_bytes -= std::min(bytes, journal_.row_bytes);
  };
  for (auto& steps = journal_.steps; steps.size() > count; steps.pop_back()) {
    if (!steps.back().has_answer_row) continue;
    forget(journal_row_overhead + answer_of(steps.size() - 1).bytes.size());
    rows_->erase(table<journal_answer>(), codec::encode(steps.size() - 1));
  }
  for (; page_bytes_.size() > count / steps_per_page; page_bytes_.pop_back()) {
    forget(page_bytes_.back());
    rows_->erase(table<journal_page>(), codec::encode(page_bytes_.size() - 1));
  }
}

// The bytes are those of a journal_page, for which the steps would have to be copied.
void run_store::save_page(uint32_t number) {
  std::string bytes;
  codec::append_number(bytes, steps_per_page);
  for (size_t i = 0; i < steps_per_page; ++i)
    codec::append(bytes, journal_.steps[number * steps_per_page + i]);
  if (number >= page_bytes_.size()) page_bytes_.resize(number + 1);
  const auto size = journal_row_overhead + bytes.size();
  // A page of an earlier release has grown by its conversion.
  journal_.row_bytes -= std::min(std::exchange(page_bytes_[number], size), journal_.row_bytes);
  journal_.row_bytes += size;
  rows_->put(table<journal_page>(), codec::encode(number), std::move(bytes));
}

void run_store::set_answer(size_t position, journal_value value) {
  auto& step = change(position);
  step.value = std::move(value);
  if (step.value.bytes.size() <= max_answer_in_step) return;
  const journal_answer answer{std::exchange(step.value.bytes, {})};
  step.has_answer_row = true;
  journal_.row_bytes += journal_row_overhead + answer.bytes.size();
  rows_->put(table<journal_answer>(), codec::encode(position), codec::encode(answer));
}

journal_value run_store::answer_of(size_t position) const {
  const auto& step = journal_.steps.at(position);
  if (!step.has_answer_row) return step.value;
  const auto row = rows_->get(table<journal_answer>(), codec::encode(position));
  auto answer = row ? codec::decode<journal_answer>(*row) : std::nullopt;
  if (!answer) rows_->refuse_unloadable("the answer of a step is missing");
  return {step.value.schema, std::move(answer->bytes)};
}

// -- values ---------------------------------------------------------------------------------------

void run_store::set(journal_item::kind which, const std::string& schema, std::string bytes) {
  auto& in_state = values_.at(std::to_underlying(which));
  if (bytes.size() > room_in_state_) {
    in_state.reset();
    return put_item(key_of_value(which), journal_.store(schema, std::move(bytes)));
  }
  if (!in_state && find_item(key_of_value(which))) erase_item(key_of_value(which));
  in_state = std::move(bytes);
}

absl::StatusOr<std::optional<std::string>> run_store::get(journal_item::kind which,
                                                          const std::string& schema) const {
  if (const auto& in_state = values_.at(std::to_underlying(which))) return in_state;
  auto in_row = find_item(key_of_value(which));
  if (!in_row) return std::optional<std::string>();
  TROUPE_TRY_LET(auto own,
                 convert(*std::move(in_row), schema,
                         which == journal_item::kind::result ? "its result" : "its input"));
  return std::optional(std::move(own));
}

// An import may have any journal.
absl::StatusOr<std::string> run_store::convert(journal_value value, const std::string& schema,
                                               std::string name) const {
  if (value.schema >= journal_.schemas.size())
    return absl::DataLossError(name + ": it has no schema");
  const auto& written = journal_.schemas[value.schema];
  if (written == schema) return std::move(value.bytes);
  TROUPE_TRY_LET(const auto how, codec::conversion::between(written, schema, std::move(name)));
  return how(value.bytes);
}

// -- items ----------------------------------------------------------------------------------------

std::optional<journal_value> run_store::find_item(const journal_item::key& key) const {
  const auto row = rows_->get(table<journal_item>(), codec::encode(key));
  if (!row) return std::nullopt;
  auto item = codec::decode<journal_item>(*row);
  if (!item) rows_->refuse_unloadable();
  return std::move(item->value);
}

std::vector<std::pair<journal_item::key, journal_value>> run_store::first_items(
    journal_item::kind what, std::optional<type_hash> type, size_t limit) const {
  const journal_item::key from{what, type.value_or(0), 0, ""};
  const journal_item::key before{what, type.value_or(UINT32_MAX), UINT64_MAX, ""};
  std::vector<std::pair<journal_item::key, journal_value>> found;
  rows_->scan(table<journal_item>(),
              {.from = codec::encode(from), .before = codec::encode(before), .limit = limit},
              [&](std::string_view key, std::string_view row) {
                auto item = codec::decode<journal_item>(row);
                if (!item) rows_->refuse_unloadable();
                found.emplace_back(codec::decode<journal_item::key>(key).value(),
                                   std::move(item->value));
              });
  return found;
}

void run_store::put_item(const journal_item::key& key, journal_value value) {
  rows_->put(table<journal_item>(), codec::encode(key),
             codec::encode(journal_item{std::move(value)}));
}

bool run_store::erase_item(const journal_item::key& key) {
  return rows_->erase(table<journal_item>(), codec::encode(key));
}

}  // namespace troupe::entity_detail
