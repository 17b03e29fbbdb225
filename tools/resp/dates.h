// Dates in commands and replies. Clients use those of the calendar, and the machine those of the
// log, which may be ahead (actors/core/time_offset.h).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "tools/resp/translate.h"

namespace troupe::resp {

// These two return false while the offset is not known; `out` is a refusal then.
// Makes a client's date, in milliseconds, the machine's.
bool to_log_time(int64_t& date, request& out);
// The reply to `out` has a date of the machine, in units of so many milliseconds.
bool expect_date(int64_t unit, request& out);

// The reply to TIME, EXPIRETIME or PEXPIRETIME with the client's date. `shift` is the request's.
std::string with_client_date(std::string_view reply, int64_t shift);

}  // namespace troupe::resp
