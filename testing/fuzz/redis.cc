// What Redis clients send, and what becomes of it in the log.
#include <algorithm>
#include <string>

#include "testing/fuzz/fuzz.h"
#include "tools/node/gateway/connection/connection.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::fuzz {
namespace {

// The node answers each command of the machine with its own bytes, and refuses pipelines. What it
// answers itself, such as SUBSCRIBE, has the client's words and no such command.
frames replies_to(const redis::action& a) {
  frames replies;
  if (a.what == redis::action::kind::admin) {
    replies.add("admin");
    return replies;
  }
  for (const std::string_view command : a.commands) {
    kv::entry parsed;
    must(kv::parse(command, parsed).empty(), "a session sends no command that is refused");
    if (parsed.what == kv::op::pipeline) replies.clear();
    replies.add(parsed.what == kv::op::pipeline ? "-ERR" : command);
  }
  return replies;
}

// Everything that a client hears who sends its bytes in pieces of this size.
std::string heard(std::string_view bytes, size_t piece) {
  redis::budget answers(SIZE_MAX);
  redis::connection session({.id = 1}, {}, answers, [] {});
  std::string all;
  while (!bytes.empty()) {
    session.on_bytes(bytes.substr(0, piece));
    bytes.remove_prefix(std::min(piece, bytes.size()));
    while (true) {
      const auto actions = session.take_actions();
      if (actions.empty()) break;
      for (const auto& a : actions)
        must(session.on_results(a.id, replies_to(a)), "an action waits for its results");
    }
    all += session.take_output();
    session.on_sent();
  }
  must(session.runs_outstanding() == 0, "nothing is left without an answer");
  return all;
}

void read_session(std::string_view bytes) {
  must(heard(bytes, bytes.size()) == heard(bytes, 5),
       "a client hears the same however its bytes arrive");
}

void read_command(std::string_view bytes) {
  kv::entry c;
  if (!kv::parse(bytes, c).empty()) return;
  std::string_view argument;
  for (uint32_t i = 0; i < c.count; ++i) must(c.args.next(argument), "a command has its arguments");
  must(c.args.done(), "a command has no more than its arguments");
}

const decoder of_clients[] = {{"session", read_session}, {"command", read_command}};

}  // namespace
}  // namespace troupe::fuzz
