// Services as plain structs: the fields, messages and lists come from reflection.
// tools/docs/reference/plain-structs.md is the manual.
//
//   struct [[=troupe::http_api]] counter {
//     int64_t value = 0;
//     int64_t add(int32_t amount) { return value += amount; }
//   };
//   int main(int argc, char** argv) { return troupe::serve<counter>(argc, argv); }
//
// What a struct declares by hand wins: `inspect`, `messages` and `timers`.
#pragma once

#ifndef __cpp_impl_reflection
#error "This header needs g++ -std=c++26 -freflection. With CMake, link troupe::reflect"
#else

#include "entity_client.h"
#include "reflection/callers.h"
#include "reflection/fields.h"
#include "reflection/lists.h"
#include "reflection/workers.h"
#include "serve.h"

#endif
