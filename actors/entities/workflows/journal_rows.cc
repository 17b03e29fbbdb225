#include "actors/entities/workflows/journal_rows.h"

#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/errors.h"

namespace troupe::entity_detail {
namespace {

// About what a row counts against the limit of a handler, beside its bytes.
constexpr size_t journal_row_overhead = 80;

compat::inspect_error inspect_page(auto& f, journal_page& p) { return TROUPE_FIELDS(f, p.steps); }

}  // namespace

caf::error inspect(codec::reader& f, journal_page& p) { return inspect_page(f, p); }
caf::error inspect(codec::writer& f, journal_page& p) { return inspect_page(f, p); }
caf::error inspect(codec::describer& f, journal_page& p) { return inspect_page(f, p); }

journal_rows::journal_rows(journal& stored, row_write& rows) : journal_(stored), rows_(rows) {
  if (journal_.row_bytes == 0) return;
  std::vector<journal_step> all;
  rows_.scan(rows_.type_of(id_of<journal_page>()), {},
             [&](const std::string& /*key*/, const std::string& bytes) {
               auto page = codec::decode<journal_page>(bytes);
               if (!page) rows_.refuse_unloadable();
               std::ranges::move(page->steps, std::back_inserter(all));
               pages_.push_back(bytes);
             });
  std::ranges::move(journal_.steps, std::back_inserter(all));
  journal_.steps = std::move(all);
}

const std::string& journal_rows::answer_of(size_t position) {
  auto& step = journal_.steps[position];
  if (!step.has_answer_row || !step.value.bytes.empty()) return step.value.bytes;
  const auto row = rows_.get(rows_.type_of(id_of<journal_answer>()), codec::encode(position));
  auto answer = row ? codec::decode<journal_answer>(*row) : std::nullopt;
  if (!answer) rows_.refuse_unloadable("the answer of a step is missing");
  return step.value.bytes = std::move(answer->bytes);
}

void journal_rows::clear_steps() {
  journal_.steps.clear();
  pages_.clear();
  if (std::exchange(journal_.row_bytes, 0) == 0) return;
  for (const auto row : {id_of<journal_page>(), id_of<journal_answer>()})
    rows_.clear(rows_.type_of(row));
}

void journal_rows::save() {
  auto& steps = journal_.steps;
  const auto bytes_before = journal_.row_bytes;
  for (uint32_t position = 0; position < steps.size(); ++position) save_answer(position);
  const auto full_pages = steps.size() / steps_per_page;
  pages_.resize(full_pages);
  for (uint32_t number = 0; number < full_pages; ++number) save_page(number);
  steps.erase(steps.begin(), steps.begin() + static_cast<ptrdiff_t>(full_pages * steps_per_page));
  if (journal_.row_bytes > std::max<uint64_t>(bytes_before, max_bytes))
    rows_.refuse(make_error(raft_errc::too_large,
                            absl::StrCat("the steps of a run have at most ", max_bytes, " bytes")));
}

void journal_rows::save_answer(uint32_t position) {
  auto& step = journal_.steps[position];
  if (!step.has_answer_row && step.value.bytes.size() <= max_answer_in_step) return;
  journal_answer answer{std::exchange(step.value.bytes, {})};
  if (std::exchange(step.has_answer_row, true)) return;
  journal_.row_bytes += journal_row_overhead + answer.bytes.size();
  rows_.put(rows_.type_of(id_of<journal_answer>()), codec::encode(position), codec::encode(answer));
}

void journal_rows::save_page(uint32_t number) {
  const auto first = std::make_move_iterator(journal_.steps.begin()) +
                     static_cast<ptrdiff_t>(number * steps_per_page);
  auto bytes = codec::encode(journal_page{{first, first + steps_per_page}});
  const auto& stored = pages_[number];
  if (bytes == stored) return;
  journal_.row_bytes += bytes.size() - stored.size() + (stored.empty() ? journal_row_overhead : 0);
  rows_.put(rows_.type_of(id_of<journal_page>()), codec::encode(number), std::move(bytes));
}

}  // namespace troupe::entity_detail
