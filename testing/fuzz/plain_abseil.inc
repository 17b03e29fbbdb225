// Precedes each instrumented file. Under AddressSanitizer, Abseil's containers would have another
// layout and poison their slots, which the code that is not instrumented knows nothing of.
#include <absl/base/config.h>

#undef ABSL_HAVE_ADDRESS_SANITIZER
