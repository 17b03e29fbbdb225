// Makes the commands that rebuild one key, and sees to it that they are within the limits.
//
// One thread at a time.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "tools/node/kv/rdb/input.h"

namespace troupe::kv::rdb {

// Gets the words of each command, the name in lower case. An error ends the decoding.
using command_sink = absl::FunctionRef<absl::Status(std::span<const std::string_view>)>;

class rebuilder {
 public:
  // `in` gets the errors, after which no command is made. All outlive this object.
  rebuilder(input& in, std::string_view key, command_sink sink) : in_(in), key_(key), sink_(sink) {}

  std::string_view key() const { return key_; }
  void run(std::span<const std::string_view> words);
  void run(std::initializer_list<std::string_view> words) { run({words.begin(), words.size()}); }

  // The words that follow are for this command on the key.
  void begin(std::string_view command) { command_ = command; }
  void add(std::string word);
  // For a field or a member.
  void add_name(std::string name);
  // The command may end here, and does if it is long. The words that follow go to another one then.
  void may_end();
  void end();

 private:
  input& in_;
  const std::string_view key_;
  const command_sink sink_;
  std::string_view command_;
  std::vector<std::string> words_;
  size_t bytes_ = 0;  // of `words_`
};

}  // namespace troupe::kv::rdb
