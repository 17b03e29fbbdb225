#include "actors/hosts/start/check_findings.h"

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

}  // namespace troupe
