// Turns bytes of a Redis client into commands.
//
// A command that arrives at once is read in place. The arguments of any other are collected in one
// flat buffer, so nothing is allocated for each argument, nor for a length that was only announced.
// A bulk that is too long is refused as soon as its header was read.
//
// The outcome depends on the bytes alone, not on how they were split into calls. One thread at a
// time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::resp {

struct parser_limits {
  size_t arguments = 1 << 20;       // as in Redis 6
  size_t command_bytes = 32 << 20;  // all arguments of one command together
  size_t inline_bytes = 64 << 10;   // one line that was typed by hand
};

class parser {
 public:
  enum class step : uint8_t {
    need_more,  // all input was consumed
    command,    // `arguments()` holds one, never empty
    broken,     // `error()` says why; the parser reads nothing more
  };

  explicit parser(parser_limits limits = {}) : limits_(limits) {}
  // From the next command on. Call it between commands, or with higher limits.
  void set_limits(parser_limits limits) { limits_ = limits; }
  parser(const parser&) = delete;
  parser& operator=(const parser&) = delete;

  // Consumes from the front of `input` what the next command needs. Call it until it returns
  // need_more.
  step next(std::string_view& input);
  // Valid until the next call of `next`, and while the bytes of its input exist.
  std::span<const std::string_view> arguments() const { return arguments_; }
  // `Protocol error: …`, without a line's end.
  const std::string& error() const { return error_; }

  // Bytes that are held for the unfinished command.
  size_t buffered_bytes() const { return bytes_.size() + line_.size(); }

 private:
  void begin();
  step advance(std::string_view& input);
  bool read_whole_command(std::string_view& input);
  std::optional<std::string> take_line(std::string_view& input, size_t max_bytes);
  step read_inline(std::string_view& input);
  step read_array_header(std::string_view& input);
  step read_bulk_header(std::string_view& input);
  step read_bulk(std::string_view& input);
  step finish();
  step fail(std::string_view why);

  parser_limits limits_;
  std::string line_;              // an unfinished header or inline request
  size_t missing_arguments_ = 0;  // of the array whose header was read
  size_t missing_bytes_ = 0;      // of the bulk whose header was read, with its CRLF
  std::string bytes_;             // all arguments of this command
  std::vector<size_t> ends_;
  std::vector<std::string_view> arguments_;
  std::string error_;
};

}  // namespace troupe::resp
