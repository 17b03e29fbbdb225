#include "tools/node/gateway/connection/run_queue.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "proto/check.h"
#include "tools/node/gateway/connection/pipeline.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/reply_form.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

constexpr size_t usual_portion = reply_budget::usual_portion;

// So often a script is sent again.
constexpr uint32_t most_conflicts = 100;

constexpr std::string_view misfit = "the node's reply does not match the request";

action::kind kind_of(request_kind kind) {
  switch (kind) {
    case request_kind::write:
      return action::kind::propose;
    case request_kind::read:
      return action::kind::read;
    default:
      return action::kind::admin;
  }
}

bool is_subscription(const action& a) {
  return a.what == action::kind::admin && a.admin == admin_request::subscribe;
}

// A session keeps short replies only, and a client that waits is asked again in its own way.
bool may_return_much(const request& r) { return r.answer != 0 && !r.waits && !r.in_session; }

}  // namespace

run_queue::run_queue(const connection_limits& limits, const client& who, const current_users* users,
                     watch& watched, output_buffer& output)
    : limits_(limits),
      client_(who),
      users_(users),
      watch_(watched),
      output_(output),
      budget_(limits.max_reply_bytes, output) {}

run_queue::run& run_queue::begin_lone_run(request_kind kind, std::string_view command,
                                          const required_rights& needs) {
  run& own = begin_run(kind);
  own.todo.commands.add(command);
  own.count = 1;
  own.bytes = command.size();
  request_bytes_ += own.bytes;
  require(own, needs);
  return own;
}

void run_queue::add_reset(const request& r) {
  run& own = begin_run(r.kind);
  own.todo.admin = r.admin;
  own.todo.commands.add(r.bytes);
  own.count = 1;
}

void run_queue::add_watch(const request& r) {
  run& own = begin_lone_run(request_kind::write, r.bytes, r.needs);
  own.is_watch = true;
  own.frees = false;
}

void run_queue::add_transaction(transaction::proposal whole, const required_rights& needs,
                                bool in_session) {
  run& own = begin_lone_run(request_kind::write, whole.command, needs);
  own.answers = whole.answer;
  own.frees = whole.frees;
  own.has_scripts = whole.has_scripts;
  auto command = std::exchange(whole.command, {});
  if (own.answers != 0 && !in_session) own.again = std::move(command);
  own.whole = std::move(whole);
}

run_queue::run& run_queue::begin_run(request_kind kind) {
  run& fresh = runs_.emplace_back();
  fresh.kind = kind;
  fresh.protocol = client_.protocol;
  fresh.silent = is_silent();
  fresh.todo.what = kind_of(kind);
  fresh.todo.id = next_id_++;
  return fresh;
}

void run_queue::add(request& r) {
  const bool reads = r.kind == request_kind::read;
  // What a client reads must not be older than what it watches.
  if (reads && watch_.on() && r.mode == read_mode::stale) r.mode = read_mode::linearizable;
  if (reads) r.answer = 0;
  if (r.waits) {
    blocking_.begin(r.longest);
    kv::put_in_line(client_.number, r.bytes);
  }
  if (runs_.empty() || !joins(runs_.back(), r)) {
    auto& todo = begin_run(r.kind).todo;
    todo.mode = r.mode;
    todo.admin = r.admin;
    todo.argument = r.argument;
    // As in Redis, the confirmations of subscriptions are pushes and no replies.
    if (is_subscription(todo)) runs_.back().silent = false;
  }
  run& back = runs_.back();
  if (r.kind != request_kind::admin || !r.bytes.empty()) back.todo.commands.add(r.bytes);
  if (r.waits) back.again = r.bytes;
  if (back.kind != r.kind || may_return_much(r)) {
    back.kind = request_kind::write;
    back.is_pipeline = true;
  }
  const size_t bytes = r.bytes.size() + sizeof(uint32_t);
  back.frees &= r.frees || reads;
  back.has_scripts |= r.is_script;
  ++back.count;
  back.bytes += bytes;
  back.answers += r.answer;
  request_bytes_ += bytes;
  require(back, r.needs);
}

bool run_queue::joins(const run& back, const request& r) const {
  const bool of_machine = back.kind == request_kind::read || back.kind == request_kind::write;
  if (back.is != state::waiting || !of_machine || r.kind == request_kind::admin) return false;
  if (back.whole || back.is_watch || back.protocol != client_.protocol || r.waits) return false;
  if (back.silent != is_silent()) return false;
  if (back.rights && !back.rights->is_of(client_.rights)) return false;
  const bool disk_full = client_.disk_full != nullptr && *client_.disk_full;
  if (disk_full && r.kind == request_kind::write && back.frees != r.frees) return false;
  // Writes count as linearizable.
  if (back.todo.mode != r.mode || back.bytes + r.bytes.size() > limits_.max_run_bytes) return false;
  // One pipeline is under way at a time, so it has as many commands as all runs otherwise.
  if (back.is_pipeline) return back.count < limits_.max_run_commands * limits_.max_runs;
  if (back.kind == request_kind::write && r.kind == request_kind::read) return false;
  return back.count < limits_.max_run_commands && back.answers + r.answer <= usual_portion;
}

void run_queue::add_reply(std::string_view reply) {
  if (is_silent()) return;
  if (runs_.empty()) {
    output_.ready() += reply;
    return;
  }
  if (runs_.back().kind != request_kind::local) {
    run& fresh = runs_.emplace_back();
    fresh.is = state::answered;
    fresh.todo.id = next_id_++;
  }
  runs_.back().reply += reply;
  output_.count_waiting(reply.size());
}

void run_queue::add_error(std::string_view text) { add_reply(resp::error_reply(text)); }

// -- asking ---------------------------------------------------------------------------------------

bool run_queue::may_issue(const run& next) const {
  if (is_subscribing() && is_subscription(next.todo)) return true;
  if (outstanding() >= limits_.max_runs || out_.admins != 0 || out_.pipeline) return false;
  if (out_.owners.at() != session_owners::stage::idle) return false;
  if (blocking_.on() && !blocking_.is_asked()) return false;
  switch (next.kind) {
    case request_kind::write:
      return reads_.empty();
    case request_kind::read:
      return next.todo.mode == read_mode::linearizable || out_.writes == 0;
    default:
      return outstanding() == 0;
  }
}

std::vector<action> run_queue::take_actions() {
  std::vector<action> actions;
  if (auto leave = blocking_.take_leave(client_.number)) actions.push_back(*std::move(leave));
  propose_next_stage(actions);
  while (!reads_.empty() && at(reads_.front()).asked == 0) {
    run& oldest = at(reads_.front());
    if (!refuse_if_revoked(oldest, actions) && !ask(oldest, actions)) break;
  }
  while (next_to_issue_ < next_id_) {
    run& next = at(next_to_issue_);
    if (next.is != state::waiting) {
      ++next_to_issue_;
    } else if (refuse_if_revoked(next, actions)) {
      continue;
    } else if (blocking_.has_offer() && &next == &runs_.back()) {
      if (!accept_offer(next, actions)) break;
    } else {
      if (!may_issue(next)) break;
      if (next.kind == request_kind::read ? !ask(next, actions) : !find_room(next)) break;
      issue(next, actions);
    }
  }
  output_.end_round();
  return actions;
}

// Returns whether the run was answered: then it may be gone. Otherwise the offer waits for room.
bool run_queue::accept_offer(run& r, std::vector<action>& actions) {
  if (!budget_.try_grant(r.room, blocking_.offered_bytes())) return false;
  const auto reply = blocking_.take_offer();
  if (auto leave = blocking_.take_leave(client_.number)) actions.push_back(*std::move(leave));
  append(r, reply);
  settle(r);
  return true;
}

void run_queue::issue(run& next, std::vector<action>& actions) {
  TROUPE_CHECK(next.is == state::waiting, "a run is at the node once at a time");
  next.is = state::issued;
  if (next.kind == request_kind::read) return reads_.push_back(next.todo.id);
  ++(next.kind == request_kind::write ? out_.writes : out_.admins);
  const ticket id = next.todo.id;
  out_.subscriptions = is_subscription(next.todo);
  out_.pipeline = next.is_pipeline || next.has_scripts;
  if (next.is_pipeline) {
    next.asked = portion_of(next).count;
    actions.push_back({.id = id, .most = next.room.granted});
    actions.back().commands.add(encode_pipeline(next.rest().first(next.asked), next.room.granted));
  } else {
    next.todo.most = next.answers;
    actions.push_back(std::move(next.todo));
    next.todo = {.id = id, .commands = {}};
  }
  actions.back().frees = next.frees;
  actions.back().has_scripts = next.has_scripts;
  if (next.rights && next.kind == request_kind::write)
    out_.owners.begin(next.rights->who().name(), id, actions.back().commands);
}

// A script may take long, and the machine applies nothing while it answers one message.
reply_budget::portion run_queue::portion_of(const run& r) const {
  if (r.has_scripts && r.kind == request_kind::read && r.room.least == 0) return {1, old_value};
  return budget_.next_portion(r.room, r.count);
}

// Most writes have a tiny answer and do not wait for the budget.
bool run_queue::find_room(run& r) {
  if (r.is_pipeline) return budget_.try_grant(r.room, portion_of(r).bytes + old_value);
  return r.answers == 0 || budget_.try_grant(r.room, r.answers);
}

// Of the runs of reads, only the oldest waits for the budget.
bool run_queue::ask(run& r, std::vector<action>& actions) {
  const auto [reads, bytes] = portion_of(r);
  const bool is_oldest = reads_.empty() || reads_.front() == r.todo.id;
  if (!budget_.try_grant(r.room, bytes, /*may_wait=*/is_oldest)) return false;
  actions.push_back({.what = action::kind::read,
                     .id = r.todo.id,
                     .commands = frames(r.rest().first(reads)),
                     .most = bytes,
                     .mode = r.todo.mode});
  r.asked = reads;
  return true;
}

// -- outcomes -------------------------------------------------------------------------------------

run_queue::run* run_queue::find_issued(ticket id) {
  if (runs_.empty() || id < runs_.front().todo.id || id >= next_id_) return nullptr;
  run& r = at(id);
  const bool under_way = r.is == state::issued && (r.kind != request_kind::read || r.asked != 0);
  return under_way ? &r : nullptr;
}

bool run_queue::on_results(ticket id, frames_view replies) {
  run* r = find_issued(id);
  if (r == nullptr) return false;
  if (out_.owners.handles(id)) return on_stage_results(id, replies);
  if (r->is_pipeline && replies.size() == 1) return on_pipeline(*r, *replies.begin()), true;
  if (r->kind == request_kind::read) return take_replies(*r, replies), true;
  if (r->is_pipeline || replies.size() != r->count) return on_failure(id, failure::unknown, misfit);
  if (r->is_watch) return append(*r, watch_.on_tokens(*replies.begin())), settle(*r), true;
  if (asks_again(*r, *replies.begin())) return true;
  applied_ =
      r->whole && !(*replies.begin()).starts_with('-') && *replies.begin() != resp::nil_array_reply;
  if (r->whole)
    append(*r, r->whole->reply(*replies.begin()));
  else
    for (const std::string_view reply : replies) append(*r, reply);
  settle(*r);
  return true;
}

// Whether the last run is issued once more: there is nothing yet for a client that waits, or more
// than it or a transaction usually gets, or a script must run again.
bool run_queue::asks_again(run& r, std::string_view reply) {
  kv::entry next;
  const bool is_last = &r == &runs_.back(), waits = is_last && blocking_.on();
  if (r.again.empty() || !(is_last || r.has_scripts) || !kv::parse(r.again, next).empty())
    return false;
  // The offer answers the run instead, since this reply may lack an entry that was removed.
  if (waits && blocking_.has_offer()) return take_back(r), true;
  const kv::errc error = kv::error_in(reply);
  if (error == kv::errc::conflict && ++r.conflicts <= most_conflicts)
    return r.todo.commands.add(r.again), take_back(r), true;
  const bool too_long = (error == kv::errc::returns_too_much || error == kv::errc::no_room) &&
                        (next.flags & kv::long_reply) == 0;
  if (!too_long && (!waits || blocking_.on_reply(reply, client_.last_written))) return false;
  // The machine may say what to ask from now on (kv::context::next_ask).
  std::string args;
  if (!too_long && reply.size() > resp::nil_array_reply.size()) {
    const std::string_view number[] = {next.args.take()};
    kv::append_arguments(number, args);
    next.args = kv::arguments(args += reply.substr(resp::nil_array_reply.size()));
  }
  next.flags = (too_long ? kv::long_reply : 0) | (waits ? kv::asked_before : 0);
  r.again = kv::encode(next);
  r.answers = too_long ? limits_.max_reply_bytes : old_value;
  r.todo.commands.add(r.again);
  take_back(r);
  if (const auto last = blocking_.overdue_reply(); waits && last) end_wait(*last);
  return true;
}

// The write run that was issued last is to be issued again.
void run_queue::take_back(run& r) {
  TROUPE_CHECK(r.is == state::issued && out_.writes > 0, "only an issued write is taken back");
  r.is = state::waiting;
  next_to_issue_ = r.todo.id;
  --out_.writes;
  out_.pipeline = false;
  budget_.release(r.room);
  output_.charge();
}

void run_queue::end_wait(std::string_view reply) {
  if (!blocking_.end(reply)) return;
  append(runs_.back(), reply);
  settle(runs_.back());
}

void run_queue::on_pipeline(run& r, std::string_view result) {
  const auto replies = replies_of_pipeline(result);
  if (!replies) return void(on_failure(r.todo.id, failure::unknown, misfit));
  const bool conflicts =
      r.has_scripts && !replies->empty() &&
      kv::error_in(*std::next(replies->begin(), replies->size() - 1)) == kv::errc::conflict;
  const uint32_t done = replies->size() - (conflicts ? 1 : 0);
  if (conflicts && done == 0 && ++r.conflicts <= most_conflicts) return take_back(r);
  r.conflicts = 0;
  take_replies(r, done == 0 ? *replies : replies->first(done));
}

// Replaces a pipeline that was refused with runs of reads and runs of writes. No run behind it was
// issued yet, so they may get other ids.
void run_queue::split(run& r) {
  take_back(r);
  const auto from = runs_.end() - static_cast<ptrdiff_t>(next_id_ - r.todo.id);
  std::vector<run> later(std::make_move_iterator(from + 1), std::make_move_iterator(runs_.end()));
  run whole = std::move(r);
  runs_.erase(from, runs_.end());
  next_id_ = whole.todo.id;
  run* part = nullptr;
  for (const std::string_view command : whole.rest()) {
    kv::entry parsed;
    kv::parse(command, parsed);
    const bool writes = kv::is_write(parsed.what);
    const auto kind = writes ? request_kind::write : request_kind::read;
    if (part == nullptr || part->kind != kind || part->answers >= usual_portion)
      part = &begin_run(kind);
    part->rights = whole.rights;
    part->protocol = whole.protocol;
    part->silent = whole.silent;
    part->frees = whole.frees;
    part->has_scripts |= kv::is_script(parsed.what);
    part->todo.commands.add(command);
    ++part->count;
    if (writes && whole.answers != 0) part->answers += old_value;
  }
  at(whole.todo.id).reply = std::move(whole.reply);
  runs_.back().bytes = whole.bytes;
  runs_.back().mark = whole.mark;
  for (run& next : later) runs_.emplace_back(std::move(next)).todo.id = next_id_++;
}

// The replies to the first commands of a read or a pipeline. The others are asked again.
void run_queue::take_replies(run& r, frames_view replies) {
  if (replies.size() > r.asked) return void(on_failure(r.todo.id, failure::unknown, misfit));
  if (replies.empty() && budget_.is_largest(r.room))
    return void(on_failure(r.todo.id, failure::malformed, "the reply is too long"));
  for (const std::string_view reply : replies) append(r, reply);
  budget_.on_replies(r.room, replies);
  r.skip += r.rest().first(replies.size()).bytes().size();
  r.count -= replies.size();
  r.asked = 0;
  if (r.count == 0)
    settle(r);
  else if (r.is_pipeline)
    take_back(r);
  else
    output_.charge();
}

bool run_queue::on_failure(ticket id, failure why, std::string_view detail) {
  if (id == blocking_command::leave_ticket) blocking_.on_leave_failed();
  run* r = find_issued(id);
  if (r == nullptr) return false;
  if (out_.owners.handles(id)) return on_stage_failure(id, why, detail);
  // A full disk refuses only the writes.
  if (r->is_pipeline && why == failure::read_only) return split(*r), true;
  if (r == &runs_.back()) blocking_.abandon();
  // Only a write can have an unknown outcome. Reads change nothing, and this node answers admin
  // requests itself.
  if (why == failure::unknown && r->kind != request_kind::write)
    why = r->kind == request_kind::read ? failure::no_leader : failure::busy;
  fail(*r, error_of(why, detail));
  return true;
}

void run_queue::fail(run& r, std::string_view error) {
  if (r.is_watch) watch_.on_failure();
  applied_ = false;
  const auto line = resp::error_reply(error);
  for (uint32_t i = 0; i < r.count; ++i) append(r, line);
  settle(r);
}

bool run_queue::on_passed_over(ticket id) {
  run* r = find_issued(id);
  if (r == nullptr || r->kind != request_kind::read) return false;
  budget_.release(r->room);
  r->asked = 0;
  output_.charge();
  return true;
}

// The machine has no reply to an entry that it was told to skip.
void run_queue::append(run& r, std::string_view reply) {
  if (r.silent) return;
  const bool first = &r == &runs_.front();
  std::string& out = first ? output_.ready() : r.reply;
  const size_t before = out.size();
  resp::append_reply(reply.empty() ? "-ERR the command was skipped\r\n" : reply, r.protocol, out);
  if (!first) output_.count_waiting(out.size() - before);
}

void run_queue::settle(run& r) {
  const bool was_issued = std::exchange(r.is, state::answered) == state::issued;
  budget_.release(r.room);
  TROUPE_CHECK(r.bytes <= request_bytes_,
               "the queue counts the bytes of each run until its answer");
  request_bytes_ -= r.bytes;
  if (r.kind == request_kind::read)
    std::erase(reads_, r.todo.id);
  else if (was_issued)
    --(r.kind == request_kind::write ? out_.writes : out_.admins);
  if ((r.is_pipeline || r.has_scripts) && r.kind == request_kind::write && was_issued)
    out_.pipeline = false;
  r.todo.commands = {};
  flush();
  output_.charge();
}

// Moves all replies that are next in order to the output.
void run_queue::flush() {
  while (!runs_.empty()) {
    run& first = runs_.front();
    output_.make_ready(first.reply);
    if (first.is != state::answered) return;
    // A local reply may have waited here. It is never issued.
    next_to_issue_ = std::max(next_to_issue_, first.todo.id + 1);
    marks_passed_ = std::max(marks_passed_, first.mark);
    runs_.pop_front();
  }
}

// -- with users: revoked rights, and writes with SESSION (session_owners.h) -----------------------

void run_queue::require(run& r, const required_rights& needs) {
  if (users_ == nullptr) return;
  if (!r.rights) r.rights = std::make_shared<permit>(client_.rights);
  r.rights->add(needs);
  r.bytes += needs.bytes();
  request_bytes_ += needs.bytes();
}

// Nothing of `r` is at the node. Returns whether it was refused: then it may be gone.
bool run_queue::refuse_if_revoked(run& r, std::vector<action>& actions) {
  const auto why = r.rights ? r.rights->refusal_under(users_->get()) : "";
  if (why.empty()) return false;
  if (&r == &runs_.back()) blocking_.abandon();
  if (auto leave = blocking_.take_leave(client_.number)) actions.push_back(*std::move(leave));
  fail(r, why);
  return true;
}

void run_queue::propose_next_stage(std::vector<action>& actions) {
  auto commands = out_.owners.take_proposal();
  if (commands.empty()) return;
  run& r = at(out_.owners.ticket());
  if (out_.owners.at() == session_owners::stage::writing && refuse_if_revoked(r, actions))
    out_.owners.finish();
  else
    actions.push_back({.id = r.todo.id,
                       .commands = std::move(commands),
                       .most = r.room.granted,
                       .frees = r.frees,
                       .has_scripts = r.has_scripts});
}

bool run_queue::on_stage_results(ticket id, frames_view replies) {
  if (const auto s = out_.owners.on_results(replies); !s.ok())
    return on_failure(id, absl::IsUnknown(s) ? failure::unknown : failure::malformed,
                      std::string(s.message()));
  return out_.owners.at() != session_owners::stage::done || on_results(id, out_.owners.finish());
}

bool run_queue::on_stage_failure(ticket id, failure why, std::string_view detail) {
  const auto stage = out_.owners.at();
  const auto replies = out_.owners.finish();
  // The commands have run, and the first use of a new id claims it too.
  if (stage == session_owners::stage::registering) return on_results(id, replies);
  const bool not_sent = stage == session_owners::stage::claiming && why == failure::unknown;
  return on_failure(id, not_sent ? failure::no_leader : why, detail);
}

bool run_queue::on_tick() {
  out_.owners.expire();
  return users_ != nullptr && !runs_.empty() && users_->get().get() != &client_.rights.all();
}

}  // namespace troupe::redis
