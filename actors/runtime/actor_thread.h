// Tells code that is about to block whether other actors need its thread.
#pragma once

namespace troupe::runtime {

// The tuned scheduler sets it in its threads. CAF's own schedulers do not.
inline constinit thread_local bool is_shared_by_actors = false;

}  // namespace troupe::runtime
