#include "tools/node/resp/reply_form.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "tools/node/resp/writer.h"

namespace troupe::resp {
namespace {

// The number in a line such as `*3`.
uint64_t number_in(std::string_view line) {
  uint64_t n = 0;
  std::from_chars(line.data() + 1, line.data() + line.size(), n);
  return n;
}

// Takes the first line of `rest`, which is not empty, and the string that it announces.
std::string_view take_element(std::string_view& rest) {
  const auto line = rest.substr(0, std::min(rest.find('\n'), rest.size() - 1) + 1);
  const bool announces = (line[0] == '$' || line[0] == '=') && line != nil_reply;
  const size_t string = announces ? std::min<size_t>(number_in(line), rest.size()) + 2 : 0;
  const auto element = rest.substr(0, line.size() + string);
  rest.remove_prefix(element.size());
  return element;
}

// How many elements the group has that begins with this one. 0: it begins none.
uint64_t elements_behind(std::string_view element) {
  switch (static_cast<group>(element[0])) {
    case group::map:
    case group::pairs:
      return 2 * number_in(element);
    case group::array:
    case group::set:
    case group::keyed:
    case group::key_and_value:
    case group::marked:
      return number_in(element);
  }
  return 0;
}

void append_resp2(std::string_view element, std::string& out) {
  if (element[0] == ',')
    append_bulk(out, element.substr(1, element.find('\r') - 1));
  else if (is_marked(element))
    append_array(out, elements_behind(element));
  else
    out += element;
}

void append_resp3(std::string_view element, std::string& out) {
  const char first = element[0];
  if (element == nil_reply || element == nil_array_reply)
    out += "_\r\n";
  else if (first == static_cast<char>(group::pairs) || first == static_cast<char>(group::marked))
    append_array(out, number_in(element));
  else if (first == static_cast<char>(group::keyed))
    append_group(out, group::map, number_in(element));
  else if (first != static_cast<char>(group::key_and_value))
    out += element;
}

}  // namespace

std::vector<std::string_view> replies_in(std::string_view array) {
  std::vector<std::string_view> replies;
  if (array.empty() || elements_behind(take_element(array)) == 0) return replies;
  while (!array.empty()) {
    const auto from = array;
    for (uint64_t left = 1; left > 0 && !array.empty(); --left)
      left += elements_behind(take_element(array));
    replies.push_back(from.substr(0, from.size() - array.size()));
  }
  return replies;
}

// The elements of a group follow its line, so it needs no stack.
void append_reply(std::string_view reply, int protocol, std::string& out) {
  if (protocol == 2 && !is_marked(reply)) {
    out += reply;
    return;
  }
  uint64_t in_pairs = 0;  // elements to come, none of which is a group
  while (!reply.empty()) {
    const auto element = take_element(reply);
    if (protocol == 2) {
      append_resp2(element, out);
      continue;
    }
    if (in_pairs > 0 && in_pairs-- % 2 == 0) append_array(out, 2);
    append_resp3(element, out);
    if (element[0] == static_cast<char>(group::pairs)) in_pairs = 2 * number_in(element);
  }
}

}  // namespace troupe::resp
