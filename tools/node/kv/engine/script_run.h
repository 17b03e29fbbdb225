// Runs one script on a buffer, and records its effects: each command that it called, with a hash of
// the reply. A replica repeats those, and keeps nothing if one reply differs (engine.cc).
#pragma once

#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <string_view>

#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/engine/services.h"
#include "tools/node/kv/store/buffered.h"

namespace troupe::kv {

// Of the reply and the commands together. In a pipeline or a transaction, they are one argument.
inline constexpr size_t max_effects_bytes = 31 << 20;
static_assert(max_effects_bytes < max_value_bytes);
inline constexpr reply_builder::bounds bounds_in_script{max_reply_bytes, max_reply_bytes};

int64_t hash_of_reply(std::string_view reply);

// The op::effects of a script that has called no command.
std::string effects_with(std::string_view reply, uint8_t flags = 0);

// Runs one command of a script. From version 2 on, its work does not count against the next one:
// the leader has limited the time of all together.
void run_in_script(const context& c, absl::FunctionRef<void()> command);

// Tells the store which keys the first `count` of these (command, hash) pairs name.
void fetch_keys_of_effects(const database& data, arguments calls, size_t count);

class script_run {
 public:
  // `script` is an op::script or op::read_script. It runs on `buffer`, which is empty and was
  // begun.
  script_run(const services& with, context c, buffered_database& buffer, const entry& script,
             uint64_t seed);

  // Then the buffer is to be discarded.
  bool aborted() const { return outcome_.aborted; }
  const std::string& reply() const { return outcome_.reply; }
  size_t size() const { return expected_.size() + calls_.size() + outcome_.reply.size(); }
  // Whether it has called KEYS, SCAN or the like, which replicas cannot repeat.
  bool saw_all_keys() const { return saw_all_keys_; }
  // Makes the effects depend on whether the key existed before the script.
  void expect(uint8_t db, std::string_view key, bool exists);
  // The entry that takes the place of the script.
  std::string effects() const;

 private:
  std::optional<std::string_view> on_command(words command);
  std::string_view refusal_of(const command* c, words command) const;
  void select(std::string_view number);
  bool record(const invocation& i);
  void append_call(uint8_t db, const invocation& i, std::string_view reply, std::string& args);

  context context_;
  const buffered_database& buffer_;
  const entry script_;
  const uint64_t seed_;
  reply_builder reply_;
  std::string expected_, calls_;  // as arguments
  std::string encoded_;           // one command; a member, so that its memory serves for all
  uint64_t expectations_ = 0, recorded_ = 0;
  bool saw_all_keys_ = false;
  // Whether it had removed something before its first command that may add data, if there was one.
  std::optional<bool> freed_first_;
  std::exception_ptr failure_;  // of the store; it must not cross the interpreter
  std::string_view limit_;      // the one that was reached
  script_runner::outcome outcome_;
};

}  // namespace troupe::kv
