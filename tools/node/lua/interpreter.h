// Runs the Lua scripts of Redis' EVAL in a sandbox (README.md).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <absl/functional/function_ref.h>

namespace troupe::lua {

// Of one call. The time includes compilation and the script's commands.
struct limits {
  std::chrono::milliseconds time{1000};
  size_t memory = 64 << 20;
  size_t reply = 16 << 20;
};

// Runs one Redis command, which has at least one word, and returns its reply in the marked form of
// resp/writer.h. The view is valid until the next call. It does not throw. nullopt ends the script
// at once, uncatchably (outcome::aborted).
using command_handler =
    absl::FunctionRef<std::optional<std::string_view>(std::span<const std::string_view> words)>;

struct script_call {
  std::string_view source;
  std::span<const std::string_view> keys, args;
  uint64_t seed = 0;  // of math.random
};

struct outcome {
  std::string reply;     // in the marked form, errors included
  bool aborted = false;  // a limit or the handler ended the script: the caller discards its writes
};

// For one thread at a time. A script recurses less deeply in a thread with a small stack, and gets
// an error if that is too small for any script. A handler must not call `run`.
class interpreter {
 public:
  explicit interpreter(limits l = {});
  interpreter(interpreter&&) noexcept;
  interpreter& operator=(interpreter&&) noexcept;
  ~interpreter();

  outcome run(const script_call& c, command_handler handler);

 private:
  class engine;
  limits limits_;
  std::unique_ptr<engine> engine_;  // made when it is needed
};

// Only compiles, within the default limits. Returns Redis' text, `ERR ...`, if the script does not
// compile or its shebang is wrong; else nothing. Thread safe.
std::string check(std::string_view source);

// Whether the first line is a valid shebang with the flag `no-writes`. Reads no further.
bool declares_no_writes(std::string_view source);
// The same for `allow-oom`.
bool declares_allow_oom(std::string_view source);

std::string sha1_hex(std::string_view bytes);

}  // namespace troupe::lua
