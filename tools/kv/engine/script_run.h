// Runs one script on a buffer, and records its effects: each command that it called, with a hash of
// the reply. A replica repeats those, and keeps nothing if one reply differs (engine.cc).
#pragma once

#include <cstdint>
#include <exception>
#include <optional>
#include <string>
#include <string_view>

#include "tools/kv/engine/call.h"
#include "tools/kv/engine/services.h"

namespace troupe::kv {

// Of the reply and the commands together.
inline constexpr size_t max_effects_bytes = 16 << 20;
inline constexpr reply_builder::bounds bounds_in_script{max_reply_bytes, max_reply_bytes};

int64_t hash_of_reply(std::string_view reply);

// The op::effects of a script that has called no command.
std::string effects_with(std::string_view reply, uint8_t flags = 0);

class script_run {
 public:
  // `script` is an op::script or op::read_script. `c.data` is a buffer that was begun.
  script_run(const services& with, context c, const entry& script, uint64_t seed);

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

  context context_;
  const entry script_;
  const uint64_t seed_;
  reply_builder reply_;
  std::string expected_, calls_;  // as arguments
  uint64_t expectations_ = 0, recorded_ = 0;
  bool saw_all_keys_ = false;
  std::exception_ptr failure_;  // of the store; it must not cross the interpreter
  std::string_view limit_;      // the one that was reached
  script_runner::outcome outcome_;
};

}  // namespace troupe::kv
