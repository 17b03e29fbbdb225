#include "actors/replicated/open_envelope.h"

#include <utility>

#include "actors/replicated/types/own_request.h"

namespace troupe {

// Most envelopes have the same types as the one before, so the translator and the answer are kept.
bool open_envelope::open(const own_entry& entry, const program_types& own, uint64_t founding) {
  auto next = codec::decode<types_envelope>(entry.payload);
  count_ = next ? entry.described() : 0;
  if (!next) return false;
  if (answer_.empty() || next->types != content_.types || founding != founding_) {
    founding_ = founding;
    to_own_ = translator(next->types, own);
    used_types results;
    for (const auto& [id, used] : codec::decode<used_types>(next->types).value_or(used_types()))
      if (const auto* type = own.find_handled(id);
          type != nullptr && codec::hash_of(type->result) != used.expected_result)
        results[id] = {type->result};
    answer_ = result_with(
        types_envelope{.source = founding, .types = results.empty() ? "" : codec::encode(results)});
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
