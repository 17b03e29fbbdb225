// A program of this file twice, of which only one sees the `inspect`.
#include <troupe/actors/reflect.h>

struct point {
  int x = 1, y = 2;
};

#ifdef WITH_INSPECT
auto inspect(auto& f, point& p) { return TROUPE_FIELDS(f, p.y, p.x); }
int main() { return troupe::codec::encode(point{}).empty() ? 1 : 0; }
#else
std::string other_bytes() { return troupe::codec::encode(point{}); }
#endif
