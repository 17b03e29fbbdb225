#include "tools/resp/parser.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include <hiredis/read.h>

#include "tools/resp/inline_request.h"

namespace troupe::resp {
namespace {

// Small, because hiredis often moves the rest of its buffer to the front.
constexpr size_t slice_bytes = 8 << 10;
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

char type_byte(int type) {
  switch (type) {
    case REDIS_REPLY_ARRAY:
      return '*';
    case REDIS_REPLY_INTEGER:
      return ':';
    case REDIS_REPLY_STATUS:
      return '+';
    case REDIS_REPLY_ERROR:
      return '-';
    default:
      return '$';
  }
}

std::string expected(char wanted, std::string_view got) {
  return std::string("expected '") + wanted + "', got " + std::string(got);
}

std::string quoted(char c) {
  const auto byte = static_cast<unsigned char>(c);
  if (byte >= 0x20 && byte < 0x7f) return std::string("\"") + c + '"';
  static constexpr char digits[] = "0123456789abcdef";
  return std::string("\"\\x") + digits[byte >> 4] + digits[byte & 15] + '"';
}

// Whether an unfinished header can no longer become a valid one.
bool hopeless_header(std::string_view unread) {
  const size_t newline = unread.find('\n');
  if (newline != std::string_view::npos) return newline == 0 || unread[newline - 1] != '\r';
  return unread.size() > max_header_bytes;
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

}  // namespace

// The functions that hiredis calls while it reads. It stops with an error when one returns null;
// `refusal_` may say why.
struct parser::callbacks {
  static parser* self(const redisReadTask* task) { return static_cast<parser*>(task->privdata); }
  static void* refuse(parser* p, std::string_view why) {
    p->refusal_ = why;
    return nullptr;
  }

  static void* bulk(const redisReadTask* task, char* bytes, size_t size) {
    parser* p = self(task);
    if (task->type != REDIS_REPLY_STRING) return nullptr;
    if (p->too_long(size)) return refuse(p, p->too_long_text());
    if (bytes[size] != '\r' || bytes[size + 1] != '\n')
      return refuse(p, "a bulk does not end with CRLF");
    p->bytes_.append(bytes, size);
    p->ends_.push_back(p->bytes_.size());
    return p;
  }
  static void* array(const redisReadTask* task, int count) {
    parser* p = self(task);
    if (task->parent != nullptr) return refuse(p, expected('$', quoted('*')));
    if (count < 0 || static_cast<size_t>(count) > p->limits_.arguments) return refuse(p, bad_array);
    p->in_command_ = true;
    return p;
  }
  static void* integer(const redisReadTask*, long long) { return nullptr; }  // NOLINT: its type
  static void* nil(const redisReadTask* task) {
    return task->parent == nullptr ? self(task) : nullptr;
  }
  static void free(void*) {}

  static inline redisReplyObjectFunctions table = {bulk, array, integer, nil, free};
};

void parser::free_reader::operator()(redisReader* r) const { redisReaderFree(r); }

parser::parser(parser_limits limits) : limits_(limits) { new_reader(); }

parser::~parser() = default;

void parser::new_reader() {
  reader_.reset(redisReaderCreateWithFunctions(&callbacks::table));
  reader_->privdata = this;
  reader_->maxbuf = keep_bytes;
}

size_t parser::buffered_bytes() const { return bytes_.size() + unread().size(); }

std::string_view parser::unread() const {
  return {reader_->buf + reader_->pos, reader_->len - reader_->pos};
}

bool parser::between_commands() const {
  return reader_->ridx == -1 || (reader_->ridx == 0 && reader_->rstack[0].type < 0);
}

parser::step parser::next(std::string_view& input) {
  if (!error_.empty()) return step::broken;
  if (!arguments_.empty()) begin();
  while (true) {
    if (!starved_) {
      if (const step s = advance(); s != step::need_more) return s;
      starved_ = true;
    }
    if (input.empty()) return step::need_more;
    const size_t size = std::min(input.size(), slice_bytes);
    if (redisReaderFeed(reader_.get(), input.data(), size) != REDIS_OK)
      return fail("out of memory");
    input.remove_prefix(size);
    starved_ = false;
  }
}

// Forgets the command that the caller has seen, and frees large buffers.
void parser::begin() {
  arguments_.clear();
  ends_.clear();
  if (bytes_.capacity() > keep_bytes) {
    std::string().swap(bytes_);
    was_large_ = true;
  }
  if (ends_.capacity() > keep_bytes / sizeof(size_t)) {
    std::vector<size_t>().swap(ends_);
    std::vector<std::string_view>().swap(arguments_);
  }
  bytes_.clear();
  if (was_large_ && between_commands() && unread().empty()) {
    new_reader();
    was_large_ = false;
  }
}

parser::step parser::advance() {
  while (true) {
    const bool begun = !between_commands();
    if (!begun && unread().empty()) {
      // Lets hiredis drop the bytes that were consumed.
      redisReaderGetReply(reader_.get(), nullptr);
      return step::need_more;
    }
    if (!begun && read_whole_command()) return step::command;
    const step s = begun || unread().front() == '*' ? read_command() : read_inline();
    if (s != step::command) return s;
    in_command_ = false;
    // As Redis does, this passes over empty lines and arrays.
    if (!ends_.empty()) return finish();
  }
}

// Most commands are complete and correct, and their arguments can stay where they are. That takes a
// fraction of hiredis' time. False: nothing was read, and hiredis shall judge the bytes.
bool parser::read_whole_command() {
  std::string_view rest = unread();
  const size_t count = take_length('*', rest).value_or(0);
  if (count == 0 || count > limits_.arguments) return false;
  for (size_t room = limits_.command_bytes; arguments_.size() < count;) {
    const auto size = take_length('$', rest);
    if (!size || *size > room || !is_line_end(rest, *size)) return arguments_.clear(), false;
    arguments_.emplace_back(rest.data(), *size);
    rest.remove_prefix(*size + 2);
    room -= *size;
  }
  reader_->pos = reader_->len - rest.size();
  return true;
}

parser::step parser::read_inline() {
  const std::string_view text = unread();
  const char first = text.front();
  if (!is_letter(first) && first != ' ' && first != '\t' && first != '\r' && first != '\n')
    return fail(expected('*', quoted(first)));
  const size_t newline = text.find('\n', searched_);
  searched_ = text.size();
  const size_t length = newline == std::string_view::npos ? text.size() : newline;
  if (length > limits_.inline_bytes) return fail("too big inline request");
  if (newline == std::string_view::npos) return step::need_more;
  searched_ = 0;
  std::string_view line = text.substr(0, newline);
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (const auto why = split_inline(line, bytes_, ends_); !why.empty()) return fail(why);
  reader_->pos += newline + 1;
  return step::command;
}

parser::step parser::read_command() {
  void* reply = nullptr;
  if (redisReaderGetReply(reader_.get(), &reply) != REDIS_OK) return fail_as_hiredis_did();
  if (reply != nullptr) return step::command;
  return check_unfinished();
}

// Refuses input as soon as it can only end in an error: hiredis would wait for the rest.
parser::step parser::check_unfinished() {
  const int depth = reader_->ridx;
  const int type = reader_->rstack[depth].type;
  if (type < 0) return step::need_more;
  const std::string_view header = unread();
  const size_t end = header.find("\r\n");
  if (depth == 0) return hopeless_header(header) ? fail(bad_array) : step::need_more;
  if (type != REDIS_REPLY_STRING) return fail(expected('$', quoted(type_byte(type))));
  if (end == std::string_view::npos)
    return hopeless_header(header) ? fail(bad_bulk) : step::need_more;
  // hiredis read this number already and waits for that many bytes.
  size_t size = 0;
  std::from_chars(header.data(), header.data() + end, size);
  if (too_long(size)) return fail(too_long_text());
  was_large_ = was_large_ || size > keep_bytes;
  return step::need_more;
}

parser::step parser::finish() {
  size_t begin = 0;
  for (const size_t end : ends_) {
    arguments_.emplace_back(bytes_.data() + begin, end - begin);
    begin = end;
  }
  return step::command;
}

// An error has the same text whether hiredis or `check_unfinished` found it first.
parser::step parser::fail_as_hiredis_did() {
  if (!refusal_.empty()) return fail(refusal_);
  if (!in_command_) return fail(bad_array);
  const int type = reader_->rstack[1].type;
  if (type == REDIS_REPLY_STRING) return fail(bad_bulk);
  if (type >= 0) return fail(expected('$', quoted(type_byte(type))));
  // The type is unknown, and only hiredis' error text says which it was.
  const std::string_view text = reader_->errstr;
  const size_t from = text.find(", got ");
  const size_t to = text.find(" as reply");
  if (from == std::string_view::npos || to == std::string_view::npos) return fail(bad_bulk);
  return fail(expected('$', text.substr(from + 6, to - from - 6)));
}

parser::step parser::fail(std::string_view why) {
  error_ = "Protocol error: " + std::string(why);
  // The buffered bytes are not needed any more, and there may be many.
  arguments_.clear();
  std::string().swap(bytes_);
  new_reader();
  return step::broken;
}

std::string parser::too_long_text() const {
  return "a command is longer than " + std::to_string(limits_.command_bytes) + " bytes";
}

}  // namespace troupe::resp
