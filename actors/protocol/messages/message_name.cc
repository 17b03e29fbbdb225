#include "actors/protocol/messages/message_name.h"

#include <cxxabi.h>

#include <cstdlib>

namespace troupe {

std::string message_name(const std::type_info& type) {
  char* text = abi::__cxa_demangle(type.name(), nullptr, nullptr, nullptr);
  const std::string name(text);
  std::free(text);
  return "troupe." + name.substr(name.rfind(':') + 1);
}

}  // namespace troupe
