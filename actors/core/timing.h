// How long a node waits for each event. Names and defaults are openraft's.
#pragma once

#include "../../proto/ids.h"

namespace troupe::core {

struct timing {
  duration election_timeout_min = std::chrono::milliseconds(150);
  duration election_timeout_max = std::chrono::milliseconds(300);
  duration heartbeat_interval = std::chrono::milliseconds(50);

  static constexpr duration longest_election_timeout = std::chrono::minutes(10);
  // The ratios of the defaults.
  static constexpr int max_per_min = 2, heartbeats_per_min = 3;
  // The timing with this shortest election timeout, in those ratios.
  static constexpr timing with_election_timeout(duration min) {
    return {min, max_per_min * min, min / heartbeats_per_min};
  }

  // A follower learns of a commit from the next request. When none is sent within this time, the
  // leader sends a request for the commit alone. A client that writes one command after another has
  // sent the next one by then.
  constexpr duration commit_notice() const { return heartbeat_interval / 32; }
  // A node grants no vote to others for this long after it heard from its leader.
  constexpr duration lease() const { return election_timeout_max; }
  // A request that a peer has not answered by then has failed.
  constexpr duration rpc_timeout() const { return 4 * election_timeout_max; }
  // A request that waits for a disk may take this much longer: a disk is slow, not broken, as long
  // as it goes on.
  static constexpr duration slowest_disk = std::chrono::minutes(1);
  // The same for a request that waits for this many bytes of payload, its own included. Any link
  // that is fit for use carries 16 KiB/s.
  static constexpr duration slowest_per_byte{1'000'000'000 / (16 << 10)};
  constexpr duration rpc_timeout(byte_count payload) const {
    return rpc_timeout() + static_cast<int64_t>(payload.value) * slowest_per_byte;
  }
};

}  // namespace troupe::core
