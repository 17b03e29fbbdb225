// Lets Protobuf messages be CAF messages, and so those of a replicated actor. Include it in each
// file that sends one, unless the program has its own `inspect` for them.
#pragma once

#include <concepts>
#include <string>

#include <google/protobuf/message_lite.h>

#include "../runtime/compat/inspect.h"

// CAF finds it by the namespace of the messages' base class.
namespace google::protobuf {

template <class Inspector, std::derived_from<MessageLite> Message>
troupe::compat::inspected<Inspector> inspect(Inspector& f, Message& m) {
  constexpr bool loading = troupe::compat::is_loading<Inspector>;
  std::string bytes = loading ? "" : m.SerializeAsString();
  return troupe::compat::result<Inspector>(troupe::compat::apply(f, bytes) &&
                                           (!loading || m.ParseFromString(bytes)));
}

}  // namespace google::protobuf
