#include "tools/kv/commands.h"

#include <algorithm>
#include <utility>

#include "tools/kv/glob.h"
#include "tools/kv/guards.h"
#include "tools/kv/reply.h"
#include "tools/kv/sorted_set.h"
#include "tools/kv/types.h"

namespace troupe::kv {
namespace {

// Keys that are removed at once when they have expired: more would hold up the commands.
constexpr size_t most_removed = 1000;
// The pause between two removals when nobody sends a command.
constexpr uint64_t removal_pause_ms = 10;

// Commands that may put elements into lists and sorted sets.
constexpr uint32_t may_fill = in("list") | in("sortedset") | in("keyspace");

// A pipeline stops when it has added so many bytes. The machine on RocksDB keeps all changes of an
// entry in memory, and a short command may make a long value.
constexpr uint64_t most_added = 4 << 20;
// The reads of a transaction leave so much room for the replies of its writes.
constexpr size_t kept_for_writes = 1 << 20;

// Not a container of commands, and not what the gateway sends by itself for a client that waits.
bool is_clients_write(const command& c) {
  if (c.what == op::wait) return (c.flags & asked_before) == 0;
  return c.what != op::transact && c.what != op::pipeline && c.what != op::leave;
}

}  // namespace

void commands::set_time(log_time now) {
  data_.set_time(now);
  data_.remove_expired(most_removed);
  if (data_.has_collections()) tree::remove_dropped(data_.collections(), most_removed);
  lines_.set_time(data_.time(), most_removed);
  if (!lines_.empty()) invite();
}

log_time commands::due() const {
  const auto of_data = due_in_data(), of_lines = lines_.due();
  return !of_lines || (of_data && of_data < of_lines) ? of_data : of_lines;
}

log_time commands::due_in_data() const {
  const auto next = data_.next_expiry(), now = data_.time();
  const bool removes =
      (next && next < now) || (data_.has_collections() && data_.collections().has_dropped());
  if (removes) return now + removal_pause_ms;
  return next ? next.next() : next;
}

void commands::apply(log_index at, std::string_view bytes, frames& results) {
  now_ = at;
  luck_ = {at.value};
  command c;
  if (const auto fault = parse(bytes, c); !fault.empty())
    results.add(reply_.error(fault));
  else if (needs_time(c.what) && !data_.time())
    results.add(
        reply_.error(unknown_operation));  // as an older version says that is still in the cluster
  else if (!is_write(c.what))
    results.add(reply_.error("ERR malformed command: a query is not a write"));
  else
    results.add(c.sequence == 0 ? execute(c) : execute_once(c));
  if (!lines_.empty()) invite();
  if (reply_.text.capacity() > page_bytes) std::string().swap(reply_.text);
}

void commands::query(std::string_view question, frames& results) {
  command c;
  if (const auto fault = parse(question, c); !fault.empty())
    results.add(reply_.error(fault));
  else
    results.add(c.what == op::busiest ? tell_busiest(c) : answer(c));
  if (reply_.text.capacity() > page_bytes) std::string().swap(reply_.text);
}

std::string_view commands::execute_once(command& c) {
  if (const auto* known = sessions_.use(c.session)) {
    if (c.sequence == known->sequence) return known->answer;
    if (c.sequence < known->sequence)
      return reply_.error("ERR session is at sequence " + std::to_string(known->sequence) +
                          " already; nothing happened now");
  } else if (c.sequence != 1 || sessions::is_given(c.session)) {
    // The session may have been forgotten, and this write may have happened before that.
    return reply_.error("ERR unknown session; nothing happened now");
  }
  const auto reply = execute(c);
  const bool too_long = c.what == op::transact && reply.size() > max_old_value_bytes;
  sessions_.keep(c.session, c.sequence, too_long ? too_long_to_keep : reply);
  return reply;
}

// A command of functions.h.
std::string_view commands::run_function(command& c) {
  const bool waits = c.what == op::wait;
  const auto client = static_cast<uint64_t>(waits ? c.args.take_number() : 0);
  if (waits && (c.flags & asked_before) == 0) lines_.leave(client);
  std::vector<std::string_view> words;
  while (!c.args.done()) words.push_back(c.args.take());
  const function* f = find_function(words[0]);
  if (f == nullptr || f->writes() != is_write(c.what) || (waits && f->timeout == 0))
    return reply_.error(unknown_operation);
  reply_.text.clear();
  call now(words, data_, now_, luck_, reply_);
  if ((c.flags & long_reply) != 0) now.allow_long_reply();
  if (waits) now.stand_in(lines_, client);
  const auto fits = [&](size_t at, key_use) { return words[at].size() <= max_key_bytes; };
  if (!f->fits(words.size()))
    now.wrong_number();
  else if (!each_key(*f, words, fits))
    now.error(key_too_long);
  else
    f->run(now);
  std::string_view reply = now.full() ? reply_.too_long() : reply_.text;
  if (waits) reply = wait(client, *f, words, reply);
  if (!lines_.empty() && f->writes() && f->is_in(may_fill))
    each_key(*f, words, [&](size_t at, key_use) { return lines_.note(words[at]), true; });
  return reply;
}

std::string_view commands::execute(command& c) {
  busiest_.see(c);
  writes_ += is_clients_write(c) ? 1 : 0;
  switch (c.what) {
    case op::del:
      return del(c);
    case op::flush_all:
      return data_.clear(), ok_reply;
    case op::transact:
      return transact(c);
    case op::pipeline:
      return pipeline(c);
    case op::call:
    case op::wait:
      return run_function(c);
    case op::leave:
      return lines_.leave(static_cast<uint64_t>(c.args.take_number())), ok_reply;
    case op::open_session:
      reply_.text.clear();
      append_bulk(reply_.text, sessions_.open());
      return reply_.text;
    default:
      const auto reply = strings_.execute(c);
      return reply ? *reply : reply_.error("ERR malformed command");
  }
}

std::string_view commands::answer(command& c) {
  busiest_.see(c);
  switch (c.what) {
    case op::exists:
      return exists(c);
    case op::type:
      return type(c);
    case op::dbsize:
      return reply_.integer(static_cast<int64_t>(data_.size()));
    case op::expiring:
      return reply_.integer(static_cast<int64_t>(data_.expiring()));
    case op::scan:
      return scan(c);
    case op::fingerprints:
      return fingerprints(c);
    case op::guarded:
      return guarded(c);
    case op::ask:
      return run_function(c);
    case op::time:
      return time();
    default:
      const auto reply = strings_.answer(c, clock_);
      return reply ? *reply : reply_.error("ERR malformed query: a write is not a query");
  }
}

std::string_view commands::del(command& c) {
  int64_t count = 0;
  while (!c.args.done()) count += data_.erase(c.args.take()) ? 1 : 0;
  return reply_.integer(count);
}

// -- clients that wait ----------------------------------------------------------------------------

// The client waits from now on if it got nothing. Any other reply is what it waited for.
std::string_view commands::wait(uint64_t client, const function& f, words command,
                                std::string_view reply) {
  const bool nothing =
      reply == nil_reply || reply == nil_array_reply || reply == too_long_to_return;
  if (!nothing) return lines_.leave(client), reply;
  if (lines_.stay(client, data_.time())) return reply;
  const auto type = f.is_in(in("list")) ? value_type::list : value_type::sorted_set;
  std::vector<std::string> names;
  each_key(f, command, [&](size_t at, key_use use) {
    if (use == key_use::read_and_write) names.push_back(lines::name_of(type, command[at]));
    return true;
  });
  if (lines_.enter(client, now_, data_.time(), std::move(names))) return reply;
  return reply_.error("BUSY too many clients wait for elements; nothing happened, try again");
}

void commands::invite() {
  lines_.invite(data_.time(), [this](value_type type, std::string_view key) -> uint64_t {
    const auto found = data_.find(key);
    if (!found || found->type != type) return 0;
    auto roots = roots_of(data_.read(*found));
    return type == value_type::list ? list(data_.collections(), roots).size()
                                    : sorted_set(data_.collections(), roots).size();
  });
}

// -- watched keys ---------------------------------------------------------------------------------

std::string_view commands::fingerprints(command& c) {
  std::string all;
  while (!c.args.done()) all += fingerprint_of(data_, c.args.take());
  reply_.text.clear();
  append_bulk(reply_.text, all);
  return reply_.text;
}

// The reply to the query, behind a `+` if the guards hold and else a `-`.
std::string_view commands::guarded(command& c) {
  const char* const kept = hold(data_, c.args.take()) ? "+" : "-";
  command query;
  if (const auto fault = parse(c.args.take(), query); !fault.empty()) return reply_.error(fault);
  if (query.what == op::guarded) return reply_.error("ERR malformed command");
  std::string reply = kept;
  reply += answer(query);
  reply_.text = std::move(reply);
  return reply_.text;
}

// The seconds since 1970, and the microseconds since then. They are whole milliseconds.
std::string_view commands::time() {
  const auto ms = std::max(data_.time(), clock_).value;
  if (ms == 0) return reply_.error(unknown_operation);  // as for commands that need the time
  reply_.text.clear();
  append_array(reply_.text, 2);
  append_bulk(reply_.text, std::to_string(ms / 1000));
  append_bulk(reply_.text, std::to_string(ms % 1000 * 1000));
  return reply_.text;
}

// Each node has counted something else, so this has no place in the log.
std::string_view commands::tell_busiest(command& c) {
  const auto name = c.args.take_number();
  if (c.flags == 0) return busiest_.begin(name), ok_reply;
  if (!busiest_.is(name))
    return reply_.error("ERR another node leads now, or somebody else began to count; try again");
  reply_.text.clear();
  append_bulk(reply_.text, c.flags == of_keys ? busiest_.keys() : busiest_.commands());
  return reply_.text;
}

// -- several commands in one entry ----------------------------------------------------------------

// The reply is too_long_in_log if it would not fit into `room`, and then nothing has happened.
std::string_view commands::run_part(const command& whole, command& part, size_t room) {
  if (part.what == op::transact || part.what == op::pipeline)
    return reply_.error("ERR malformed command");
  if (part.sequence != 0) {
    if (whole.sequence != 0) return reply_.error("ERR SESSION calls can not be nested");
    return room < max_old_value_bytes ? too_long_in_log : execute_once(part);
  }
  const bool writes = is_write(part.what);
  if (room == 0 && !writes && !has_short_answer(part.what)) return too_long_in_log;
  clock_ = {};
  reads_ += writes ? 0 : 1;
  size_t& bound = writes ? reply_.most_returned : reply_.most;
  const size_t usual = std::exchange(bound, room);
  const auto reply = writes ? execute(part) : answer(part);
  bound = usual;
  return reply == too_long_to_return || reply == old_value_too_long ? too_long_in_log : reply;
}

// The reply to EXEC. Nothing happens if the guards do not hold, or if a reply before the first
// write is too long.
std::string_view commands::transact(command& c) {
  if (!hold(data_, c.args.take())) return nil_array_reply;
  size_t room = (c.flags & long_reply) != 0 ? max_reply_bytes : max_answers_in_log;
  frames replies;
  for (bool wrote = false; !c.args.done();) {
    command part;
    const auto fault = parse(c.args.take(), part);
    const size_t own = is_write(part.what) ? room : room - std::min(room, kept_for_writes);
    const auto reply = fault.empty() ? run_part(c, part, own) : reply_.error(fault);
    if (reply == too_long_in_log && !wrote) return reply;
    wrote |= is_write(part.what);
    room -= std::min(room, reply.size());
    replies.add(reply);
  }
  reply_.text.clear();
  append_replies(reply_.text, replies);
  return reply_.text;
}

// How many of the commands happened, as an integer, and their replies as frames.
std::string_view commands::pipeline(command& c) {
  size_t room = std::min(static_cast<size_t>(c.args.take_number()), max_reply_bytes);
  frames replies;
  const uint64_t enough = data_.added() + most_added;
  while (!c.args.done() && room >= max_old_value_bytes && data_.added() < enough) {
    command part;
    const auto fault = parse(c.args.take(), part);
    const auto reply = fault.empty() ? run_part(c, part, room) : reply_.error(fault);
    if (reply == too_long_in_log && part.sequence == 0) break;
    room -= std::min(room, reply.size());
    replies.add(reply);
  }
  reply_.integer(replies.size());
  return reply_.text += replies.bytes();
}

// -- queries --------------------------------------------------------------------------------------

std::string_view commands::type(command& c) {
  const auto value = data_.find(c.args.take());
  reply_.text = "+";
  reply_.text += value ? type_names[static_cast<size_t>(value->type)] : "none";
  return reply_.text += "\r\n";
}

std::string_view commands::exists(command& c) {
  int64_t count = 0;
  while (!c.args.done()) count += data_.find(c.args.take()) ? 1 : 0;
  return reply_.integer(count);
}

std::string_view commands::scan(command& c) {
  const auto cursor = static_cast<uint64_t>(c.args.take_number());
  const int64_t count = std::clamp<int64_t>(c.args.take_number(), 1, max_page_entries);
  const bool filtered = !c.args.done();
  const std::string_view pattern = c.args.take();
  const bool of_a_type = !c.args.done();
  const std::string_view type = c.args.take();
  uint64_t found = 0;
  page_.clear();
  const uint64_t next = data_.scan(
      cursor, count,
      [&](std::string_view key) {
        if (filtered && !glob_match(pattern, key)) return;
        if (of_a_type && type != type_names[static_cast<size_t>(data_.find(key)->type)]) return;
        append_bulk(page_, key);
        ++found;
      },
      [&] { return page_.size() < std::min(page_bytes, reply_.most); });
  reply_.text.clear();
  append_array(reply_.text, 2);
  append_bulk(reply_.text, std::to_string(next));
  append_array(reply_.text, found);
  reply_.text.append(page_);
  if (page_.capacity() > page_bytes) std::string().swap(page_);
  return reply_.text;
}

}  // namespace troupe::kv
