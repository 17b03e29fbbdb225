// Lets Protobuf messages be CAF messages, and so those of a replicated actor. Include it in each
// file that sends one, unless the program has its own `inspect` for them.
#pragma once

#include <concepts>
#include <string>

#include <google/protobuf/message_lite.h>

#include "caf/error.hpp"
#include "caf/meta/load_callback.hpp"
#include "caf/sec.hpp"

// CAF finds it by the namespace of the messages' base class.
namespace google::protobuf {

template <class Inspector, std::derived_from<MessageLite> Message>
typename Inspector::result_type inspect(Inspector& f, Message& m) {
  std::string bytes;
  if constexpr (Inspector::reads_state) bytes = m.SerializeAsString();
  return f(bytes, caf::meta::load_callback([&]() -> caf::error {
             return m.ParseFromString(bytes) ? caf::error() : caf::sec::invalid_argument;
           }));
}

}  // namespace google::protobuf
