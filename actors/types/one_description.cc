#include "actors/types/one_description.h"

#include <cstdlib>
#include <iostream>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "actors/types/describe.h"

namespace troupe::codec {

// A shared object may be loaded at any time, and by any thread.
bool note_fields(const std::type_info& type, uint64_t hash) noexcept {
  static std::mutex mutex;
  static std::map<std::string, uint64_t> known;
  const std::scoped_lock lock(mutex);
  // Types within functions or unnamed namespaces may share a name.
  const std::string_view name = type.name();
  if (name.starts_with('Z') || name.contains("_GLOBAL__N_")) return true;
  if (known.try_emplace(type.name(), hash).first->second == hash) return true;
  std::cerr << "two files of this program see different fields of " << name_of_type(type)
            << ": define it once, in a header that also has its `inspect`, or else includes "
               "<troupe/actors/reflect.h>\n";
  std::_Exit(2);
}

}  // namespace troupe::codec
