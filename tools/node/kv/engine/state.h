// The replicated state beside keys and values. FLUSHALL leaves it as it is.
#pragma once

#include "tools/node/kv/engine/channels.h"
#include "tools/node/kv/engine/lines.h"
#include "tools/node/kv/engine/quotas.h"
#include "tools/node/kv/engine/sessions.h"
#include "tools/node/kv/engine/watches.h"

namespace troupe::kv {

struct engine_state {
  sessions known = sessions();
  lines waiting = lines();
  watches watched = watches();
  quotas limits = {};
  channels subscribed = channels();
};

}  // namespace troupe::kv
