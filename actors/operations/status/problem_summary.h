// What the HTTP endpoints, which have no authentication, may say about a problem.
#pragma once

#include <algorithm>
#include <string>

namespace troupe {

inline constexpr char where_details_are[] = "see ctl or the log";

// `problem` begins with Troupe's own words. What follows a colon or stands in parentheses may be an
// error of the program, or name a key, so it is left out.
inline std::string summary_of_problem(const std::string& problem) {
  const auto end = std::min(problem.find(": "), problem.find(" ("));
  // The reasons for refused writes have only sizes.
  if (end == std::string::npos || problem.starts_with("writes are refused")) return problem;
  return problem.substr(0, end) + "; " + where_details_are;
}

}  // namespace troupe
