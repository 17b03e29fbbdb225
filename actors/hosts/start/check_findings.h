// What the check of a program has found beside a hard obstacle. All groups of a kind have the same
// findings, so each is kept once.
#pragma once

#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "actors/command_format.h"

namespace troupe {

class check_findings {
 public:
  void add(const command_format::release_review& review);
  // The result of the whole check. `checked` is what has passed its other parts.
  absl::StatusOr<std::string> result_for(const std::string& checked) const;

 private:
  std::set<std::string> refusals_, warnings_;
};

}  // namespace troupe
