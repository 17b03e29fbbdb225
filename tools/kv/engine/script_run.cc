#include "tools/kv/engine/script_run.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <xxhash.h>

#include "tools/kv/format/opcodes.h"

namespace troupe::kv {
namespace {

constexpr std::string_view effects_too_long =
    "ERR the commands and the reply of the script are longer than 16 MiB; nothing happened";

// The replies of SCAN, DBSIZE and the like depend on where a key is buffered, and on garbage.
bool is_repeatable(const invocation& i) {
  return i.what->writes() || !each_key(*i.what, i.args, [](size_t, key_use) { return false; });
}

void append_call(uint8_t db, const invocation& i, std::string_view reply, std::string& args) {
  std::string command;
  encode_as_words(i, command);
  put_in_database(db, command);
  const auto hash = encode_number(hash_of_reply(reply));
  const std::string_view both[] = {command, hash};
  append_arguments(both, args);
}

}  // namespace

int64_t hash_of_reply(std::string_view reply) {
  return static_cast<int64_t>(XXH3_64bits(reply.data(), reply.size()));
}

std::string effects_with(std::string_view reply, uint8_t flags) {
  const auto seed = encode_number(0);
  const std::string_view args[] = {reply, seed};
  std::string bytes;
  encode(op::effects, flags, args, bytes);
  return bytes;
}

script_run::script_run(const services& with, context c, const entry& script, uint64_t seed)
    : context_(std::move(c)), script_(script), seed_(seed) {
  context_.db = script.db;
  arguments args = script.args;
  const auto rules = args.take(), source = args.take();
  const auto key_count = static_cast<size_t>(args.take_number());
  const auto count_text = std::to_string(key_count);
  std::vector<std::string_view> all{"eval", source, count_text};
  while (!args.done()) all.push_back(args.take());
  const words rest = words(all).subspan(3), keys = rest.first(std::min(key_count, rest.size()));

  const slow_log::timer timer(with.slow.get(), all, /*quick=*/false);
  if (with.scripts)
    outcome_ = with.scripts->run({rules, source, keys, rest.subspan(keys.size()), seed},
                                 [this](words command) { return on_command(command); });
  else
    limit_ = "ERR this node runs no scripts";
  if (failure_) std::rethrow_exception(failure_);
  // The gateway would take it for the machine's, and run the script again.
  if (const auto code = error_in(outcome_.reply); code != errc::none && code != errc::invalid)
    outcome_.reply.insert(outcome_.reply.size() - 2, " (from a script)");
  if (size() > max_effects_bytes) limit_ = effects_too_long;
  if (!limit_.empty()) outcome_ = {refusal{errc::invalid, limit_}.reply(), /*aborted=*/true};
}

std::optional<std::string_view> script_run::on_command(words command) {
  reply_.begin_reply(bounds_in_script);
  const auto* c = find_command(command[0]);
  if (const auto why = refusal_of(c, command); !why.empty()) {
    reply_.error(why);
  } else if (c->name == "select") {
    select(command[1]);
  } else if (c->name == "ping" || c->name == "echo") {
    command.size() == 1 ? reply_.word("PONG") : reply_.bulk(command[1]);
  } else if (!record({c, command})) {
    return std::nullopt;
  }
  return reply_.bytes();
}

std::string_view script_run::refusal_of(const command* c, words command) const {
  if (c == nullptr) return "ERR Unknown Redis command called from script";
  if (!c->fits(command.size())) return "ERR Wrong number of args calling Redis command from script";
  if (c->name == "select" || c->name == "ping" || c->name == "echo") return {};
  if (c->run.in_machine == nullptr || c->name == "logindex")
    return "ERR This Redis command is not allowed from script";
  if (c->is.since > context_.version.value) return needs_version.text;
  if (c->writes() && script_.what == op::read_script)
    return "ERR Write commands are not allowed from read-only scripts.";
  return {};
}

void script_run::select(std::string_view number) {
  int64_t db = 0;
  if (!parse_integer(number, db)) return reply_.error(not_an_integer);
  if (db < 0 || db >= database_count) return reply_.error(no_such_database);
  context_.db = static_cast<uint8_t>(db);
  reply_.ok();
}

// False: a limit is reached.
bool script_run::record(const invocation& i) {
  size_t bytes = calls_.size();
  for (const auto word : i.args) bytes += word.size() + 1;
  if (bytes > max_effects_bytes) return limit_ = effects_too_long, false;
  const bool repeatable = is_repeatable(i);
  if (repeatable) context_.random = rng(seed_ + recorded_++);
  try {
    execute(context_, i, reply_);
  } catch (const budget_exceeded&) {
    return limit_ = over_budget.text, false;
  } catch (...) {
    return failure_ = std::current_exception(), false;
  }
  if (reply_.full()) reply_.too_long();
  if (repeatable) append_call(context_.db, i, reply_.bytes(), calls_);
  saw_all_keys_ |= !repeatable && i.what->is_in(in("keyspace"));
  return true;
}

void script_run::expect(uint8_t db, std::string_view key, bool exists) {
  const std::string_view command[] = {"exists", key};
  append_call(db, {find_command(command[0]), command}, exists ? ":1\r\n" : ":0\r\n", expected_);
  ++expectations_;
}

std::string script_run::effects() const {
  const auto seed = encode_number(static_cast<int64_t>(seed_ - expectations_));
  const std::string_view head[] = {outcome_.reply, seed};
  std::string args;
  append_arguments(head, args);
  if (!aborted()) args.append(expected_).append(calls_);
  return encode({.what = op::effects,
                 .args = arguments(args),
                 .session = script_.session,
                 .sequence = script_.sequence,
                 .time_offset = context_.time_offset});
}

}  // namespace troupe::kv
