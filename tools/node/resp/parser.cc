#include "tools/node/resp/parser.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "tools/node/resp/inline_request.h"

namespace troupe::resp {
namespace {

// Larger buffers are freed when a command is done.
constexpr size_t keep_bytes = 64 << 10;
// No length has more digits, so a longer header is wrong whatever follows.
constexpr size_t max_header_bytes = 32;

constexpr std::string_view bad_array = "invalid multibulk length";
constexpr std::string_view bad_bulk = "invalid bulk length";

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

bool is_digit(char c) { return c >= '0' && c <= '9'; }

bool is_line_end(std::string_view text, size_t at) {
  return at + 2 <= text.size() && text[at] == '\r' && text[at + 1] == '\n';
}

std::string expected(char wanted, char got) {
  return std::string("expected '") + wanted + "', got \"" + absl::CHexEscape({&got, 1}) + '"';
}

// Takes a line such as `$12` from `text`. Nothing, if it is incomplete or has an unusual form.
std::optional<size_t> take_length(char type, std::string_view& text) {
  constexpr size_t most_digits = 6;
  size_t length = 0, at = 1;
  for (; at < text.size() && at <= most_digits && is_digit(text[at]); ++at)
    length = 10 * length + (text[at] - '0');
  if (at == 1 || text[0] != type || (text[1] == '0' && at > 2) || !is_line_end(text, at))
    return std::nullopt;
  text.remove_prefix(at + 2);
  return length;
}

// The number in a whole header such as "$12\r\n". Nothing, unless it is in its shortest form.
std::optional<int64_t> number_in(std::string_view header) {
  header.remove_prefix(1);
  int64_t number = 0;
  std::from_chars(header.data(), header.data() + header.size(), number);
  if (header != std::to_string(number) + "\r\n") return std::nullopt;
  return number;
}

}  // namespace

parser::step parser::next(std::string_view& input) {
  if (!error_.empty()) return step::broken;
  if (!arguments_.empty()) begin();
  step result = step::need_more;
  while (result == step::need_more && !input.empty()) result = advance(input);
  return result;
}

// Forgets the command that the caller has seen, and frees large buffers.
void parser::begin() {
  arguments_.clear();
  ends_.clear();
  bytes_.clear();
  if (bytes_.capacity() > keep_bytes) std::string().swap(bytes_);
  if (arguments_.capacity() > keep_bytes / sizeof(size_t)) {
    std::vector<size_t>().swap(ends_);
    std::vector<std::string_view>().swap(arguments_);
  }
}

parser::step parser::advance(std::string_view& input) {
  if (missing_bytes_ > 0) return read_bulk(input);
  const char first = line_.empty() ? input.front() : line_.front();
  if (missing_arguments_ > 0)
    return first == '$' ? read_bulk_header(input) : fail(expected('$', first));
  if (line_.empty() && read_whole_command(input)) return step::command;
  if (first == '*') return read_array_header(input);
  if (is_letter(first) || first == ' ' || first == '\t' || first == '\r' || first == '\n')
    return read_inline(input);
  return fail(expected('*', first));
}

// Most commands are complete and correct, and their arguments can stay where they are. False:
// nothing was read.
bool parser::read_whole_command(std::string_view& input) {
  std::string_view rest = input;
  const size_t count = take_length('*', rest).value_or(0);
  if (count == 0 || count > limits_.arguments) return false;
  for (size_t room = limits_.command_bytes; arguments_.size() < count;) {
    const auto size = take_length('$', rest);
    if (!size || *size > room || !is_line_end(rest, *size)) return arguments_.clear(), false;
    arguments_.emplace_back(rest.data(), *size);
    rest.remove_prefix(*size + 2);
    room -= *size;
  }
  input = rest;
  return true;
}

// Returns the line with its '\n' once that has come, or without as soon as it exceeds `max_bytes`.
std::optional<std::string> parser::take_line(std::string_view& input, size_t max_bytes) {
  std::string_view piece = input.substr(0, max_bytes + 1 - std::min(line_.size(), max_bytes));
  if (const size_t end = piece.find('\n'); end != piece.npos) piece = piece.substr(0, end + 1);
  line_ += piece;
  input.remove_prefix(piece.size());
  if (!line_.ends_with('\n') && line_.size() <= max_bytes) return std::nullopt;
  return std::exchange(line_, {});
}

parser::step parser::read_inline(std::string_view& input) {
  auto line = take_line(input, limits_.inline_bytes);
  if (!line) return step::need_more;
  if (!line->ends_with('\n')) return fail("too big inline request");
  line->pop_back();
  if (line->ends_with('\r')) line->pop_back();
  if (const auto why = split_inline(*line, bytes_, ends_); !why.empty()) return fail(why);
  return ends_.empty() ? step::need_more : finish();  // Redis passes over empty lines
}

parser::step parser::read_array_header(std::string_view& input) {
  const auto line = take_line(input, max_header_bytes);
  if (!line) return step::need_more;
  const auto count = number_in(*line);
  if (!count || *count < -1 || std::cmp_greater(*count, limits_.arguments)) return fail(bad_array);
  if (*count > 0) missing_arguments_ = *count;  // Redis passes over empty and null arrays
  return step::need_more;
}

parser::step parser::read_bulk_header(std::string_view& input) {
  const auto line = take_line(input, max_header_bytes);
  if (!line) return step::need_more;
  const auto size = number_in(*line);
  if (!size || *size < 0) return fail(bad_bulk);
  if (bytes_.size() + *size > limits_.command_bytes)
    return fail("a command is longer than " + std::to_string(limits_.command_bytes) + " bytes");
  missing_bytes_ = static_cast<size_t>(*size) + 2;
  return step::need_more;
}

parser::step parser::read_bulk(std::string_view& input) {
  const std::string_view piece = input.substr(0, missing_bytes_);
  bytes_ += piece;
  input.remove_prefix(piece.size());
  missing_bytes_ -= piece.size();
  if (missing_bytes_ > 0) return step::need_more;
  if (!bytes_.ends_with("\r\n")) return fail("a bulk does not end with CRLF");
  bytes_.resize(bytes_.size() - 2);
  ends_.push_back(bytes_.size());
  return --missing_arguments_ > 0 ? step::need_more : finish();
}

parser::step parser::finish() {
  size_t begin = 0;
  for (const size_t end : ends_) {
    arguments_.emplace_back(bytes_.data() + begin, end - begin);
    begin = end;
  }
  return step::command;
}

parser::step parser::fail(std::string_view why) {
  error_ = "Protocol error: " + std::string(why);
  // The buffered bytes are not needed any more, and there may be many.
  std::string().swap(bytes_);
  return step::broken;
}

}  // namespace troupe::resp
