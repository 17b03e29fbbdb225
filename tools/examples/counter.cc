// The shortest service with entities: a counter for each key, over HTTP. The README shows it.
// clang-format off
#include <troupe/actors/reflect.h>

struct [[=troupe::http_api]] counter {
  int64_t value = 0;

  int64_t add(int32_t amount) { return value += amount; }
  int64_t total() const { return value; }
};

int main(int argc, char** argv) { return troupe::serve<counter>(argc, argv); }
