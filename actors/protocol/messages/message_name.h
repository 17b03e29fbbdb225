// What a message between nodes is called on the wire.
#pragma once

#include <string>
#include <typeinfo>

namespace troupe {

// A message has its struct's name on the wire, so the struct keeps that name. node_test has all
// released names.
std::string message_name(const std::type_info& type);

template <class Message>
std::string message_name() {
  return message_name(typeid(Message));
}

}  // namespace troupe
