// Structs that compile. A comment such as "at the start: words" says that a start must refuse the
// next struct with those words. All other structs are correct.
#include <array>
#include <iostream>

#include "actors/entity.h"

// -- inspect --

struct point {
  int x = 0, y = 0;
};
auto inspect(auto& f, point& s) { return TROUPE_FIELDS(f, s.x, s.y); }
struct tag {};

// at the start: leaves out
struct short_call {
  std::string a;
  std::optional<int> b;
  point c;
};
template <class Inspector>
troupe::compat::inspected<Inspector> inspect(Inspector& f, short_call& s) {
  return troupe::fields(f, s.a, s.c);
}

// at the start: leaves out
struct short_object {
  int a = 0, b = 0, cache = 0;
};
bool inspect(auto& f, short_object& s) {
  TROUPE_TRANSIENT(f, s.cache);
  return f.object(s).fields(f.field("a", s.a));
}

// at the start: leaves out
struct repeated {
  int a = 0, b = 0;
};
auto inspect(auto& f, repeated& s) { return f(s.a, s.a); }

// at the start: leaves out
struct short_beside_removed {
  int a = 0, b = 0;
};
auto inspect(auto& f, short_beside_removed& s) {
  int gone = 0;
  troupe::removed_field(f, gone);
  return TROUPE_FIELDS(f, s.a, gone);
}

// at the start: none of its next fields
struct declared_late {
  int a = 0;
};
auto inspect(auto& f, declared_late& s) {
  auto result = TROUPE_FIELDS(f, s.a);
  troupe::former_name(f, s.a, "b");
  return result;
}

// at the start: no stored field
struct only_cache {
  int cache = 0;
};
auto inspect(auto& f, only_cache& s) {
  TROUPE_TRANSIENT(f, s.cache);
  return TROUPE_FIELDS(f);
}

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

struct with_unnamed_local {
  int a = 0, b = 0, c = 0;
};
auto inspect(auto& f, with_unnamed_local& s) {
  int sum = s.a + s.b;
  return f(sum, s.c);
}

struct with_deep_name {
  point p;
  int a = 0, b = 0;
};
auto inspect(auto& f, with_deep_name& s) {
  int sum = s.a + s.b;
  return TROUPE_FIELDS(f, s.p.x, sum);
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
  using messages = troupe::types<point, whole_base>;
  static constexpr int version = 3;
  troupe::group_identity group;
  std::tuple<in_steps, delegating, tied, with_local, with_unnamed_local, with_deep_name, cached>
      all;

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

template <class... Ts>
void print_mistakes() {
  ((std::cout << troupe::codec::description_of<Ts>().mistake.message() << '\n'), ...);
}

int main() {
  print_mistakes<short_call, std::vector<short_object>, repeated, short_beside_removed,
                 declared_late, std::vector<only_cache>>();
  std::cout << troupe::typed_state<nested>().description().mistake.message() << '\n'
            << troupe::typed_state<generic>().description().mistake.message() << '\n';
}
