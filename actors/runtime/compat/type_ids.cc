#include "actors/runtime/compat/type_ids.h"

#include <atomic>
#include <mutex>

#if TROUPE_CAF_1
#include <string>
#include <utility>
#include <vector>

#include "caf/init_global_meta_objects.hpp"
#include "proto/check.h"
#endif

namespace troupe::compat {
namespace {

std::atomic<bool> registered = false;

#if TROUPE_CAF_1

std::vector<std::pair<caf::type_id_t, caf::detail::meta_object>>& announcements() {
  static std::vector<std::pair<caf::type_id_t, caf::detail::meta_object>> all;
  return all;
}

// If a block of the program that comes later has the id, CAF itself aborts.
void register_type(caf::type_id_t id, const caf::detail::meta_object& meta) {
  const std::string taken(caf::query_type_name(id));
  TROUPE_CHECK(taken.empty() || taken == meta.type_name,
               (taken + " and " + std::string(meta.type_name) + " have the CAF type id " +
                std::to_string(id) + "; TROUPE_FIRST_TYPE_ID moves Troupe's ids")
                   .c_str());
  caf::detail::set_global_meta_objects(id, caf::make_span(&meta, 1));
}

// CAF copies its table whenever it grows, so it grows once.
void register_once() {
  if (constexpr size_t end = first_type_id + type_id_count;
      caf::detail::global_meta_objects().size() < end)
    caf::detail::resize_global_meta_objects(end);
  caf::core::init_global_meta_objects();
  for (const auto& [id, meta] : announcements()) register_type(id, meta);
}

#else

void register_once() {}

#endif

}  // namespace

#if TROUPE_CAF_1
// It comes after register_types in a plugin, and if a static variable has called that.
bool announce(caf::type_id_t id, const caf::detail::meta_object& meta) {
  if (registered) {
    register_type(id, meta);
    return true;
  }
  announcements().emplace_back(id, meta);
  return true;
}
#endif

void register_types() {
  static std::once_flag once;
  std::call_once(once, [] {
    register_once();
    registered = true;
  });
}

bool types_are_registered() { return registered; }

}  // namespace troupe::compat
