#include "actors/network/versions.h"

#include <map>

#include "absl/strings/escaping.h"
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

std::string value_in(const std::set<std::string>& interface, const std::string& signature) {
  const auto found = interface.lower_bound(signature);
  return found != interface.end() && found->starts_with(signature) ? found->substr(signature.size())
                                                                   : "";
}

std::string why_other_cluster(const std::set<std::string>& interface, const std::string& own_name) {
  const auto theirs = value_in(interface, cluster_signature);
  if (theirs.empty() || own_name.empty() || theirs == own_name) return {};
  return "it belongs to the cluster '" + absl::CHexEscape(theirs) + "', not to '" +
         absl::CHexEscape(own_name) + "'";
}

std::set<std::type_index> requests_missing_in(const std::set<std::string>& interface) {
  std::set<std::type_index> missing;
  for (const auto& [signature, request] : requests_of(exchanges()))
    if (!interface.contains(signature)) missing.insert(request);
  return missing;
}

}  // namespace troupe
