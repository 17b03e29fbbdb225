// Memberships as bytes, for the log.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/membership.h"
#include "proto/batch.h"

namespace troupe {

std::string encode_membership(const core::membership& members);
std::optional<core::membership> decode_membership(std::string_view bytes);
// Of an encoded membership; 0 also if it cannot be decoded.
core::founding_id founding_in(std::string_view membership);
cluster_version cluster_version_in(std::string_view membership);
// kFailedPrecondition if this release could misread the data of a cluster with that version.
absl::Status check_supported(cluster_version v);

// The first batch of a cluster's log. It names no leader, so every node that is given the same
// membership makes the same bytes. Its checksum is the cluster's id.
// `group` tells the groups of a host apart, which may have the same members. `version` is that of
// the data with which a restored cluster begins.
batch_ptr first_batch(const core::membership& members, uint64_t group = 0,
                      cluster_version version = cluster_version::none);

}  // namespace troupe
