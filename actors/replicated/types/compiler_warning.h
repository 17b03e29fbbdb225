// Makes the compiler warn from within a template, also in a system header, and never with an error.
#pragma once
#pragma GCC system_header  // or -Wpedantic would refuse the line marker

// The attribute of a function `in`, which `warn` calls. g++ 16 reports only one deprecated call for
// each place in the source, and clang's warning about a discarded result names no types.
#ifdef __clang__
#define TROUPE_WARNING_ATTRIBUTE deprecated
#else
#define TROUPE_WARNING_ATTRIBUTE nodiscard
#endif

namespace troupe::mistakes {

// The pragmas override -Werror, and the -Wno-deprecated-declarations of programs on CAF 1.x.
// Compilers are silent about a system header, which this file no longer is after the line marker.
#pragma GCC diagnostic push
#pragma GCC diagnostic warning "-Wdeprecated-declarations"
#pragma GCC diagnostic warning "-Wunused-result"
# 21 __FILE__
template <class Mistake, class... Types>
void warn() {
  Mistake::template in<Types...>();
}
#pragma GCC diagnostic pop

}  // namespace troupe::mistakes
