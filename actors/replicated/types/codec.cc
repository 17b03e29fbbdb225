#include "actors/replicated/types/codec.h"

#include <xxhash.h>

namespace troupe::codec {

uint64_t hash_of(std::string_view bytes) { return XXH3_64bits(bytes.data(), bytes.size()); }

}  // namespace troupe::codec
