// As refused.cc, for members that Troupe would ignore.
#include "actors/entity.h"

struct point {
  int x = 0, y = 0;
};
auto inspect(auto& f, point& s) { return TROUPE_FIELDS(f, s.x, s.y); }
struct tag {};
struct unlisted {};

// -- inspect --

// refused: leaves out
struct short_macro {
  int a = 0, b = 0;
};
auto inspect(auto& f, short_macro& s) { return TROUPE_FIELDS(f, s.a); }

// refused: leaves out
struct short_beside_transient {
  int a = 0, b = 0, cache = 0;
};
auto inspect(auto& f, short_beside_transient& s) {
  TROUPE_TRANSIENT(f, s.cache);
  return TROUPE_FIELDS(f, s.a);
}

// refused: leaves out
struct short_base : point {
  int z = 0;
};
auto inspect(auto& f, short_base& s) { return TROUPE_FIELDS(f, s.x, s.z); }

// refused: takes a copy
struct copied {
  int a = 0;
};
auto inspect(auto& f, copied s) { return TROUPE_FIELDS(f, s.a); }

// -- replicated actors --

struct nested {
  using messages = troupe::types<short_macro>;
  std::tuple<std::vector<short_beside_transient>, copied> all;

  short_base on(const short_macro&) { return {}; }
};
auto inspect(auto& f, nested& s) { return TROUPE_FIELDS(f, s.all); }

// refused: version is ignored; `migrate` never; `retired`; own snapshots; `begin_digest`
// refused: stays empty; point.*no message; unlisted.*no message; not served
struct wrong_actor {
  using messages = troupe::types<tag>;
  using retired = tag;
  using public_messages = troupe::types<point>;
  static constexpr troupe::version_range version{0, 1};
  troupe::group_identity own_group;

  void migrate() {}
  absl::Status restore(troupe::snapshot_source&) { return {}; }
  void begin_digest(int) {}
  void on(const tag&) {}
  void on(point) const {}
  void on(const unlisted&, troupe::effects<wrong_actor>&) {}
};
auto inspect(auto& f, wrong_actor&) { return TROUPE_FIELDS(f); }

// -- entities --

// refused: leaves out; `migrate` never; `group`; unlisted.*no message; no response; `caf::error`
struct wrong_entity {
  using messages = troupe::types<tag>;
  using timers = troupe::types<point>;
  static constexpr troupe::version_range versions{0, 1};
  troupe::group_identity group;
  int a = 0;

  void migrate(troupe::machine_version) {}
  int on(const tag&) { return a; }
  caf::error on(const point&) { return {}; }
  void on(const unlisted&, const troupe::entity_context&) const {}
  void on(const troupe::response<tag, int>&) {}
  void on(const troupe::response<tag>&) {}
};
auto inspect(auto& f, wrong_entity&) { return TROUPE_FIELDS(f); }

int main() {
  troupe::machine_of<nested>();
  troupe::machine_of<wrong_actor>();
  troupe::entity_detail::shard_description<wrong_entity>();
}
