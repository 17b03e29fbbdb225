// The commands on places, which are members of a sorted set. Searches are in geo_searches.cc.
#include <vector>

#include "tools/node/kv/commands/geo_words.h"
#include "tools/node/kv/types/sorted_set.h"

namespace troupe::kv {
namespace {

// GEOADD key [NX | XX] [CH] longitude latitude member …
void geoadd(call& c) {
  bool only_new = false, only_old = false, counts_moves = false;
  size_t first = 2;
  while (first < c.size() &&
         c.read_flag(first, {{"nx", &only_new}, {"xx", &only_old}, {"ch", &counts_moves}}))
    ++first;
  const size_t count = (c.size() - first) / 3;
  if (count == 0 || c.size() != first + 3 * count || (only_new && only_old))
    return c.reply.error(syntax_error);
  c.borrow(16 * count);
  std::vector<geo::point> points(count);
  for (size_t i = 0; i < count; ++i)
    if (!read_point(c, first + 3 * i, points[i])) return;
  if (!c.are_names(first + 2, 3)) return;
  auto places = c.open<sorted_set>(c[1]);
  if (!places) return;
  int64_t added = 0, moved = 0;
  for (size_t i = 0; i < count; ++i) {
    const auto member = c[first + 3 * i + 2];
    const auto old = places->score_of(member);
    const double score = geo::score_of(points[i]);
    if ((old ? only_new : only_old) || old == score) continue;
    places->put(member, score);
    ++(old ? moved : added);
  }
  if (added + moved > 0) c.keep(c[1], *places);
  c.reply.integer(added + (counts_moves ? moved : 0));
}

std::optional<geo::point> point_at(call& c, const sorted_set& places, size_t i) {
  c.charge(2 * point_cost);
  const auto score = places.score_of(c[i]);
  return score ? std::optional(geo::point_of(*score)) : std::nullopt;
}

void geopos(call& c) {
  const auto places = c.open<sorted_set>(c[1]);
  if (!places) return;
  c.reply.begin(group::marked, c.size() - 2);
  for (size_t i = 2; i < c.size() && !c.reply.full(); ++i) {
    const auto p = point_at(c, *places, i);
    if (p)
      show_point(c, *p);
    else
      c.reply.nil_array();
  }
}

void geohash(call& c) {
  const auto places = c.open<sorted_set>(c[1]);
  if (!places) return;
  c.reply.begin(group::array, c.size() - 2);
  for (size_t i = 2; i < c.size(); ++i) {
    const auto p = point_at(c, *places, i);
    if (p)
      c.reply.bulk(geo::geohash_of(*p));
    else
      c.reply.nil();
  }
}

// GEODIST key member member [unit]
void geodist(call& c) {
  double unit = 1;
  if (c.size() > 5) return c.reply.error(syntax_error);
  if (c.size() == 5 && !read_unit(c, 4, unit)) return;
  const auto places = c.open<sorted_set>(c[1]);
  if (!places) return;
  const auto from = point_at(c, *places, 2), to = point_at(c, *places, 3);
  if (!from || !to) return c.reply.nil();
  show_distance(c, geo::distance(*from, *to, c.data().costs()) / unit);
}

constexpr command place_commands[] = {
    {{"geoadd", -5, writes_geo, one_key, key_use::write},
     geoadd,
     {.since = 1, .bounded_up_to = few_words}},
    {{"geopos", -2, reads_geo, one_key, key_use::read}, geopos, {.since = 1}},
    {{"geohash", -2, reads_geo, one_key, key_use::read}, geohash, {.since = 1}},
    {{"geodist", -4, reads_geo, one_key, key_use::read}, geodist, {.since = 1}},
};
const registration of_places{place_commands};

}  // namespace

}  // namespace troupe::kv
