#include "tools/node/gateway/commands/translate.h"

#include <algorithm>
#include <iterator>

#include "tools/node/gateway/commands/local_commands.h"
#include "tools/node/kv/engine/executor.h"
#include "tools/node/kv/engine/opcodes.h"
#include "tools/node/kv/types/numbers.h"

namespace troupe::redis {
namespace {

// An EXEC that is refused ends the transaction all the same.
bool is_exec(const kv::command& c, words command) {
  const size_t at = c.name == "session" ? c.is.inner : 0;
  return command.size() > at && same_word(command[at], "exec");
}

bool is_for_subscribers(const kv::command& c) {
  return c.name.ends_with("subscribe") || c.name == "ping" || c.name == "quit" || c.name == "reset";
}

bool is_for_sentinels(const kv::command& c) {
  constexpr std::string_view names[] = {
      "acl",   "auth", "client",   "command",   "hello",       "info",       "ping",        "quit",
      "reset", "role", "sentinel", "subscribe", "unsubscribe", "psubscribe", "punsubscribe"};
  return std::ranges::find(names, c.name) != std::end(names);
}

const kv::command* find_and_count(std::string_view word, client& who) {
  auto& last = who.last;
  if (last.what == nullptr || word != last.word) {
    last.what = kv::find_command(word);
    if (last.what != nullptr) last.word = word;
    if (who.counts != nullptr)
      last.count = &(*who.counts)[last.what == nullptr ? std::string_view() : last.what->name];
  }
  if (last.count != nullptr) ++*last.count;
  return last.what;
}

// If the timeout is wrong, the machine answers that. It keeps the keys for as long as the client
// waits.
void read_timeout(words command, const kv::traits& is, request& out) {
  constexpr int64_t for_ever = 1'000'000'000'000;
  const auto word = command[is.timeout < 0 ? command.size() + is.timeout : size_t(is.timeout)];
  std::optional<int64_t> ms;
  if (int64_t n = 0; is.timeout_in_ms && kv::parse_integer(word, n) && n >= 0) ms = n;
  if (kv::extended seconds; !is.timeout_in_ms && parse_number(word, seconds))
    ms = in_milliseconds(seconds);
  out.waits = ms.has_value();
  out.longest = std::chrono::milliseconds(ms && *ms < for_ever ? *ms : 0);
}

// Words that the command's op cannot have are wrong, and need not go through the log.
bool encode(const kv::invocation& i, request& out) {
  if (kv::has_opcode(*i.what) && !kv::has_ambiguous_opcode(*i.what)) {
    if (kv::encode_as_opcode(i, out.bytes)) return true;
    kv::reply_builder reply;
    kv::dry_run(i, reply);
    if (reply.status() != kv::errc::none) {
      out.kind = request_kind::local;
      out.bytes = reply.bytes();
      out.needs.drop_keys();
      return false;
    }
  }
  return kv::encode_as_words(i, out.bytes), true;
}

// A stale read is answered without a leader, by what the node knows.
void add_time_offset(const client& who, request& out) {
  const auto offset = who.offset ? who.offset() : std::chrono::seconds(0);
  if (!offset && out.mode != read_mode::stale)
    return refuse("NOLEADER no leader has told the cluster time yet; nothing happened, try again",
                  out);
  if (!offset || offset->count() == 0) return;
  kv::put_time_offset(std::chrono::milliseconds(*offset).count(), out.bytes);
}

void set_unknown(words command, const client& who, request& out) {
  // A browser may be tricked into sending a form to this port. Its HTTP headers follow, and must
  // not run as commands.
  if (same_word(command[0], "post") || same_word(command[0], "host:")) {
    set_error("ERR this port speaks the Redis protocol, not HTTP", out);
    out.kind = request_kind::hang_up;
    return;
  }
  std::string text = "ERR unknown command '" + shown(command[0]) + "', with args beginning with: ";
  // Before a client has logged in, this may be a misspelled AUTH, and clients log errors.
  const bool may_be_password = who.rights.who() == nullptr;
  for (const std::string_view word : command.subspan(1)) {
    if (text.size() > 256 || may_be_password) break;
    text += "'" + shown(word) + "' ";
  }
  refuse(text, out);
}

}  // namespace

void refuse(std::string_view text, request& out) {
  set_error(text, out);
  out.refused = true;
}

void set_error(std::string_view text, request& out) {
  out.kind = request_kind::local;
  out.bytes.clear();
  out.needs.drop_keys();
  resp::append_error(out.bytes, text);
}

void set_wrong_number(std::string_view name, request& out) {
  refuse("ERR wrong number of arguments for '" + std::string(name) + "' command", out);
}

void set_abort(std::string_view error, request& out) {
  const std::string why(error.substr(error.find(' ')));
  set_error("EXECABORT Transaction discarded because of:" + why, out);
  out.kind = request_kind::abort;
}

void encode_for_machine(kv::invocation i, const client& who, request& out) {
  if (const auto instead = i.what->is.read_only; !instead.empty()) {
    int keys = 0;
    kv::each_key(*i.what, i.args, [&](size_t, key_use) { return ++keys, true; });
    if (keys == 1) i.what = kv::find_command(instead);
  }
  kv::traits is = i.what->is;
  if (is.refine != nullptr) is.refine(i.args, is);
  if (constexpr size_t most_words = 65'536; is.timeout != 0 && i.args.size() > most_words)
    return set_error("ERR a command that waits has at most 65536 words", out);
  if (!encode(i, out)) return;
  const bool writes = i.what->writes();
  out.kind = writes ? request_kind::write : request_kind::read;
  out.frees = is.frees;
  out.answer = (writes ? is.returns_values : !is.short_reply) ? old_value : 0;
  if (is.timeout != 0) read_timeout(i.args, is, out);
  // A place in line is replicated state.
  if (out.waits && !writes) out.kind = request_kind::write, out.frees = true;
  add_prefixes(who, is.uses_dates, out);
}

void add_prefixes(const client& who, bool uses_dates, request& out) {
  if (uses_dates) add_time_offset(who, out);
  if (!out.refused) kv::put_in_database(who.db, out.bytes);
}

void set_admin(admin_request what, words command, request& out) {
  out.kind = request_kind::admin;
  out.admin = what;
  const auto name = lower(command[0]);
  const std::string_view first[] = {name};
  kv::append_arguments(first, out.bytes);
  kv::append_arguments(command.subspan(1), out.bytes);
}

void translate(words command, client& who, request& out) {
  out.kind = request_kind::local;
  out.bytes.clear();
  out.mode = who.shared->default_reads;
  out.argument = out.answer = 0;
  out.refused = out.waits = out.in_session = out.frees = out.is_script = false;
  const kv::command* c = find_and_count(command[0], who);
  if (c == nullptr || (who.shared->is_sentinel && !is_for_sentinels(*c)))
    return set_unknown(command, who, out);
  if (!c->fits(command.size()))
    return c->name == "exec" ? set_abort(wrong_exec, out) : set_wrong_number(c->name, out);
  if (who.rights.limited()) {
    out.needs = {};
    if (const auto error = who.rights.refusal(command, out.needs); !error.empty())
      return is_exec(*c, command) ? set_abort("ERR " + error, out) : refuse(error, out);
  }
  if (!who.topics.empty() && who.protocol == 2 && !is_for_subscribers(*c))
    return refuse("ERR Can't execute '" + std::string(find_permission(command)->name) +
                      "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed "
                      "in this context",
                  out);
  if (who.shared->monitor) who.shared->monitor(who, command);
  if (c->run.in_machine != nullptr) return encode_for_machine({c, command}, who, out);
  const permission& sub = *find_permission(command);
  if (!sub.fits(command.size())) return set_wrong_number(sub.name, out);
  kv::gateway_call call{command, who, out};
  sub.run.in_gateway(call);
}

}  // namespace troupe::redis
