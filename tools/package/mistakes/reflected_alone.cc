// As reflected.cc, for a mistake that g++ reports only in a file without other errors.
// clang-format off
#include <troupe/actors/reflect.h>

// refused: `early` names its own methods.*`auto`
struct early { void ask(troupe::entity_effects<early>& fx) { fx.call("k").ask(); } auto late() { return 1; } };
