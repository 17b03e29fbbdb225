// Points and distances in the words and replies of the GEO commands. Where a function returns
// false, the reply is an error.
#pragma once

#include <cstdint>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/types/geo.h"

namespace troupe::kv {

inline constexpr uint32_t reads_geo = in("geo") | in("read") | in("slow");
inline constexpr uint32_t writes_geo = in("geo") | in("write") | in("slow");

// For converting between a point and its score (meter.h).
inline constexpr uint64_t point_cost = 200;

// Two words: longitude and latitude.
bool read_point(call& c, size_t i, geo::point& p);
bool read_unit(call& c, size_t i, double& meters);

// It must be within a marked group.
void show_point(call& c, geo::point p);
void show_distance(call& c, double distance);

}  // namespace troupe::kv
