#include "tools/node/kv/commands/geo_words.h"

#include <charconv>
#include <cmath>
#include <iterator>
#include <string>
#include <utility>

namespace troupe::kv {
namespace {

std::string with_decimals(double n, int decimals) {
  char text[400];
  return {text, std::to_chars(text, std::end(text), n, std::chars_format::fixed, decimals).ptr};
}

}  // namespace

bool read_point(call& c, size_t i, geo::point& p) {
  c.charge(point_cost + c[i].size() + c[i + 1].size());
  if (!c.read(i, p.longitude) || !c.read(i + 1, p.latitude)) return false;
  if (geo::is_on_map(p)) return true;
  c.reply.error("ERR invalid longitude,latitude pair " + with_decimals(p.longitude, 6) + ',' +
                with_decimals(p.latitude, 6));
  return false;
}

bool read_unit(call& c, size_t i, double& meters) {
  return c.read_one_of(i, meters, {{"m", 1}, {"km", 1000}, {"ft", 0.3048}, {"mi", 1609.34}},
                       "ERR unsupported unit provided. please use M, KM, FT, MI");
}

// Redis shows 17 decimals here, and not 17 digits as for scores.
void show_point(call& c, geo::point p) {
  c.charge(500);
  c.reply.begin(group::marked, 2);
  for (const double degrees : {p.longitude, p.latitude}) {
    std::string text = with_decimals(degrees, 17);
    text.erase(text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.pop_back();
    c.reply.append("," + text + "\r\n");
  }
}

// As in Redis, the product is what is rounded.
void show_distance(call& c, double distance) {
  c.charge(200);
  c.reply.bulk(with_decimals(std::nearbyint(distance * 10'000) / 10'000, 4));
}

}  // namespace troupe::kv
