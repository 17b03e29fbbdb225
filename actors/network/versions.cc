#include "actors/network/versions.h"

#include <map>

#include "actors/protocol/messages/interfaces.h"
#include "actors/protocol/messages/message_name.h"

namespace troupe {
namespace {

// As CAF 0.17 writes it.
template <class Exchange>
std::string signature_of() {
  return "caf::replies_to<" + message_name<typename Exchange::request>() + ">::with<" +
         message_name<typename Exchange::reply>() + ">";
}

template <class... Exchange>
std::map<std::string, std::type_index> requests_of(exchange_list<Exchange...>) {
  return {{signature_of<Exchange>(), typeid(typename Exchange::request)}...};
}

}  // namespace

std::set<std::string> own_interface() {
  std::set<std::string> interface;
  for (const auto& [signature, request] : requests_of(exchanges())) interface.insert(signature);
  return interface;
}

std::set<std::type_index> requests_missing_in(const std::set<std::string>& interface) {
  std::set<std::type_index> missing;
  for (const auto& [signature, request] : requests_of(exchanges()))
    if (!interface.contains(signature)) missing.insert(request);
  return missing;
}

}  // namespace troupe
