// What signals do to the process of a node. tools/docs/redis/configuration.md has the table.
//
// There is one process, so these functions share their state. Thread safe.
#pragma once

namespace troupe::tools {

// Must be called before any thread starts, so that all of them inherit it. The signals that stop
// the node then wait for service::await_stop.
void prepare_signals();

// Says that a node of this process ended by itself.
void report_failure();
bool has_failed();

}  // namespace troupe::tools
