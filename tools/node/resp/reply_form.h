// The form that a reply has for a client: RESP2 or RESP3.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace troupe::resp {

// The replies in an array of the machine. None if it is something else.
std::vector<std::string_view> replies_in(std::string_view array);

// Appends a reply of the machine, in which RESP2's two kinds of absence become RESP3's one. Bytes
// of strings are left alone, and any bytes are taken.
void append_reply(std::string_view reply, int protocol, std::string& out);

}  // namespace troupe::resp
