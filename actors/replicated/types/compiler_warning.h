// Makes the compiler warn from within a template, also in a system header, and never with an error.
#pragma once
#pragma GCC system_header  // or -Wpedantic would refuse the line marker

namespace troupe::mistakes {

// The pragma overrides -Werror, and the -Wno-deprecated-declarations of programs on CAF 1.x.
// Compilers are silent about a system header, which this file no longer is after the line marker.
#pragma GCC diagnostic push
#pragma GCC diagnostic warning "-Wdeprecated-declarations"
# 12 __FILE__
template <class Mistake, class... Types>
void warn() {
  Mistake::template in<Types...>();
}
#pragma GCC diagnostic pop

}  // namespace troupe::mistakes
