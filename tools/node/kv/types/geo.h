// Places on the earth as scores of a sorted set, and distances between them, as Redis has both.
//
// A score has the bits of longitude and latitude in turns, so each cell of a grid is a range of
// scores. Results are the same everywhere: trigonometry is MPFR's, which is correctly rounded, and
// all else is exact by IEEE 754. Thread safe: there is no state.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/node/kv/store/meter.h"

namespace troupe::kv::geo {

// In degrees.
struct point {
  double longitude = 0, latitude = 0;
};

// Whether it has a score. The poles are left out, as on a map in Mercator's projection.
bool is_on_map(point p);
double score_of(point p);
// The middle of the cell. Any score is some point on the map.
point point_of(double score);
// The standard geohash, in 11 letters.
std::string geohash_of(point p);

// In meters.
double distance(point from, point to, meter& costs);

// A circle, or a box along the meridians. Lengths are in meters.
struct area {
  point center;
  double half_width = 0, half_height = 0;  // of a circle: its radius, twice
  bool is_box = false;

  // From the center. Nothing if the point is outside.
  std::optional<double> distance_to(point p, meter& costs) const;

  struct scores {
    double least = 0, end = 0;
  };
  // Up to nine cells that cover it, in the order in which Redis searches.
  std::vector<scores> cells(meter& costs) const;
};

}  // namespace troupe::kv::geo
