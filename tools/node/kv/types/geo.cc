#include "tools/node/kv/types/geo.h"

#include <mpfr.h>

#include <algorithm>
#include <cmath>
#include <numbers>
#include <utility>

namespace troupe::kv::geo {
namespace {

constexpr double earth_radius = 6372797.560856, half_equator = 20037726.37;
constexpr double radians_per_degree = std::numbers::pi / 180;
constexpr double max_longitude = 180, max_latitude = 85.05112878;
// Bits of each coordinate in a score.
constexpr int finest = 26;

// -- trigonometry ---------------------------------------------------------------------------------

double rounded(int (*function)(mpfr_ptr, mpfr_srcptr, mpfr_rnd_t), double x, meter& costs) {
  // MPFR keeps π for each thread.
  thread_local const struct cache_owner {
    ~cache_owner() { mpfr_free_cache2(MPFR_FREE_LOCAL_CACHE); }
  } owner;
  costs.charge(function == mpfr_asin ? 3000 : 1000);
  mpfr_t n;
  mpfr_init2(n, 53);
  mpfr_set_d(n, x, MPFR_RNDN);
  function(n, n, MPFR_RNDN);
  const double result = mpfr_get_d(n, MPFR_RNDN);
  mpfr_clear(n);
  return result;
}

double cosine_of(double degrees, meter& costs) {
  return rounded(mpfr_cos, degrees * radians_per_degree, costs);
}

double radians_between(double from, double to) {
  return to * radians_per_degree - from * radians_per_degree;
}

double along_meridian(point from, point to) {
  return earth_radius * std::abs(radians_between(from.latitude, to.latitude));
}

// Spares most points outside an area the exact functions. A chord is shorter than its arc, and the
// series of sine and cosine are too low where they end with a negative term.
bool is_surely_farther(point from, point to, double meters) {
  const auto low_half_sine = [](double a, double b) {
    const double apart = std::abs(b - a), x = std::min(apart, 360 - apart) * radians_per_degree / 2;
    return x - x * x * x / 6;
  };
  const auto low_cosine = [](double degrees) {
    const double square = degrees * radians_per_degree * degrees * radians_per_degree;
    return 1 - square / 2 * (1 - square / 12 * (1 - square / 30));
  };
  const double north = low_half_sine(from.latitude, to.latitude);
  const double east = low_half_sine(from.longitude, to.longitude);
  const double shrunk = low_cosine(from.latitude) * low_cosine(to.latitude);
  constexpr double for_rounding = 0.001;
  return 2 * earth_radius * std::sqrt(north * north + shrunk * east * east) > meters + for_rounding;
}

std::optional<double> distance_up_to(double meters, point from, point to, meter& costs) {
  if (is_surely_farther(from, to, meters)) return std::nullopt;
  const double exact = distance(from, to, costs);
  return exact <= meters ? std::optional(exact) : std::nullopt;
}

// -- the grid -------------------------------------------------------------------------------------

// The degrees from -max to max, in 2 ^ bits parts.
struct axis {
  double max;
  int bits;

  double parts() const { return static_cast<double>(uint32_t{1} << bits); }
  uint32_t part_of(double degrees) const {
    return static_cast<uint32_t>((degrees + max) / (2 * max) * parts());
  }
  double start_of(uint32_t part) const { return -max + part / parts() * (2 * max); }
  double middle_of(uint32_t part) const {
    return std::clamp((start_of(part) + start_of(part + 1)) / 2, -max, max);
  }
  // Around the earth at the ends.
  uint32_t beside(uint32_t part, int step) const {
    return step == 0 ? part : (part + step) & ((uint32_t{1} << bits) - 1);
  }
};

uint64_t interleaved(uint32_t column, uint32_t row) {
  uint64_t bits = 0;
  for (int i = 31; i >= 0; --i) bits = bits << 2 | (column >> i & 1) << 1 | (row >> i & 1);
  return bits;
}

uint32_t even_bits_of(uint64_t bits) {
  uint32_t half = 0;
  for (int i = 62; i >= 0; i -= 2) half = half << 1 | (bits >> i & 1);
  return half;
}

uint64_t bits_of(point p, double latitudes_up_to) {
  return interleaved(axis{max_longitude, finest}.part_of(p.longitude),
                     axis{latitudes_up_to, finest}.part_of(p.latitude));
}

// How far an area reaches along an axis, to both sides of its center.
struct extent {
  double center, reach;

  bool is_within_neighbours(axis a) const {
    const uint32_t part = a.part_of(center);
    return !(a.start_of(a.beside(part, 1) + 1) < center + reach ||
             a.start_of(a.beside(part, -1)) > center - reach);
  }
  // The part so many steps from that of the center, unless the area ends before it.
  std::optional<uint32_t> part_at(axis a, int step) const {
    const uint32_t part = a.part_of(center);
    const bool ends_before = step < 0 ? a.start_of(part) < center - reach
                                      : step > 0 && a.start_of(part + 1) > center + reach;
    return a.bits > 1 && ends_before ? std::nullopt : std::optional(a.beside(part, step));
  }
};

// Of a grid whose cells are about as large as the radius. They are narrower near the poles.
int bits_for(double radius, double latitude) {
  int bits = -1 - (std::abs(latitude) > 66 ? 1 : 0) - (std::abs(latitude) > 80 ? 1 : 0);
  for (; radius < half_equator && bits < finest; radius *= 2) ++bits;
  return std::max(bits, 1);
}

}  // namespace

bool is_on_map(point p) {
  return std::abs(p.longitude) <= max_longitude && std::abs(p.latitude) <= max_latitude;
}

double score_of(point p) { return static_cast<double>(bits_of(p, max_latitude)); }

point point_of(double score) {
  // Processors disagree on what a number becomes that does not fit.
  const auto bits =
      static_cast<uint64_t>(std::abs(score) < 0x1p63 ? static_cast<int64_t>(score) : 0);
  return {axis{max_longitude, finest}.middle_of(even_bits_of(bits >> 1)),
          axis{max_latitude, finest}.middle_of(even_bits_of(bits))};
}

std::string geohash_of(point p) {
  const uint64_t bits = bits_of(p, 90);
  std::string text;
  for (int shift = 2 * finest - 5; shift >= 0; shift -= 5)
    text += "0123456789bcdefghjkmnpqrstuvwxyz"[bits >> shift & 31];
  return text + '0';
}

// The haversine formula.
double distance(point from, point to, meter& costs) {
  const double east = rounded(mpfr_sin, radians_between(from.longitude, to.longitude) / 2, costs);
  if (east == 0) return along_meridian(from, to);
  const double north = rounded(mpfr_sin, radians_between(from.latitude, to.latitude) / 2, costs);
  const double shrunk = cosine_of(from.latitude, costs) * cosine_of(to.latitude, costs);
  const double half_chord = std::sqrt(north * north + shrunk * east * east);
  return 2 * earth_radius * rounded(mpfr_asin, std::min(half_chord, 1.0), costs);
}

std::optional<double> area::distance_to(point p, meter& costs) const {
  if (!is_box) return distance_up_to(half_width, center, p, costs);
  const bool is_inside = along_meridian(p, center) <= half_height &&
                         distance_up_to(half_width, p, {center.longitude, p.latitude}, costs);
  return is_inside ? std::optional(distance(center, p, costs)) : std::nullopt;
}

std::vector<area::scores> area::cells(meter& costs) const {
  const extent rows{center.latitude, half_height / earth_radius / radians_per_degree};
  const double nearest_to_pole = center.latitude + (center.latitude < 0 ? -rows.reach : rows.reach);
  const extent columns{
      center.longitude,
      half_width / earth_radius / cosine_of(nearest_to_pole, costs) / radians_per_degree};
  const double diagonal = std::sqrt(half_width * half_width + half_height * half_height);
  int bits = bits_for(is_box ? diagonal : half_width, center.latitude);
  if (bits > 1 && !(rows.is_within_neighbours({max_latitude, bits}) &&
                    columns.is_within_neighbours({max_longitude, bits})))
    --bits;
  constexpr std::pair<int, int> steps[] = {{0, 0}, {0, 1},  {0, -1}, {1, 0},  {-1, 0},
                                           {1, 1}, {-1, 1}, {1, -1}, {-1, -1}};
  const uint64_t cell_size = uint64_t{1} << 2 * (finest - bits);
  std::vector<scores> all;
  for (const auto& [east, north] : steps) {
    const auto column = columns.part_at({max_longitude, bits}, east);
    const auto row = rows.part_at({max_latitude, bits}, north);
    if (!column || !row) continue;
    const auto least = static_cast<double>(interleaved(*column, *row) * cell_size);
    if (std::ranges::find(all, least, &scores::least) == all.end())
      all.push_back({least, least + static_cast<double>(cell_size)});
  }
  return all;
}

}  // namespace troupe::kv::geo
