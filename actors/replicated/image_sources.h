// Finish a codec::image in small steps, between which the state may change.
#pragma once

#include <memory>

#include "actors/machine.h"
#include "actors/replicated/writer.h"

namespace troupe {

// Its bytes. It fails at an element of a large map that could not be read again.
std::unique_ptr<snapshot_source> snapshot_of_image(codec::image state);
std::unique_ptr<digest_source> digest_of_image(codec::image state, uint64_t scheme);
// Adds a number to the value of a digest.
std::unique_ptr<digest_source> digest_plus(std::unique_ptr<digest_source> digest, uint64_t more);

}  // namespace troupe
