// GEOSEARCH, and GEORADIUS with its kin: the places within an area.
#include <algorithm>
#include <string>
#include <vector>

#include "tools/node/kv/commands/geo_words.h"
#include "tools/node/kv/types/sorted_set.h"

namespace troupe::kv {
namespace {

// The memory of a place that was found, beside its name.
constexpr uint64_t hit_overhead = 192;

struct search {
  enum class origin : uint8_t { none, member, point };
  enum class order : uint8_t { none, nearest_first, farthest_first };

  geo::area area;
  origin from = origin::none;
  bool has_size = false;
  double unit = 1;  // in meters
  order in_order = order::none;
  int64_t most = 0;  // 0: all
  bool takes_any = false;
  bool with_distance = false, with_score = false, with_point = false;
  std::optional<std::string_view> store;
  bool stores_distance = false;

  int details() const { return with_distance + with_score + with_point; }
};

// -- words ----------------------------------------------------------------------------------------

bool read_center(call& c, size_t i, search& s) {
  s.from = search::origin::point;
  return read_point(c, i, s.area.center);
}

bool read_member(call& c, size_t i, const sorted_set& places, search& s) {
  s.from = search::origin::member;
  if (places.size() == 0) return true;
  c.charge(point_cost);
  const auto score = places.score_of(c[i]);
  if (!score) {
    c.reply.error("ERR could not decode requested zset member");
    return false;
  }
  s.area.center = geo::point_of(*score);
  return true;
}

bool read_radius(call& c, size_t i, search& s) {
  double radius = 0;
  if (!c.read(i, radius, "ERR need numeric radius")) return false;
  if (radius < 0) {
    c.reply.error("ERR radius cannot be negative");
    return false;
  }
  if (!read_unit(c, i + 1, s.unit)) return false;
  s.area.half_width = s.area.half_height = radius * s.unit;
  return s.has_size = true;
}

bool read_box(call& c, size_t i, search& s) {
  double width = 0, height = 0;
  if (!c.read(i, width, "ERR need numeric width")) return false;
  if (!c.read(i + 1, height, "ERR need numeric height")) return false;
  if (width < 0 || height < 0) {
    c.reply.error("ERR height or width cannot be negative");
    return false;
  }
  if (!read_unit(c, i + 2, s.unit)) return false;
  s.area = {s.area.center, width * s.unit / 2, height * s.unit / 2, true};
  return s.has_size = true;
}

// The next three step to the last word of the option. This one knows those of every search.
bool read_common_option(call& c, size_t& i, search& s) {
  if (c.is(i, "withdist")) return s.with_distance = true;
  if (c.is(i, "withhash")) return s.with_score = true;
  if (c.is(i, "withcoord")) return s.with_point = true;
  if (c.is(i, "any")) return s.takes_any = true;
  if (c.is(i, "asc")) {
    s.in_order = search::order::nearest_first;
    return true;
  }
  if (c.is(i, "desc")) {
    s.in_order = search::order::farthest_first;
    return true;
  }
  if (!c.is(i, "count") || i + 1 == c.size()) {
    c.reply.error(syntax_error);
    return false;
  }
  if (!c.read(++i, s.most)) return false;
  return s.most > 0 || (c.reply.error("ERR COUNT must be > 0"), false);
}

bool read_radius_option(call& c, size_t& i, search& s) {
  const bool stores = c.is(i, "store") || c.is(i, "storedist");
  if (!stores || i + 1 == c.size() || c.name().ends_with("_ro")) return read_common_option(c, i, s);
  s.stores_distance = c.is(i, "storedist");
  s.store = c[++i];
  return true;
}

bool read_search_option(call& c, size_t& i, const sorted_set& places, search& s) {
  const size_t at = i;
  const auto takes = [&](std::string_view option, size_t count) {
    return c.is(at, option) && at + count < c.size() && (i += count, true);
  };
  if (s.store && c.is(i, "storedist")) return s.stores_distance = true;
  if (s.from != search::origin::point && takes("frommember", 1))
    return read_member(c, at + 1, places, s);
  if (s.from != search::origin::member && takes("fromlonlat", 2)) return read_center(c, at + 1, s);
  if (!s.area.is_box && takes("byradius", 2)) return read_radius(c, at + 1, s);
  if ((s.area.is_box || !s.has_size) && takes("bybox", 3)) return read_box(c, at + 1, s);
  return read_common_option(c, i, s);
}

// -- searching ------------------------------------------------------------------------------------

struct hit {
  std::string member;
  double score = 0;
  double meters = 0;
};

std::vector<hit> hits_of(call& c, const sorted_set& places, const search& s) {
  std::vector<hit> hits;
  meter& costs = c.data().costs();
  const auto wants_more = [&] { return !s.takes_any || std::ssize(hits) < s.most; };
  for (const auto [least, end] : s.area.cells(costs)) {
    if (!wants_more()) break;
    const sorted_set::range cell{places.count_below(least), places.count_below(end)};
    places.walk(cell, sorted_set::direction::up, [&](sorted_set::entry e) {
      c.charge(point_cost);
      const auto meters = s.area.distance_to(geo::point_of(e.score), costs);
      if (!meters) return true;
      c.borrow(e.member.size() + hit_overhead);
      hits.push_back({std::string(e.member), e.score, *meters});
      return wants_more();
    });
  }
  if (s.in_order != search::order::none || (s.most > 0 && !s.takes_any)) {
    c.charge_sort(hits.size(), 0);
    const double sign = s.in_order == search::order::farthest_first ? -1 : 1;
    std::ranges::stable_sort(hits, {}, [&](const hit& h) { return sign * h.meters; });
  }
  if (s.most > 0 && std::ssize(hits) > s.most) hits.resize(s.most);
  return hits;
}

void show_hits(call& c, const search& s, const std::vector<hit>& hits) {
  c.reply.begin(s.with_point ? group::marked : group::array, hits.size());
  for (const hit& h : hits) {
    if (c.reply.full()) break;
    if (s.details() > 0) c.reply.begin(group::array, 1 + s.details());
    c.reply.bulk(h.member);
    if (s.with_distance) show_distance(c, h.meters / s.unit);
    if (s.with_score) c.reply.integer(static_cast<int64_t>(h.score));
    if (s.with_point) show_point(c, geo::point_of(h.score));
  }
  if (c.name() == "georadius" || c.name() == "georadiusbymember")
    c.reply.may_return(c.reply.mark());
}

void answer(call& c, const sorted_set& places, const search& s) {
  if (s.takes_any && s.most == 0)
    return c.reply.error("ERR the ANY argument requires COUNT argument");
  const auto hits = hits_of(c, places, s);
  if (!s.store) return show_hits(c, s, hits);
  auto result = c.make<sorted_set>();
  for (const hit& h : hits) result.put(h.member, s.stores_distance ? h.meters / s.unit : h.score);
  c.put(*s.store, result);
  c.reply.integer(std::ssize(hits));
}

// -- commands -------------------------------------------------------------------------------------

void refuse_details(call& c, const std::string& with) {
  c.reply.error("ERR " + with + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
}

void search_circle(call& c, const sorted_set& places, size_t first_option, search& s) {
  for (size_t i = first_option; i < c.size(); ++i)
    if (!read_radius_option(c, i, s)) return;
  if (s.store && s.details() > 0) return refuse_details(c, "STORE option in GEORADIUS");
  answer(c, places, s);
}

// GEORADIUS key longitude latitude radius unit [option…]
void georadius(call& c) {
  const auto places = c.open<sorted_set>(c[1]);
  search s;
  if (places && read_center(c, 2, s) && read_radius(c, 4, s)) search_circle(c, *places, 6, s);
}

// GEORADIUSBYMEMBER key member radius unit [option…]. Without a key, Redis ignores the radius.
void georadiusbymember(call& c) {
  const auto places = c.open<sorted_set>(c[1]);
  search s;
  if (places && read_member(c, 2, *places, s) && (places->size() == 0 || read_radius(c, 3, s)))
    search_circle(c, *places, 5, s);
}

void search_area(call& c, size_t key, search s) {
  const auto places = c.open<sorted_set>(c[key]);
  if (!places) return;
  for (size_t i = key + 1; i < c.size(); ++i)
    if (!read_search_option(c, i, *places, s)) return;
  if (s.store && s.details() > 0) return refuse_details(c, "GEOSEARCHSTORE");
  if (s.from != search::origin::none && s.has_size) return answer(c, *places, s);
  const std::string missing =
      s.from == search::origin::none ? "FROMMEMBER or FROMLONLAT" : "BYRADIUS and BYBOX";
  c.reply.error("ERR exactly one of " + missing + " can be specified for " + std::string(c.name()));
}
void geosearch(call& c) { search_area(c, 1, {}); }
void geosearchstore(call& c) { search_area(c, 2, {.store = c[1]}); }

constexpr key_words key_and_stores{
    .first = 1, .last = 1, .behind = "store storedist", .options = 5};

constexpr command search_commands[] = {
    {{"geosearch", -7, reads_geo, one_key, key_use::read}, geosearch, {.since = 1}},
    {{"geosearchstore", -8, writes_geo, two_keys, key_use::write, key_use::read},
     geosearchstore,
     {.since = 1}},
    {{"georadius", -6, writes_geo, key_and_stores, key_use::read, key_use::write},
     georadius,
     {.since = 1, .returns_values = true, .read_only = "georadius_ro"}},
    {{"georadius_ro", -6, reads_geo, one_key, key_use::read}, georadius, {.since = 1}},
    {{"georadiusbymember", -5, writes_geo, key_and_stores, key_use::read, key_use::write},
     georadiusbymember,
     {.since = 1, .returns_values = true, .read_only = "georadiusbymember_ro"}},
    {{"georadiusbymember_ro", -5, reads_geo, one_key, key_use::read},
     georadiusbymember,
     {.since = 1}},
};
const registration of_geo_searches{search_commands};

}  // namespace

}  // namespace troupe::kv
