#include "tools/node/kv/engine/script_run.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <xxhash.h>

#include "absl/container/inlined_vector.h"
#include "tools/node/kv/engine/opcodes.h"

namespace troupe::kv {
namespace {

constexpr std::string_view effects_too_long =
    "ERR the commands and the reply of the script are longer than 31 MiB; nothing happened";

// The replies of SCAN, DBSIZE and the like depend on where a key is buffered, and on garbage.
bool is_repeatable(const invocation& i) {
  return i.what->writes() || !each_key(*i.what, i.args, [](size_t, key_use) { return false; });
}

using key_hashes = absl::InlinedVector<uint64_t, 64>;

// A guess that saves looking for the keys: the first argument, and the next ones of a command that
// takes only keys. It is wrong outside of database 0, which only costs time.
size_t likely_keys(const command* c, size_t argument_count) {
  constexpr size_t most = 8;
  const bool only_keys = c != nullptr && c->keys.last == -1 && c->keys.step == 1;
  return std::min(argument_count, only_keys ? most : 1);
}

void fetch_keys(const database& data, const invocation& i) {
  const size_t count = likely_keys(i.what, i.args.size() - 1);
  if (count < 2) return;
  key_hashes hashes;
  for (const auto key : i.args.subspan(1, count)) hashes.push_back(database::hash_of(key));
  data.fetch(hashes);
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

void run_in_script(const context& c, absl::FunctionRef<void()> command) {
  const uint64_t before = c.data->costs().work();
  command();
  if (c.version >= version_2) c.data->costs().refund_to(before);
}

void fetch_keys_of_effects(const database& data, arguments calls, size_t count) {
  key_hashes hashes;
  for (entry e; count > 0 && parse(calls.take(), e).empty(); --count, calls.take()) {
    const auto name = e.args.take();
    for (size_t keys = likely_keys(find_command(name), e.count - 1); keys > 0; --keys)
      hashes.push_back(database::hash_of(e.args.take()));
  }
  data.fetch(hashes);
}

script_run::script_run(const services& with, context c, buffered_database& buffer,
                       const entry& script, uint64_t seed)
    : context_(std::move(c)), buffer_(buffer), script_(script), seed_(seed) {
  context_.data = &buffer;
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
    if (command.size() == 1)
      reply_.word("PONG");
    else
      reply_.bulk(command[1]);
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
  if (bytes > max_effects_bytes) {
    limit_ = effects_too_long;
    return false;
  }
  const bool repeatable = is_repeatable(i);
  if (repeatable) context_.random = rng(seed_ + recorded_++);
  if (!freed_first_ && i.what->may_add_data()) freed_first_ = buffer_.has_changes();
  fetch_keys(buffer_, i);
  context_.script_has_written = buffer_.has_changes();
  try {
    run_in_script(context_, [&] { execute(context_, i, reply_); });
  } catch (const budget_exceeded&) {
    limit_ = over_budget.text;
    return false;
  } catch (...) {
    failure_ = std::current_exception();
    return false;
  }
  if (reply_.full()) reply_.too_long();
  if (repeatable) append_call(context_.db, i, reply_.bytes(), calls_);
  saw_all_keys_ |= !repeatable && i.what->is_in(in("keyspace"));
  return true;
}

void script_run::append_call(uint8_t db, const invocation& i, std::string_view reply,
                             std::string& args) {
  encode_as_words(i, encoded_);
  put_in_database(db, encoded_);
  const auto hash = encode_number(hash_of_reply(reply));
  const std::string_view both[] = {encoded_, hash};
  append_arguments(both, args);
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
  const bool beyond_quota =
      context_.version >= version_2 && (outcome_.allows_oom || freed_first_.value_or(false));
  return encode({.what = op::effects,
                 .flags = beyond_quota ? allow_oom : uint8_t{0},
                 .args = arguments(args),
                 .session = script_.session,
                 .sequence = script_.sequence,
                 .time_offset = context_.time_offset});
}

}  // namespace troupe::kv
