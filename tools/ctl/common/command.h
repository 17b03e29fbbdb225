// What the commands of ctl have in common, and the list of each group of commands.
#pragma once

#include <cstring>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <variant>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "actors/operations/join/member_list.h"
#include "actors/operations/status/json_text.h"
#include "storage/try.h"
#include "tools/ctl/common/remote_node.h"

namespace troupe::tools {

enum exit_code { done = 0, refused = 1, usage = 2, unknown = 3, degraded = 4 };

using words = std::span<const std::string>;

// The flags that commands read.
struct choices {
  duration patience;  // for the connection, and then for the answer
  bool json = false;
  read_mode mode = read_mode::linearizable;  // of get
  bool wait = false;                         // add-learner: until it is caught up
  bool retain = false;                       // voters that are removed become learners
  std::optional<log_id> if_membership;       // change only this effective membership
  bool yes = false;                          // without confirmation
  uint64_t request = 0;                      // trace: only this one
  bool stale = false;                        // backup: without a leader
  std::string owner;                         // restore, recover: of the new files
  log_index after_index;                     // restore, recover: the old cluster stayed below it
  trace_context trace;                       // of get, put, del and cas
  bool skip_functions_and_modules = false;   // import
  bool quiet = false;                        // one of many groups: only errors are printed
  std::string* output = nullptr;  // if set, print_result appends to it instead of printing
};

struct session {
  remote_node node;
  choices chosen;
};

// With an exit code, the command has said all. An error is still to be printed, by say_why().
using command_result = absl::StatusOr<exit_code>;
using action = std::function<command_result(session&)>;

// Checks the arguments before any node is asked, and returns what to do. After kInvalidArgument ctl
// exits with `usage`, after any other error with `refused`.
using parser = absl::StatusOr<action> (*)(words);
// A command about local files; it asks no node.
using offline_action = command_result (*)(words args, const choices& chosen);

struct command {
  // Its name and arguments. The last one is optional in brackets, and may repeat with dots.
  const char* synopsis;
  std::variant<parser, offline_action> run;
  const char* summary = "";  // for --help

  std::string name() const { return {synopsis, std::strcspn(synopsis, " ")}; }
};

// The parser of a command without arguments.
template <auto run>
absl::StatusOr<action> just(words) {
  return run;
}

// The parser of a command whose only argument is the id of a node.
template <exit_code (*run)(session&, node_id)>
absl::StatusOr<action> with_id(words args) {
  TROUPE_TRY_LET(const auto id, parse_id(args[0]));
  return [id](session& s) { return run(s, id); };
}

std::span<const command> status_commands();
std::span<const command> member_commands();
std::span<const command> leader_commands();
std::span<const command> snapshot_commands();
std::span<const command> machine_commands();
std::span<const command> call_commands();
std::span<const command> hold_commands();
std::span<const command> entity_commands();
std::span<const command> kv_commands();
std::span<const command> offline_commands();

// Commands of those groups that have a file of their own.
exit_code watch(session& s);
// Ends the oldest `count` calls. Adds to `failed`, also if it ends with an error.
absl::Status fail_calls_of_shard(session& s, const std::string& target, uint64_t count,
                                 uint64_t& failed);
absl::StatusOr<action> parse_import(words args);
command_result trace_requests(words args, const choices& chosen);

// Prints one line to stderr and returns `code`.
exit_code say(exit_code code, absl::string_view why);
// The same for an error: `usage` after kInvalidArgument, otherwise `refused`.
exit_code say_why(const absl::Status& why);
// The exit code of ctl. `refused` and `usage` promise that nothing has changed, so after a step
// that may have changed something (changes.h), they become `unknown`.
exit_code conclude(const command_result& end);

// Prints `text` to stdout. Like all functions here but print_raw, it escapes what could control a
// terminal (tools/flags/printable.h).
void print(absl::string_view text);
// The same for stderr.
void print_note(absl::string_view text);
// Has the operator type this number. A closed stdin counts as a no.
bool confirmed(uint64_t number);
// Prints to stdout without escapes.
void print_raw(absl::string_view bytes);
// As print, but with --json a line with `fields` instead. Returns `done`.
exit_code print_result(const choices& chosen, const nlohmann::json& fields,
                       const std::string& text);
// For a result that is text or JSON already.
exit_code print_result(const choices& chosen, const std::string& lines);

}  // namespace troupe::tools
