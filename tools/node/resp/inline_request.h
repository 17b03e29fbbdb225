// Commands typed by hand: one line, with spaces between the arguments, quoted as in Redis.
//
// `"…"` knows \n \r \t \b \a \xHH and \ before any other byte; `'…'` knows \' only. A closing quote
// ends its argument.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::resp {

// Appends the arguments' bytes to `bytes`, and where each of them ends to `ends`. Returns an error
// text, which is empty when the line was understood. An empty line has no arguments.
std::string_view split_inline(std::string_view line, std::string& bytes, std::vector<size_t>& ends);

}  // namespace troupe::resp
