// Opens a data directory on a volume that is mounted read-only.
#pragma once

#include <memory>

#include "storage/env/env.h"

namespace troupe::storage {

// The real file system, on which changes succeed without any effect, and no file can be created, as
// on a full disk. That is enough to open a log: it does not read again what it has cleared away.
std::unique_ptr<env> make_read_only_env();

}  // namespace troupe::storage
