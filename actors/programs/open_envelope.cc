#include "actors/programs/open_envelope.h"

#include <utility>

#include "actors/programs/description/own_request.h"

namespace troupe {
namespace {

program_types results_in(std::string_view described) {
  program_types found;
  for (const auto& [id, type] : codec::decode<used_types>(described).value_or(used_types()))
    found.messages[id] = {"this message", "", type.schema};
  return found;
}

}  // namespace

// Most envelopes have the same types as the one before, so the translator and the answer are kept.
bool open_envelope::open(const own_entry& entry, const program_types& own, uint64_t founding) {
  auto next = codec::decode<types_envelope>(entry.payload);
  count_ = next ? entry.described() : 0;
  if (!next) return false;
  const bool is_new = next->types != content_.types || next->target != content_.target;
  if (answer_.empty() || is_new || founding != founding_) {
    founding_ = founding;
    to_own_ = translator(next->types, own);
    used_types results;
    for (const auto& [id, used] : codec::decode<used_types>(next->types).value_or(used_types()))
      if (const auto* type = own.find_handled(id);
          type != nullptr && codec::hash_of(type->result) != used.expected_result)
        results[id] = {type->result};
    const auto differing = results.empty() ? "" : codec::encode(results);
    answer_ = result_with(types_envelope{.source = founding, .types = differing});
    // In an envelope of calls or responses, `target` has no types.
    const bool converts = !results.empty() && next->messages.empty();
    to_sender_ =
        converts ? translator(differing, results_in(next->target), translator::part::client_result)
                 : translator();
  }
  content_ = *std::move(next);
  return true;
}

bool open_envelope::take_message() {
  if (count_ == 0) return false;
  --count_;
  return true;
}

}  // namespace troupe
