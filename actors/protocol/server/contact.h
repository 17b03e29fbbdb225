// One address at which a member is looked for (peer_table.h).
#pragma once

#include <cstdint>

#include "actors/protocol/messages/interfaces.h"

namespace troupe {

struct contact {
  node_id id;
  peer_actor peer;
  uint64_t incarnation = 0;   // of the member's data directory; 0: not registered yet
  bool is_elsewhere = false;  // the address is not the known one

  // Whether this status is the member's. A node of another cluster may have its id and an address
  // that it once had. So at another address than the known one, only the data directory proves it.
  bool is_sender_of(const status& s) const {
    const bool can_compare_directories = incarnation != 0 && s.incarnation != 0;
    return s.id == id && (can_compare_directories ? s.incarnation == incarnation : !is_elsewhere);
  }
};

}  // namespace troupe
