// Finds the name that was probably meant.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::options {

// Returns ", did you mean 'WORD'?" when `word` is one of `known` with a typo, else nothing.
std::string did_you_mean(std::string_view word, std::span<const std::string> known);

struct misspelled_variable {
  std::string name;
  std::string hint;  // from did_you_mean()
};

// The variables of the environment that begin with `prefix`, and are one of `known` with a typo.
// Other unknown ones may be another program's, such as Kubernetes' for a service named troupe.
std::vector<misspelled_variable> misspelled_variables(std::string_view prefix,
                                                      std::span<const std::string> known);

}  // namespace troupe::options
