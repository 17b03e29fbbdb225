#include "tools/kv/engine/engine.h"

#include <algorithm>
#include <utility>

#include "tools/kv/engine/guards.h"
#include "tools/kv/types/sorted_set.h"
#include "tools/kv/types/types.h"

namespace troupe::kv {
namespace {

// Clients that lose their places at once: more would hold up the commands.
constexpr size_t most_dismissed = 1000;
// The pause between two removals of garbage when nobody sends a command.
constexpr uint64_t removal_pause_ms = 10;

// Commands that may put elements into lists and sorted sets.
constexpr uint32_t may_fill = in("list") | in("sortedset") | in("keyspace");

// A pipeline stops when it has added so many bytes. The machine on RocksDB keeps all changes of an
// entry in memory, and a short command may make a long value.
constexpr uint64_t most_added = 4 << 20;
// From version 1 on, it also stops after so much work.
constexpr uint64_t most_work = 1 << 28;
// The reads of a transaction leave so much room for the replies of its writes.
constexpr size_t kept_for_writes = 1 << 20;

constexpr std::string_view malformed = "ERR malformed command";
// What a session keeps of a transaction whose reply has more than max_old_value_bytes.
constexpr std::string_view too_long_to_keep =
    "-DONE the transaction has happened; its reply was longer than 65536 bytes and is not kept\r\n";

// Not a container of commands, and not what the gateway or the node sends by itself.
bool is_clients_write(const entry& e) {
  if (e.what == op::wait) return (e.flags & asked_before) == 0;
  return is_write(e.what) && e.what != op::transact && e.what != op::pipeline &&
         e.what != op::leave && e.what != op::watch && e.what != op::limits;
}

bool is_words(op what) { return what == op::call || what == op::ask || what == op::wait; }

// Their replies are a number or a word. Version 0 runs them without room, so the list is final.
bool has_short_reply(op what) {
  return what == op::exists || what == op::strlen || what == op::dbsize || what == op::ttl ||
         what == op::type || what == op::time;
}

}  // namespace

engine::engine(store& data, engine_state& state, std::shared_ptr<memory_gauge> gauge)
    : data_(data), state_(state), gauge_(std::move(gauge)) {
  show(/*all=*/true);
}

void engine::show(bool all) {
  if (!gauge_) return;
  gauge_->show({data_.used(), executor_.evicted(), state_.limits.effective(), context_.version});
  if (all) gauge_->show(state_.limits);
}

void engine::set_time(log_time now) {
  data_.set_time(now);
  executor_.collect_garbage();
  state_.waiting.set_time(data_.time(), most_dismissed);
  if (!state_.waiting.empty()) invite();
}

log_time engine::due() const {
  const auto next = data_.next_expiry(), now = data_.time(), of_lines = state_.waiting.due();
  const bool removes = (next && next < now) || executor_.has_garbage();
  const auto of_data = removes ? now + removal_pause_ms : next ? next.next() : next;
  return !of_lines || (of_data && of_data < of_lines) ? of_data : of_lines;
}

// -- entries --------------------------------------------------------------------------------------

void engine::apply(log_index at, std::string_view bytes, frames& results) {
  context_.index = at;
  context_.random = rng(at.value);
  context_.clock = {};
  in_log_ = true;
  // Until somebody watches, a write need not hash its key again.
  if (!observes_ && !state_.watched.empty()) {
    observes_ = true;
    data_.observe([this](uint64_t hash) { state_.watched.on_write(hash, context_.index); });
  }
  entry e;
  if (const auto fault = parse(bytes, e); !fault.empty())
    reply_.error(fault);
  else if (needs_time(e.what) && !data_.time())
    reply_.error(unknown_operation);  // as an older version says that is still in the cluster
  else if (is_too_new(e))
    reply_.error(needs_version);
  else if (!is_write(e.what))
    reply_.error("ERR malformed command: a query is not a write");
  else
    e.sequence == 0 ? run(e, {}) : run_once(e, {});
  results.add(reply_.bytes());
  reply_.begin_reply({});
  if (!state_.waiting.empty()) invite();
}

void engine::query(std::string_view question, frames& results) {
  context_.clock = clock_;
  in_log_ = false;
  entry e;
  if (const auto fault = parse(question, e); !fault.empty())
    reply_.error(fault);
  else if (is_write(e.what))
    reply_.error("ERR malformed query: a write is not a query");
  else
    run(e, {});
  results.add(reply_.bytes());
  reply_.begin_reply({});
}

bool engine::is_too_new(const entry& e) const {
  return context_.version < version_1 &&
         (e.time_offset != 0 || e.what == op::watch || e.what == op::limits);
}

void engine::run_once(const entry& e, bounds b) {
  const auto* known = state_.known.use(e.session);
  if (known != nullptr && e.sequence == known->sequence) return reply_.repeat(known->answer);
  if (known != nullptr && e.sequence < known->sequence)
    return reply_.error("ERR session is at sequence " + std::to_string(known->sequence) +
                        " already; nothing happened now");
  // The session may have been forgotten, and this write may have happened before that.
  if (known == nullptr && (e.sequence != 1 || sessions::is_given(e.session)))
    return reply_.error("ERR unknown session; nothing happened now");
  if (session_undo_ != nullptr) {
    session_undo_->push_back(known != nullptr ? *known
                                              : sessions::entry{std::string(e.session), 0, {}});
    context_.data->costs().hold(session_undo_->back().answer.size() + 2 * sessions::overhead);
  }
  run(e, b);
  // There may be room when it is sent again.
  if (reply_.status() == errc::out_of_memory)
    return known != nullptr ? void() : state_.known.keep(e.session, 0, {});
  const bool too_long = e.what == op::transact && reply_.bytes().size() > max_old_value_bytes;
  state_.known.keep(e.session, e.sequence, too_long ? too_long_to_keep : reply_.bytes());
}

void engine::run(const entry& e, bounds b) {
  if (is_words(e.what) && (e.flags & long_reply) != 0) b.returned = b.reply;
  reply_.begin_reply(b);
  writes_ += is_clients_write(e) ? 1 : 0;
  switch (e.what) {
    case op::transact:
      return transact(e);
    case op::pipeline:
      return pipeline(e);
    case op::watch:
    case op::fingerprints:
      return watch(e);
    case op::guarded:
      return guarded(e);
    case op::leave:
      state_.waiting.leave(static_cast<uint64_t>(arguments(e.args).take_number()));
      return reply_.ok();
    case op::open_session:
      busiest_.see("session", {});
      return reply_.bulk(state_.known.open());
    case op::limits:
      state_.limits.apply(e.args) ? reply_.ok() : reply_.error(malformed);
      return show(/*all=*/true);
    case op::expiring:
      return reply_.integer(static_cast<int64_t>(data_.expiring()));
    case op::busiest:
      return tell_busiest(e);
    default:
      return run_command(e);
  }
}

void engine::run_command(const entry& e) {
  const bool waits = e.what == op::wait, as_words = is_words(e.what);
  const auto client = static_cast<uint64_t>(waits ? arguments(e.args).take_number() : 0);
  if (waits && (e.flags & asked_before) == 0) state_.waiting.leave(client);
  const invocation i = decoder_.decode(e);
  const command* c = i.what;
  if (c == nullptr || c->run.in_machine == nullptr || c->writes() != is_write(e.what) ||
      (waits && c->is.timeout == 0))
    return reply_.error(unknown_operation);
  // In the log, the reply is that of a member that lacks the command.
  if (as_words && context_.version.value < (has_opcode(*c) ? 1 : c->is.since))
    return reply_.error(in_log_ ? unknown_operation : needs_version);
  busiest_.see(i);
  context_.time_offset = e.time_offset;
  context_.waiting = waits ? &state_.waiting : nullptr;
  context_.client = client;
  executor_.run(i, reply_, in_log_);
  // Commands with an op check the length by themselves.
  if (as_words && reply_.full()) reply_.too_long();
  if (waits) wait(client, i);
  if (!state_.waiting.empty() && as_words && c->writes() && c->is_in(may_fill))
    each_key(*c, i.args, [&](size_t at, key_use) { return state_.waiting.note(i.args[at]), true; });
}

// -- clients that wait ----------------------------------------------------------------------------

// The client waits from now on if it got nothing. Any other reply is what it waited for.
void engine::wait(uint64_t client, const invocation& i) {
  lines& all = state_.waiting;
  if (!reply_.is_nil() && reply_.status() != errc::returns_too_much) return all.leave(client);
  if (all.stay(client, data_.time())) return;
  const auto type = i.what->is_in(in("list")) ? value_type::list : value_type::sorted_set;
  std::vector<std::string> names;
  each_key(*i.what, i.args, [&](size_t at, key_use use) {
    if (use == key_use::read_and_write) names.push_back(lines::name_of(type, i.args[at]));
    return true;
  });
  if (!all.enter(client, context_.index, data_.time(), std::move(names)))
    reply_.error("BUSY too many clients wait for elements; nothing happened, try again");
}

void engine::invite() {
  state_.waiting.invite(data_.time(), [this](value_type type, std::string_view key) -> uint64_t {
    const auto found = data_.find(key);
    if (!found || found->type != type) return 0;
    auto roots = roots_of(data_.read(*found));
    return type == value_type::list ? list(data_.collections(), roots).size()
                                    : sorted_set(data_.collections(), roots).size();
  });
}

// -- watched keys ---------------------------------------------------------------------------------

// The tokens of all keys, as one string.
void engine::watch(entry e) {
  busiest_.see("watch", arguments(e.args).take());
  std::string tokens;
  while (!e.args.done()) {
    const auto key = e.args.take();
    tokens +=
        e.what == op::fingerprints
            ? fingerprint_of(*context_.data, key)
            : stamp_of(data_, key, state_.watched.watch(database::hash_of(key), context_.index));
  }
  reply_.bulk(tokens);
}

// The reply to the query, behind a `+` if the guards hold and else a `-`.
void engine::guarded(entry e) {
  const bool held = hold(*context_.data, state_.watched, e.args.take());
  entry query;
  if (const auto fault = parse(e.args.take(), query); !fault.empty()) return reply_.error(fault);
  if (query.what == op::guarded || is_write(query.what)) return reply_.error(malformed);
  run(query, {reply_.most()});
  reply_.insert(0, held ? "+" : "-");
}

// Each node has counted something else, so this has no place in the log.
void engine::tell_busiest(entry e) {
  if (in_log_) return reply_.error("ERR malformed query: a write is not a query");
  const auto name = e.args.take_number();
  if (e.flags == 0) return busiest_.begin(name), reply_.ok();
  if (!busiest_.is(name))
    return reply_.error("ERR another node leads now, or somebody else began to count; try again");
  reply_.bulk(e.flags == of_keys ? busiest_.keys() : busiest_.commands());
}

// -- several commands in one entry ----------------------------------------------------------------

// The reply is too_long_in_log if it would not fit, and then nothing has happened. A read in a
// transaction has less room than a write.
void engine::run_part(const entry& whole, std::string_view bytes, size_t room, bool& writes) {
  entry part;
  const auto fault = parse(bytes, part);
  writes = is_write(part.what);
  if (!fault.empty()) return reply_.error(fault);
  if (is_too_new(part)) return reply_.error(unknown_operation);
  const bool stands_alone = part.what == op::wait || part.what == op::leave ||
                            part.what == op::watch || part.what == op::limits;
  if (part.what == op::transact || part.what == op::pipeline ||
      (stands_alone && context_.version >= version_1))
    return reply_.error(malformed);
  if (part.sequence != 0) {
    if (whole.sequence != 0) return reply_.error("ERR SESSION calls can not be nested");
    return room < max_old_value_bytes ? reply_.error(too_long_in_log) : run_once(part, {});
  }
  if (!writes && whole.what == op::transact) room -= std::min(room, kept_for_writes);
  if (room == 0 && !writes && !has_short_reply(part.what)) return reply_.error(too_long_in_log);
  reads_ += writes ? 0 : 1;
  run(part, writes ? bounds{.returned = room} : bounds{.reply = room});
  if (reply_.status() == errc::returns_too_much) reply_.error(too_long_in_log);
}

// The reply to EXEC. Nothing happens if the guards do not hold, or if a limit is reached. In
// version 0, that is so only before the first write.
void engine::transact(entry e) {
  const auto guards = e.args.take();
  const bool undoes = context_.version >= version_1;
  size_t room = (e.flags & long_reply) != 0 ? max_reply_bytes : max_answers_in_log;
  frames replies;
  const auto run_all = [&] {
    // Not before: eviction may have removed a watched key.
    if (!hold(data_, state_.watched, guards)) return reply_.nil_array(), false;
    for (bool wrote = false, writes = false; !e.args.done(); wrote |= writes) {
      run_part(e, e.args.take(), room, writes);
      const errc status = reply_.status();
      const bool too_long = replies.bytes().size() + reply_.bytes().size() > max_reply_bytes;
      if (undoes && (status == errc::no_room || status == errc::reply_too_long || too_long))
        return reply_.error(transaction_too_long), false;
      if (status == errc::no_room && !wrote) return false;
      room -= std::min(room, reply_.bytes().size());
      replies.add(reply_.bytes());
    }
    return true;
  };
  std::vector<sessions::entry> before;
  session_undo_ = undoes ? &before : nullptr;
  const bool applied = executor_.atomically(run_all, reply_);
  session_undo_ = nullptr;
  if (!applied) {
    for (; !before.empty(); before.pop_back())
      state_.known.keep(before.back().id, before.back().sequence, before.back().answer);
    return;
  }
  reply_.begin_reply({});
  reply_.array_of(replies);
}

// How many of the commands happened, as an integer, and their replies as frames. The gateway sends
// the others again.
void engine::pipeline(entry e) {
  size_t room = std::min(static_cast<size_t>(e.args.take_number()), max_reply_bytes);
  const uint64_t enough = data_.added() + most_added;
  const uint64_t enough_work =
      context_.version < version_1 ? UINT64_MAX : executor_.work() + most_work;
  frames replies;
  while (!e.args.done() && room >= max_old_value_bytes && data_.added() < enough &&
         executor_.work() < enough_work) {
    const auto part = e.args.take();
    bool writes = false;
    run_part(e, part, room, writes);
    if (reply_.status() == errc::no_room && static_cast<op>(part[0]) != op::in_session) break;
    room -= std::min(room, reply_.bytes().size());
    replies.add(reply_.bytes());
  }
  reply_.begin_reply({});
  reply_.integer(replies.size());
  reply_.append(replies.bytes());
}

}  // namespace troupe::kv
