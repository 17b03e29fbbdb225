// Makes any bytes harmless on a terminal.
#pragma once

#include <string>
#include <string_view>

namespace troupe::tools {

// Writes C0 controls and bytes that are no UTF-8 as \xNN. Writes DEL, C1 controls, bidirectional
// controls and Unicode's line separators as \uNNNN. JSON can contain only the second kind, and only
// in strings, so it keeps its value.
std::string printable_line(std::string_view bytes);
// The same, but line feeds stay.
std::string printable_lines(std::string_view bytes);

}  // namespace troupe::tools
