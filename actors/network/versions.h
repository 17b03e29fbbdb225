// Nodes of different versions in one cluster: an older one does not know newer requests.
#pragma once

#include <set>
#include <string>
#include <typeindex>

namespace troupe {

// The signatures that a server publishes in its handshake.
std::set<std::string> own_interface();

// A host of groups publishes this one, too.
inline constexpr char groups_signature[] = "troupe::groups";

// All that a node on CAF's middleman publishes (greeter.h).
inline constexpr char greeter_signature[] = "troupe::greeter";

// These are followed by a value: network_options::cluster_name; and at a greeter with a role_gate,
// a name in its certificate.
inline constexpr char cluster_signature[] = "troupe::cluster=",
                      roles_signature[] = "troupe::roles=";
// Empty if the interface lacks that signature.
std::string value_in(const std::set<std::string>& interface, const std::string& signature);
// Why a process with this cluster_name must not use that server; empty: it may.
std::string why_other_cluster(const std::set<std::string>& interface, const std::string& own_name);

// The requests of exchanges.h that an actor with this interface does not take. An actor that is no
// Troupe node takes none.
std::set<std::type_index> requests_missing_in(const std::set<std::string>& interface);

}  // namespace troupe
