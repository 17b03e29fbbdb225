// What signals do to the process of a node. tools/docs/configuration.md has the table.
//
// There is one process, so these functions share their state. Thread safe.
#pragma once

#include "absl/functional/function_ref.h"

namespace troupe::tools {

// Must be called before any thread starts, so that all of them inherit it.
void prepare_signals();

// Says that a node of this process ended by itself.
void report_failure();
bool has_failed();

// Waits for a signal that ends the process, or for report_failure(). Calls `read_again` when files
// are to be read again.
void await_end(absl::FunctionRef<void()> read_again);

}  // namespace troupe::tools
