// Commands that read and write the data.
#include <unistd.h>

#include <chrono>
#include <random>
#include <thread>

#include "actors/programs/sessions/retry_queue.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/report/report.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/writer.h"

namespace troupe::tools {
namespace {

// Prints why a write or read was not done, or that its outcome is unknown.
exit_code explain_code(session& s, raft_errc code) {
  switch (code) {
    case raft_errc::dropped:
      return say(refused, "the leader changed meanwhile; nothing happened, try again");
    case raft_errc::outcome_unknown:
      return say(unknown, "the leader was lost meanwhile; the write may or may not take effect");
    case raft_errc::quorum_lost:
      return say(refused, no_quorum);
    case raft_errc::busy:
      return say(refused, "the cluster is busy; try again");
    case raft_errc::too_large:
      return say(refused, "the command is too large");
    case raft_errc::invalid:
      return say(refused, unknown_request);
    case raft_errc::not_allowed:
      return say(refused, "the role of this certificate does not allow that");
    case raft_errc::storage_failed:
      return say(refused, "the leader's disk failed");
    case raft_errc::read_only:
      return say(refused, "too many disks are full; nothing happened");
    default:
      return refuse_without_leader(s);
  }
}

exit_code print_outcome(session& s, const outcome& o) {
  if (o.code != raft_errc::none) return explain_code(s, o.code);
  if (o.results.size() != 1) return say(unknown, "the answer cannot be read");
  const auto r = parse_result(*o.results.begin());
  if (r.what == result::kind::error) {
    // Another machine's reply cannot be read, and does not say what the command has done there.
    if ((*o.results.begin()).starts_with('-')) discount_last_step();
    return say(refused, r.text);
  }
  if (s.chosen.json)
    print(result_json(r) + "\n");
  else if (::isatty(STDOUT_FILENO) != 0)
    print(result_text(r) + "\n");
  else  // a script gets the value itself
    print_raw(result_text(r) + "\n");
  return done;
}

// Traces tell requests apart by their ids, also those of several calls of ctl.
request_id any_request() { return request_id(uint64_t{std::random_device()()} + 1); }

frames encoded(kv::op what, words args, uint8_t flags = 0) {
  const std::vector<std::string_view> views(args.begin(), args.end());
  std::string command;
  kv::encode(what, flags, views, command);
  frames one;
  one.add(command);
  return one;
}

// Returns the final outcome, or the last one at the timeout. Nothing when an attempt got no answer.
std::optional<outcome> ask_with_retries(session& s, retry_kind kind, auto request) {
  using clock = std::chrono::steady_clock;
  retry_queue<> queue({.longest_pause = std::chrono::milliseconds(10)});
  auto& pending = queue.add(kind, clock::now() + s.chosen.patience);
  for (;;) {
    queue.begin_attempt(pending);
    request.id = any_request();
    auto o = s.node.ask<outcome>(request, s.chosen.patience);
    if (o) queue.on_outcome(pending, *o, clock::now());
    if (!o || queue.take_finished(clock::now())) return o;
    std::this_thread::sleep_until(queue.paused_until().value_or(clock::now()));
  }
}

action write_action(kv::op what, words args) {
  return [command = encoded(what, args)](session& s) {
    const auto o = ask_with_retries(s, retry_kind::plain_write,
                                    propose{.commands = command, .trace = s.chosen.trace});
    return o ? print_outcome(s, *o)
             : say(unknown, "timeout: no answer in time; the write may or may not take effect");
  };
}

std::optional<outcome> ask_machine(session& s, const frames& queries) {
  return ask_with_retries(s, retry_kind::read,
                          read{.queries = queries, .mode = s.chosen.mode, .trace = s.chosen.trace});
}

absl::StatusOr<action> parse_get(words args) {
  return [query = encoded(kv::op::get, args)](session& s) {
    const auto o = ask_machine(s, query);
    const auto code = o ? print_outcome(s, *o) : say(refused, "timeout: no answer in time");
    return code == unknown ? refused : code;
  };
}

absl::StatusOr<action> parse_put(words args) { return write_action(kv::op::set, args); }
absl::StatusOr<action> parse_del(words args) { return write_action(kv::op::del, args); }

// As in the Redis gateway, NIL stands for a key that is absent.
absl::StatusOr<action> parse_cas(words args) {
  if (args[1] != "NIL") return write_action(kv::op::cas, args);
  const std::string key_and_new[] = {args[0], args[2]};
  return write_action(kv::op::cas_absent, key_and_new);
}

// The leader's machine counts for a second. With `--read=stale` it is that of the connected node.
exit_code on_top(session& s) {
  const std::string name[] = {kv::encode_number(static_cast<int64_t>(any_request().value))};
  auto o = ask_machine(s, encoded(kv::op::busiest, name));
  if (o && o->code == raft_errc::none) {
    if (o->results.size() != 1 || *o->results.begin() != resp::ok_reply)
      return say(refused, "this machine counts no keys; `top` is only for the Redis node");
    std::this_thread::sleep_for(std::chrono::seconds(1));
    auto questions = encoded(kv::op::busiest, name, kv::of_commands);
    questions.add_all(encoded(kv::op::busiest, name, kv::of_keys));
    o = ask_machine(s, questions);
  }
  if (!o) return say(refused, "timeout: no answer in time");
  if (o->code != raft_errc::none) return explain_code(s, o->code), refused;
  std::vector<busiest> told;
  for (const auto reply : o->results) {
    const auto r = parse_result(reply);
    if (r.what == result::kind::error) return say(refused, r.text);
    if (auto b = parse_busiest(r.text)) told.push_back(*std::move(b));
  }
  if (told.size() != 2) return say(refused, unknown_request);
  print(s.chosen.json ? busiest_json(told[0], told[1]) + "\n" : busiest_text(told[0], told[1]));
  return done;
}

}  // namespace

std::span<const command> kv_commands() {
  static constexpr command all[] = {
      {"top", just<on_top>, "shows the most used commands and keys"},
      {"get KEY", parse_get, "prints the value of a key"},
      {"put KEY VALUE", parse_put, "sets the value of a key"},
      {"del KEY", parse_del, "deletes a key"},
      {"cas KEY EXPECTED|NIL NEW", parse_cas, "sets a key if it has the expected value"},
      {"import FILE", parse_import, "loads the keys of an RDB file of Redis"},
  };
  return all;
}

}  // namespace troupe::tools
