#include "actors/hosts/start/check_findings.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace troupe {

void check_findings::add(const command_format::release_review& review) {
  refusals_.insert(review.refusals.begin(), review.refusals.end());
  warnings_.insert(review.warnings.begin(), review.warnings.end());
}

absl::StatusOr<std::string> check_findings::result_for(const std::string& checked) const {
  auto text = refusals_.empty() ? checked : absl::StrJoin(refusals_, "\nrefused: ");
  for (const auto& warning : warnings_) absl::StrAppend(&text, "\nwarning: ", warning);
  if (refusals_.empty()) return text;
  return absl::FailedPreconditionError(text);
}

std::string advice_for(const std::string& refusal) {
  if (absl::StrContains(refusal, ": it has no such ") ||
      absl::StrContains(refusal, "no message in common"))
    return "If a message or an entity was renamed, give it `static constexpr std::array "
           "former_names{\"NAME\"};`, with its old name and namespace. The name of an entity's "
           "message is ENTITY/MESSAGE above. If it is to go, retire it in a release before this "
           "one.\n";
  if (absl::StrContains(refusal, "field ") &&
      (absl::EndsWith(refusal, " is missing") || absl::StrContains(refusal, "written at position")))
    return "A field keeps its place. To remove one, make it a local variable of `inspect`, and "
           "write `troupe::removed_field(f, NAME);`.\n";
  return "";
}

}  // namespace troupe
