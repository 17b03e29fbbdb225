#include "tools/node/kv/engine/engine.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "tools/node/kv/engine/databases.h"
#include "tools/node/kv/engine/evaluator.h"
#include "tools/node/kv/engine/guards.h"
#include "tools/node/kv/engine/notifications.h"
#include "tools/node/kv/types/sorted_set.h"
#include "tools/node/kv/types/stream.h"
#include "tools/node/kv/types/types.h"

namespace troupe::kv {
namespace {

// Clients that lose their places at once: more would hold up the commands.
constexpr size_t most_dismissed = 1000;
// The pause between two removals of garbage when nobody sends a command.
constexpr uint64_t removal_pause_ms = 10;

// Commands that may put elements where clients wait.
constexpr uint32_t may_fill =
    in("list") | in("sortedset") | in("geo") | in("stream") | in("keyspace");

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
         e.what != op::leave && e.what != op::watch && e.what != op::limits &&
         e.what != op::subscribers;
}

bool is_words(op what) { return what == op::call || what == op::ask || what == op::wait; }

// Their replies are a number or a word. Version 0 runs them without room, so the list is final.
bool has_short_reply(op what) {
  return what == op::exists || what == op::strlen || what == op::dbsize || what == op::ttl ||
         what == op::type || what == op::time;
}

// In which the command waits. It stops where they are more than the lines take.
std::vector<std::string> names_of_lines(const invocation& i, uint8_t db,
                                        std::optional<std::string_view> group) {
  const auto type = i.what->is_in(in("list"))     ? value_type::list
                    : i.what->is_in(in("stream")) ? value_type::stream
                                                  : value_type::sorted_set;
  std::vector<std::string> names;
  size_t bytes = 0;  // each name repeats the group
  each_key(*i.what, i.args, [&](size_t at, key_use use) {
    if (use != key_use::write)
      bytes += names.emplace_back(lines::name_of(type, {db, i.args[at], group})).size();
    return bytes <= lines::most_bytes;
  });
  return names;
}

}  // namespace

engine::engine(store& data, engine_state& state, std::shared_ptr<memory_gauge> gauge, services with)
    : data_(data), state_(state), gauge_(std::move(gauge)), with_(std::move(with)) {
  on_restored();
}

void engine::on_restored() {
  readers_.clear();
  show();
  if (gauge_) gauge_->show(state_.limits);
  if (with_.feed) with_.feed->add_gap();
}

void engine::show() {
  if (!gauge_) return;
  gauge_->show({data_.used(), executor_.evicted(), state_.limits.effective(), executor_.is_full(),
                executor_.expired(), context_.hits, context_.misses});
}

void engine::set_time(log_time now) {
  data_.set_time(now);
  listen();
  executor_.collect_garbage();
  pass_on_messages();
  state_.subscribed.set_time(data_.time());
  for (const uint64_t client : state_.waiting.set_time(data_.time(), most_dismissed))
    readers_.remove(client);
  if (!state_.waiting.empty()) invite();
}

log_time engine::due() const {
  const auto key = data_.next_expiry(), field = data_.first_deadline(), now = data_.time();
  const auto next = key && field ? std::min(key, field) : std::max(key, field);
  const bool removes = (next && next < now) || executor_.has_garbage();
  auto first = removes ? now + removal_pause_ms : next ? next.next() : next;
  for (const auto other : {state_.waiting.due(), state_.subscribed.due()})
    if (other && (!first || other < first)) first = other;
  return first;
}

void engine::listen() {
  context_.has_subscribers = with_.feed && with_.feed->has_subscribers;
  context_.notifications = context_.has_subscribers ? with_.feed->notifications.load() : 0;
  if (with_.feed && with_.feed->tracks_keys) context_.notifications |= invalidates_keys;
}

void engine::pass_on_messages() {
  if (!context_.published.empty()) with_.feed->add(context_.published);
  if (!context_.invalidated.empty()) with_.feed->add(context_.invalidated);
}

// -- entries --------------------------------------------------------------------------------------

void engine::apply(log_index at, std::string_view bytes, frames& results) {
  context_.index = at;
  context_.random = rng(at.value);
  context_.clock = {};
  in_log_ = true;
  listen();
  // Until somebody watches, a write need not hash its key again.
  if (!observes_ && !state_.watched.empty()) {
    observes_ = true;
    data_.observe([this](uint64_t hash) { state_.watched.on_write(hash, context_.index); });
  }
  entry e;
  if (const auto fault = parse(bytes, e); !fault.empty())
    reply_.error(fault);
  else if (needs_time(e.what) && !data_.time())
    reply_.error(unknown_operation);  // in a log of release 0.1.0
  else if (is_too_new(e))
    reply_.error(needs_version);
  else if (!is_write(e.what))
    reply_.error("ERR malformed command: a query is not a write");
  else
    e.sequence == 0 ? run(e, {}) : run_once(e, {});
  results.add(reply_.bytes());
  reply_.begin_reply({});
  pass_on_messages();
  if (!state_.waiting.empty()) invite();
}

void engine::query(std::string_view question, frames& results) {
  context_.clock = clock_;
  in_log_ = false;
  // The state has one form in all versions, so a query need not wait for the switch.
  const absl::Cleanup back_to_log = [this, logged = context_.version] {
    context_.version = logged;
  };
  context_.version = std::max(context_.version, oldest_served_kv_version);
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
  if (e.what == op::effects && (e.flags & allow_oom) != 0) return context_.version < version_2;
  return context_.version < version_1 &&
         (e.time_offset != 0 || e.db != 0 || (is_write(e.what) && e.what >= op::watch) ||
          e.what >= op::read_script);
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
  // It may succeed when it is sent again.
  if (reply_.status() == errc::out_of_memory || reply_.status() == errc::conflict)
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
    case op::leave:
      leave(static_cast<uint64_t>(arguments(e.args).take_number()));
      return reply_.ok();
    case op::open_session:
      busiest_.see("session", {});
      return reply_.bulk(state_.known.open());
    case op::limits:
      state_.limits.apply(e.args) ? reply_.ok() : reply_.error(malformed);
      return gauge_ ? gauge_->show(state_.limits) : void();
    case op::subscribers:
      if (context_.has_subscribers) with_.feed->add_declaration(context_.index);
      return reply_.integer(
          static_cast<int64_t>(context_.index.value) *
          (state_.subscribed.declare(e.args, e.flags == complete, data_.time()) ? 1 : -1));
    case op::script:
    case op::read_script:
      return answer_script(e);
    case op::effects:
      return repeat_effects(e);
    case op::keyspace:
      return tell_keyspace();
    case op::expiring:
      return reply_.count(data_.expiring());
    case op::busiest:
      return tell_busiest(e);
    default:
      return run_command(e);
  }
}

void engine::run_command(const entry& e) {
  const bool waits = e.what == op::wait, as_words = is_words(e.what);
  const auto client = static_cast<uint64_t>(waits ? arguments(e.args).take_number() : 0);
  if (waits && (e.flags & asked_before) == 0) leave(client);
  const invocation i = decoder_.decode(e);
  const command* c = i.what;
  if (c == nullptr || c->run.in_machine == nullptr ||
      (waits ? !c->is_in(in("blocking")) : c->writes() != is_write(e.what)))
    return reply_.error(unknown_operation);
  // In the log, the reply is that of a member that lacks the command.
  if (as_words && context_.version.value < (has_opcode(*c) ? 1 : c->is.since))
    return reply_.error(in_log_ ? unknown_operation : needs_version);
  // Its gateway was behind, and may have meant FLUSHDB.
  if (e.what == op::flush_all && context_.version >= version_1 &&
      context_.data->prefixed().keys != 0)
    return reply_.error("BUSY this node is catching up; nothing happened, try again");
  busiest_.see(i);
  const slow_log::timer timer(with_.slow.get(), i.args, i.args.size() <= c->is.bounded_up_to);
  context_.db = e.db;
  context_.time_offset = e.time_offset;
  context_.waiting = waits ? &state_.waiting : nullptr;
  context_.client = client;
  executor_.run(i, reply_, in_log_);
  if (c->writes() && reply_.status() == errc::none) invalidate_without_events(context_, i);
  // Commands with an op check the length by themselves.
  if (as_words && reply_.full()) reply_.too_long();
  if (waits) wait(client, i);
  if (std::exchange(context_.changes_other_keys, false)) {
    state_.waiting.note_all();
    readers_.note_all(state_.waiting);
  }
  if (!state_.waiting.empty() && c->writes()) note_keys(e, i);
}

// Only for INFO.
void engine::tell_keyspace() {
  if (in_log_) return reply_.error(malformed);
  show();
  const databases all(data_);
  for (uint8_t db = 0; db < database_count; ++db) {
    const key_space space = all.space(db);
    const int64_t plain = static_cast<int64_t>(data_.expiring()) - data_.prefixed().expiring;
    reply_.count(data_.size_of(space));
    reply_.integer(data_.prefixed(space).expiring + (space == key_space() ? plain : 0));
  }
  reply_.begin_at(0, group::array, uint64_t{2} * database_count);
}

// -- scripts --------------------------------------------------------------------------------------

void engine::evaluate(troupe::machine::moment now, frames_view entries, frames& replacements) {
  if (context_.version < version_1) return replacements.add_all(entries);
  context_.clock = {};
  context_.time_offset = now.offset.count();
  evaluator scripts(with_, state_, context_, now.time);
  for (const auto bytes : entries) scripts.add(bytes, replacements);
}

// No replica runs a script that has come into the log.
void engine::answer_script(const entry& e) {
  if (in_log_) return reply_.error(script_conflict);
  context_.time_offset = e.time_offset;
  reply_.append(evaluator(with_, state_, context_, data_.time()).answer(e));
}

void engine::repeat_effects(entry e) {
  if (e.flags == postponed) return reply_.error(script_conflict);
  const auto result = e.args.take();
  auto seed = static_cast<uint64_t>(e.args.take_number());
  if (!reply_.may_return(result.size())) return;
  const auto repeat_all = [&] {
    constexpr size_t fetched_at_once = 16;
    for (size_t done = 0; !e.args.done(); ++done) {
      if (done % fetched_at_once == 0 && e.count > 2 * fetched_at_once)
        fetch_keys_of_effects(data_, e.args, fetched_at_once);
      entry part;
      if (!parse(e.args.take(), part).empty() || (part.what != op::call && part.what != op::ask))
        return reply_.error(script_conflict), false;
      part.time_offset = e.time_offset;
      context_.random = rng(seed++);
      reply_.begin_reply(bounds_in_script);
      run_in_script(context_, [&] { run_command(part); });
      if (hash_of_reply(reply_.bytes()) != e.args.take_number())
        return reply_.error(script_conflict), false;
    }
    return true;
  };
  const bool beyond_quota = e.flags == allow_oom;
  if (executor_.atomically(repeat_all, reply_, beyond_quota)) {
    reply_.begin_reply(bounds_in_script);
    reply_.append(result);
  } else if (reply_.status() == errc::out_of_memory) {
    reply_.error(out_of_memory);
  }
}

// -- clients that wait ----------------------------------------------------------------------------

// The client waits from now on if it got nothing. Any other reply is what it waited for.
void engine::wait(uint64_t client, const invocation& i) {
  lines& all = state_.waiting;
  const auto next_ask = std::exchange(context_.next_ask, {});
  const auto group = std::exchange(context_.group, std::nullopt);
  if (!reply_.is_nil() && reply_.status() != errc::returns_too_much) return leave(client);
  if (reply_.is_nil()) reply_.append(next_ask);
  if (!all.stay(client, data_.time()) &&
      !all.enter(client, context_.index, data_.time(), names_of_lines(i, context_.db, group)))
    return reply_.error("BUSY too many clients wait for elements; nothing happened, try again");
  // Only with a place, so that the limit of the lines bounds the readers too.
  if (!next_ask.empty()) readers_.add(client, context_.db, next_ask);
}

void engine::leave(uint64_t client) {
  state_.waiting.leave(client);
  readers_.remove(client);
}

// Notes the lines at the keys of a write, if it may have changed what their clients get.
void engine::note_keys(const entry& e, const invocation& i) {
  const command& c = *i.what;
  const bool may_add = c.name == "xadd" || c.name == "xgroup";
  // Readers of a stream would invite each other for ever, and XACK has nothing for them either.
  const bool only_takes =
      c.is_in(in("stream")) && (context_.version < version_2 ? c.is_in(in("blocking")) : !may_add);
  if (only_takes) return;
  // In version 1, only so do the readers of a group learn that their stream is gone.
  const bool deletes = e.what == op::del && context_.version >= version_1;
  const bool fills = (is_words(e.what) || deletes) && c.is_in(may_fill);
  if (!fills && !state_.waiting.has_groups()) return;
  each_key(c, i.args, [&](size_t at, key_use) {
    if (fills) state_.waiting.note({e.db, i.args[at]}), readers_.note({e.db, i.args[at]});
    return state_.waiting.note_groups({e.db, i.args[at]}), true;
  });
}

void engine::invite() {
  readers_.serve(state_.waiting, context_);
  constexpr uint64_t all = UINT64_MAX;  // the readers of a group that is gone get an error
  state_.waiting.invite(data_.time(), [this](value_type type, auto at) -> uint64_t {
    std::optional<selected_database> selected;
    if (context_.version >= version_1) selected.emplace(data_, at.db);
    const auto found = data_.find(at.key);
    if (!found || found->type != type) return at.group ? all : 0;
    auto roots = roots_of(data_.read(*found));
    if (at.group) {
      const stream s(data_.collections(), roots);
      const auto position = s.readers().find(*at.group);
      return position ? s.count_above(position->last) : all;
    }
    return type == value_type::list ? list(data_.collections(), roots).size()
                                    : sorted_set(data_.collections(), roots).size();
  });
}

// -- watched keys ---------------------------------------------------------------------------------

// The tokens of all keys, as one string.
void engine::watch(entry e) {
  busiest_.see("watch", arguments(e.args).take());
  std::optional<selected_database> selected;
  if (e.what == op::watch) selected.emplace(data_, e.db);
  std::string tokens;
  while (!e.args.done()) {
    const auto key = e.args.take();
    const auto watch_key = [&] {
      return state_.watched.watch(database::hash_of(data_.stored(key)), context_.index);
    };
    tokens += selected ? stamp_of(data_, key, watch_key()) : fingerprint_of(*context_.data, key);
  }
  reply_.bulk(tokens);
}

// Each node has counted something else, so this has no place in the log.
void engine::tell_busiest(entry e) {
  if (in_log_) return reply_.error("ERR malformed query: a write is not a query");
  const auto name = e.args.take_number();
  if (e.flags == 0) return busiest_.begin(name), reply_.ok();
  if (!busiest_.is(name))
    return reply_.error("ERR another node leads now, or another `ctl top` has begun; try again");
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
                            part.what == op::watch || part.what == op::limits ||
                            part.what == op::subscribers;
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
      if (status == errc::conflict || (status == errc::no_room && !wrote)) return false;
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
// the others again, and a last one whose reply is script_conflict.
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
    readers_.serve(state_.waiting, context_);
    if (reply_.status() == errc::no_room && static_cast<op>(part[0]) != op::in_session) break;
    room -= std::min(room, reply_.bytes().size());
    replies.add(reply_.bytes());
    if (reply_.status() == errc::conflict) break;
  }
  reply_.begin_reply({});
  reply_.integer(replies.size());
  reply_.append(replies.bytes());
}

}  // namespace troupe::kv
