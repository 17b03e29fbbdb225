// Structs that compile. A comment such as "warned: words" says that the compiler and the log must
// name the next struct with those words, and "logged: words" that only the log does. All other
// structs are correct.
#include <array>

#include "actors/entity.h"

// -- inspect --

struct point {
  int x = 0, y = 0;
};
auto inspect(auto& f, point& s) { return TROUPE_FIELDS(f, s.x, s.y); }
struct tag {};

// warned: leaves out
struct short_macro {
  int a = 0, b = 0;
};
auto inspect(auto& f, short_macro& s) { return TROUPE_FIELDS(f, s.a); }

// warned: leaves out
struct short_call {
  std::string a;
  std::optional<int> b;
  point c;
};
template <class Inspector>
troupe::compat::inspected<Inspector> inspect(Inspector& f, short_call& s) {
  return troupe::fields(f, s.a, s.c);
}

// warned: leaves out
struct short_object {
  int a = 0, b = 0, cache = 0;
};
bool inspect(auto& f, short_object& s) {
  TROUPE_TRANSIENT(f, s.cache);
  return f.object(s).fields(f.field("a", s.a));
}

// warned: leaves out
struct short_base : point {
  int z = 0;
};
auto inspect(auto& f, short_base& s) { return TROUPE_FIELDS(f, s.x, s.z); }

// logged: leaves out
struct repeated {
  int a = 0, b = 0;
};
auto inspect(auto& f, repeated& s) { return f(s.a, s.a); }

// warned: takes a copy
struct copied {
  int a = 0;
};
auto inspect(auto& f, copied s) { return TROUPE_FIELDS(f, s.a); }

struct whole_base : point, tag {
  std::array<int, 2> a = {};
  std::optional<point> b;
  tag empty;
};
auto inspect(auto& f, whole_base& s) { return f(static_cast<point&>(s), s.a, s.b); }

struct in_steps {
  int a = 0, b = 0, c = 0, d = 0;
};
auto inspect(auto& f, in_steps& s) {
  if (auto failed = f(s.a, s.b)) return failed;
  return f(s.c, s.d);
}

struct delegating : point {
  int z = 0;
};
void show_point(auto& f, point& s) { static_cast<void>(troupe::fields(f, s.x, s.y)); }
auto inspect(auto& f, delegating& s) {
  show_point(f, s);
  return TROUPE_FIELDS(f, s.z);
}

struct tied {
  int a = 0, b = 0, c = 0;
};
auto inspect(auto& f, tied& s) { return f(std::tie(s.a, s.b), s.c); }

struct with_local {
  int a = 0, b = 0, c = 0;
};
auto inspect(auto& f, with_local& s) {
  int sum = s.a + s.b;
  return TROUPE_FIELDS(f, sum, s.c);
}

// Its constructor takes any type, but compiles only for some.
struct length {
  length() = default;
  template <class T>
  requires(!std::same_as<std::decay_t<T>, length>) constexpr length(T&& of) : n(of.size()) {}
  size_t n = 0;
};
auto inspect(auto& f, length& s) { return TROUPE_FIELDS(f, s.n); }

struct cached {
  length a;
  std::unique_ptr<int> cache;
  char buffer[3] = {};
};
auto inspect(auto& f, cached& s) {
  TROUPE_TRANSIENT(f, s.cache, s.buffer);
  return TROUPE_FIELDS(f, s.a);
}

// -- replicated actors --

struct nested {
  using messages = troupe::types<short_macro, whole_base>;
  static constexpr int version = 3;
  troupe::group_identity group;
  std::tuple<std::vector<short_object>, short_base, repeated, copied, in_steps, delegating, tied,
             with_local, cached>
      all;

  short_call on(const short_macro&) { return {}; }
  void on(const point&) {}

 private:
  void on(const tied&) {}
};
auto inspect(auto& f, nested& s) { return TROUPE_FIELDS(f, s.all); }

struct generic {
  using messages = troupe::types<point, delegating>;
  void on(const point&) {}
  auto on(const auto& m) { return m.x; }
};

// warned: version is ignored; `migrate` never; `retired`; own snapshots; `begin_digest`
// warned: stays empty; point.*no message; tied.*no message; not served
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
  void on(const tied&, troupe::effects<wrong_actor>&) {}
};
auto inspect(auto& f, wrong_actor&) { return TROUPE_FIELDS(f); }

// -- entities --

// warned: leaves out; `migrate` never; `group`; tied.*no message; no response; `caf::error`
struct wrong_entity {
  using messages = troupe::types<tag>;
  using timers = troupe::types<point>;
  static constexpr troupe::version_range versions{0, 1};
  troupe::group_identity group;
  int a = 0;

  void migrate(troupe::machine_version) {}
  int on(const tag&) { return a; }
  caf::error on(const point&) { return {}; }
  void on(const tied&, const troupe::entity_context&) const {}
  void on(const troupe::response<tag, int>&) {}
  void on(const troupe::response<tag>&) {}
};
auto inspect(auto& f, wrong_entity&) { return TROUPE_FIELDS(f); }

int main() {
  troupe::typed_state<nested>().description();
  troupe::typed_state<generic>().description();
  troupe::typed_state<wrong_actor>().description();
  troupe::entity_detail::shard_description<wrong_entity>();
}
