// The version that STATUS and --version show.
#pragma once

namespace troupe {

inline constexpr const char* version = "0.8.0";

// Follows the name of a member or host that supports no cluster_version::oldest_peer.
inline constexpr char too_old_release[] =
    "runs a release of Troupe before 0.7.0, which cannot work together with this one. Upgrade to "
    "each release in turn, or stop all nodes and start them with this one";

}  // namespace troupe
