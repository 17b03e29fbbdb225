// The commands of one client between MULTI and EXEC. They become one entry of the log: so all of
// them happen at once and with nothing in between, or none does.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proto/frames.h"
#include "tools/node/gateway/commands/translate.h"

namespace troupe::redis {

class transaction {
 public:
  // No transaction is longer.
  static constexpr size_t max_bytes = 16 << 20;

  bool is_open() const { return open_; }
  std::optional<size_t> queued() const {
    return open_ ? std::optional(answers_.size()) : std::nullopt;
  }

  // MULTI, DISCARD, and a command in between. Each returns the reply.
  std::string begin();
  std::string discard();
  std::string add(const request& r);

  const required_rights& needs() const { return needs_; }

  // What EXEC brings to the node.
  struct proposal {
    std::string command;  // empty: there is nothing to ask
    size_t answer = 0;    // bound on the bytes of the answer
    // For each command of the client its answer, if the gateway gave it.
    std::vector<std::optional<std::string>> answers;
    bool frees = false;  // it has writes, and all of them do
    bool has_scripts = false;

    // The reply to EXEC, from the machine's reply to `command`.
    std::string reply(std::string_view result) const;
  };
  // EXEC. It happens only if the keys are what `guards` say (watch.h). `session` is as in the
  // request. An error is in `refusal`, and then nothing happens.
  std::optional<proposal> take(std::string_view guards, std::string_view session,
                               std::string& refusal);

 private:
  std::string spoil(std::string_view error);

  bool open_ = false;
  bool spoilt_ = false;  // a command was refused
  size_t bytes_ = 0;
  bool returns_values_ = false, has_scripts_ = false;
  std::optional<bool> frees_;  // empty: there is no write
  frames commands_;
  required_rights needs_;
  std::vector<std::optional<std::string>> answers_;
};

}  // namespace troupe::redis
