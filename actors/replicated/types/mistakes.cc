#include "actors/replicated/types/mistakes.h"

#include <mutex>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "actors/replicated/types/describe.h"
#include "proto/trace.h"

namespace troupe::mistakes {

void log(const std::string& line) {
  static std::mutex mutex;
  static auto& logged = *new std::set<std::string>;  // threads may outlive static objects
  const std::scoped_lock lock(mutex);
  if (logged.insert(line).second) TROUPE_EVENT(warn) << line;
}

void log(const char* text, std::initializer_list<const std::type_info*> types) {
  std::string line;
  for (const auto* type : types) absl::StrAppend(&line, name_of_type(*type), ": ");
  log(line + text);
}

}  // namespace troupe::mistakes
