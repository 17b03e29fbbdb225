// A place in a file.
#pragma once

#include <cstdint>
#include <string>

namespace troupe {

struct file_place {
  std::string path;
  uint64_t offset = 0;
};

}  // namespace troupe
