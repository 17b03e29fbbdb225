#include "tools/node/resp/writer.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>

namespace troupe::resp {
namespace {

template <class Number>
void append_header(std::string& out, char type, Number n) {
  char text[24];
  text[0] = type;
  char* end = std::to_chars(text + 1, text + 22, n).ptr;
  *end++ = '\r';
  *end++ = '\n';
  out.append(text, end - text);
}

}  // namespace

void append_bulk(std::string& out, std::string_view bytes) {
  append_header(out, '$', bytes.size());
  out.append(bytes);
  out.push_back('\r');
  out.push_back('\n');
}

void append_integer(std::string& out, int64_t n) { append_header(out, ':', n); }

void append_array(std::string& out, uint64_t count) { append_header(out, '*', count); }

void append_group(std::string& out, group g, uint64_t count) {
  append_header(out, static_cast<char>(g), count);
}

std::string text_of(double n) {
  if (std::isinf(n)) return n > 0 ? "inf" : "-inf";
  char text[40];
  return {text, static_cast<size_t>(std::snprintf(text, sizeof text, "%.17g", n))};
}

void append_double(std::string& out, double n) {
  out.append(",").append(text_of(n)).append("\r\n");
}

void append_replies(std::string& out, frames_view replies) {
  const bool marked = std::any_of(replies.begin(), replies.end(), is_marked);
  append_group(out, marked ? group::marked : group::array, replies.size());
  for (const std::string_view reply : replies) out += reply;
}

void append_error(std::string& out, std::string_view text) {
  out.push_back('-');
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out.push_back(byte < 0x20 || byte == 0x7f ? ' ' : c);
  }
  out.append("\r\n");
}

std::string error_reply(std::string_view text) {
  std::string reply;
  append_error(reply, text);
  return reply;
}

}  // namespace troupe::resp
