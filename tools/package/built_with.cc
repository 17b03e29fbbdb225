#include "tools/package/built_with.h"

// An installation finds this text in libtroupe.a, and writes it to proto/version_check.h. Its copy
// of proto/ids.h, which every program has, includes that. So the versions are those that the
// compiler really had.
extern const char troupe_built_with[] = "\n#define TROUPE_BUILT_WITH \"" TROUPE_LIBRARY_VERSIONS
                                        "\"\n"
                                        "#include \"../tools/package/built_with.h\"\n";
