#include "tools/resp/session.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "tools/kv/command.h"
#include "tools/kv/reply.h"
#include "tools/resp/encoders.h"
#include "tools/resp/pipeline.h"
#include "tools/resp/reply_form.h"

namespace troupe::resp {
namespace {

// The expected size of a reply before one was seen, and the least bytes that reads are granted.
constexpr size_t first_estimate = 128;
constexpr size_t least_grant = 2 << 10;
// A read whose reply did not fit is first tried again with so many bytes.
constexpr size_t second_grant = 1 << 20;
// One action asks for about so many bytes of answers at most.
constexpr size_t usual_portion = 4 << 20;
// Before a client has logged in, its commands are short, so that strangers take little memory.
// Redis has the same bounds.
constexpr parser_limits for_strangers = {
    .arguments = 10, .command_bytes = 16 << 10, .inline_bytes = 16 << 10};
// With so many bytes of answers, no more commands are read for now.
constexpr size_t most_at_once = 1 << 20;
// So many bytes are taken from a client that waits, and are looked at later.
constexpr size_t most_meanwhile = 16 << 10;
// A larger scratch buffer is freed.
constexpr size_t keep_bytes = 64 << 10;

// The ticket of the action that gives up a client's place in line. No run has it.
constexpr ticket of_leave = 0;

constexpr std::string_view misfit = "the node's answer does not fit the question";

struct wording {
  std::string_view word;
  std::string_view usual;
};

wording wording_of(failure why) {
  switch (why) {
    case failure::malformed:
      return {"ERR", "the node does not understand this command; nothing happened"};
    case failure::busy:
      return {"BUSY",
              "too much is under way, or the state is not there yet; nothing happened, try again"};
    case failure::no_leader:
      return {"NOLEADER", "no leader can be reached; nothing happened, try again"};
    case failure::unknown:
      return {"UNKNOWN", "the leader was lost on the way; it may or may not take effect"};
    case failure::read_only:
      return {"READONLY", "the disk is full or failing; nothing happened"};
  }
  return {"ERR", "unknown failure"};
}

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

// A session keeps short replies only, and a client that waits is asked again in its own way.
bool may_return_much(const request& r) {
  return r.answer != 0 && !r.waits && static_cast<kv::op>(r.bytes[0]) != kv::op::in_session;
}

}  // namespace

std::string_view first_word(failure why) { return wording_of(why).word; }

session::session(client who, session_limits limits, budget& shared, std::function<void()> wake,
                 const current_users* users)
    : limits_(limits),
      users_(users),
      parser_(limits.parsing),
      client_(std::move(who)),
      share_(shared, std::move(wake)),
      reply_estimate_(first_estimate) {}

// Whether the client's user still is what it was when the client logged in. If not, the client has
// to connect again.
bool session::may_go_on() {
  if (users_ == nullptr || client_.rights.adopt(users_->get())) return true;
  if (!patience_.on()) add_error(not_logged_in);  // else the blocked command gets it
  closing_ = true;
  return false;
}

void session::on_bytes(std::string_view bytes) {
  if (closing_ || input_over_) return;
  if (!paused_) return read(bytes);
  unread_ += bytes;
}

// Stops when there are many answers: a few bytes may ask for a long one, and one read has many
// commands.
void session::read(std::string_view bytes) {
  paused_ = false;
  if (!may_go_on()) return charge();
  while (!closing_) {
    if (output_.size() + reply_bytes_ >= most_at_once || must_wait()) {
      paused_ = true;
      unread_ = bytes;
      break;
    }
    if (users_ != nullptr)
      parser_.set_limits(client_.rights.who() != nullptr ? limits_.parsing : for_strangers);
    const auto next = parser_.next(bytes);
    if (next == parser::step::need_more) break;
    if (next == parser::step::broken) {
      add_error("ERR " + parser_.error());
      closing_ = true;
      break;
    }
    translate(parser_.arguments(), client_, scratch_);
    add(scratch_);
    if (scratch_.bytes.capacity() > keep_bytes) std::string().swap(scratch_.bytes);
    if (scratch_.needs.bytes() > keep_bytes) scratch_.needs.drop_keys();
  }
  charge();
}

void session::add(request& r) {
  switch (r.kind) {
    case request_kind::hang_up:
      closing_ = true;
      return add_reply(r.bytes);
    case request_kind::reset:
      transaction_ = {};
      watch_ = {};
      return add_reply(r.bytes);
    case request_kind::watch:
      return begin_watch(r);
    case request_kind::unwatch:
      return add_reply(unwatch());
    case request_kind::multi:
      return add_reply(transaction_.begin());
    case request_kind::discard:
      if (transaction_.is_open()) watch_ = {};
      return add_reply(transaction_.discard());
    case request_kind::exec:
      return execute(r);
    case request_kind::abort:
      transaction_ = {};
      watch_ = {};
      return add_reply(r.bytes);
    default:
      if (transaction_.is_open()) return add_reply(transaction_.add(r));
      r.kind == request_kind::local ? add_reply(r.bytes) : add_to_run(r);
  }
}

void session::begin_watch(const request& r) {
  if (transaction_.is_open()) return add_reply("-ERR WATCH inside MULTI is not allowed\r\n");
  watch_.add(r.bytes);
  begin_lone_read(r, r.bytes, watching::at_keys);
}

session::run& session::begin_lone_read(const request& r, std::string_view query, watching looks) {
  run& own = begin_run(request_kind::read);
  own.looks = looks;
  own.shift = r.shift;
  own.todo.commands.add(query);
  own.count = 1;
  own.bytes = query.size();
  request_bytes_ += own.bytes;
  require(own, r.needs);
  return own;
}

std::string session::unwatch() {
  const std::string done(kv::ok_reply);
  if (transaction_.is_open()) return transaction_.add({.bytes = done});
  watch_ = {};
  return done;
}

// The machine refuses also a transaction whose watch is known to be broken: in a session it may
// have happened before.
void session::execute(const request& r) {
  std::string refusal;
  const auto watched = transaction_.is_open() ? std::exchange(watch_, {}) : watch();
  auto needs = watched.needs();
  needs.add(transaction_.needs());
  needs.add(r.needs);
  auto whole = transaction_.take(watched.guards(), r.bytes, refusal);
  if (!whole) return add_reply(refusal);
  if (!needs.held_by(*client_.rights.who())) return add_error(rights_revoked);
  if (whole->command.empty()) {
    std::string reply;
    append_reply(whole->reply(kv::empty_array_reply), client_.protocol, reply);
    return add_reply(reply);
  }
  run& own = begin_run(request_kind::write);
  own.count = 1;
  own.bytes = whole->command.size();
  own.answers = whole->answer;
  if (own.answers != 0 && r.bytes.empty()) own.again = whole->command;
  own.todo.commands.add(std::exchange(whole->command, {}));
  own.whole = std::move(whole);
  request_bytes_ += own.bytes;
  require(own, needs);
}

session::run& session::begin_run(request_kind kind) {
  run& fresh = runs_.emplace_back();
  fresh.kind = kind;
  fresh.protocol = client_.protocol;
  fresh.todo.what = kind_of(kind);
  fresh.todo.id = next_id_++;
  return fresh;
}

void session::add_to_run(request& r) {
  if (r.kind == request_kind::read && watch_.on()) {
    begin_lone_read(r, watch_.guard(r.bytes), watching::at_keys_too).todo.mode = r.mode;
    return;
  }
  if (r.shift != 0) {
    begin_lone_read(r, r.bytes, watching::nowhere).todo.mode = r.mode;
    return;
  }
  if (r.waits) {
    patience_.begin(r.longest);
    kv::put_in_line(client_.number, r.bytes);
  }
  if (runs_.empty() || !joins(runs_.back(), r)) {
    auto& todo = begin_run(r.kind).todo;
    todo.mode = r.mode;
    todo.admin = r.admin;
    todo.argument = r.argument;
  }
  run& back = runs_.back();
  if (r.kind != request_kind::admin) back.todo.commands.add(r.bytes);
  if (r.waits) back.again = r.bytes;
  if (back.kind != r.kind || may_return_much(r)) {
    back.kind = request_kind::write;
    back.is_pipeline = true;
  }
  const size_t bytes = r.bytes.size() + sizeof(uint32_t);
  ++back.count;
  back.bytes += bytes;
  back.answers += r.answer;
  request_bytes_ += bytes;
  require(back, r.needs);
}

bool session::joins(const run& back, const request& r) const {
  const bool of_machine = back.kind == request_kind::read || back.kind == request_kind::write;
  if (back.is != state::waiting || !of_machine || r.kind == request_kind::admin) return false;
  if (back.whole || back.shift != 0 || back.protocol != client_.protocol || r.waits) return false;
  if (back.rights && !back.rights->is_of(client_.rights)) return false;
  // Writes count as linearizable.
  if (back.todo.mode != r.mode || back.bytes + r.bytes.size() > limits_.max_run_bytes) return false;
  // One pipeline is under way at a time, so it has as many commands as all runs otherwise.
  if (back.is_pipeline) return back.count < limits_.max_run_commands * limits_.max_runs;
  if (back.kind == request_kind::write && r.kind == request_kind::read) return false;
  return back.count < limits_.max_run_commands && back.answers + r.answer <= usual_portion;
}

void session::add_reply(std::string_view reply) {
  if (runs_.empty()) {
    output_ += reply;
    return;
  }
  if (runs_.back().kind != request_kind::local) {
    run& fresh = runs_.emplace_back();
    fresh.is = state::answered;
    fresh.todo.id = next_id_++;
  }
  runs_.back().reply += reply;
  reply_bytes_ += reply.size();
}

void session::add_error(std::string_view text) {
  std::string reply;
  kv::append_error(reply, text);
  add_reply(reply);
}

// -- asking ---------------------------------------------------------------------------------------

bool session::may_issue(const run& next) const {
  if (runs_outstanding() >= limits_.max_runs || out_.admins != 0 || out_.pipeline) return false;
  if (out_.owners.at() != session_owners::stage::idle) return false;
  if (patience_.on() && !patience_.is_asked()) return false;
  switch (next.kind) {
    case request_kind::write:
      return reads_.empty();
    case request_kind::read:
      return next.todo.mode == read_mode::linearizable || out_.writes == 0;
    default:
      return runs_outstanding() == 0;
  }
}

std::vector<action> session::take_actions() {
  if (paused_ && !closing_) read(std::exchange(unread_, {}));
  std::vector<action> actions;
  if (leaves_ == leaving::now) {
    actions.push_back(leave());
    leaves_ = leaving::no;
  }
  stands_in_line_ = false;
  propose_next_stage(actions);
  while (!reads_.empty() && at(reads_.front()).asked == 0) {
    run& oldest = at(reads_.front());
    if (!refuse_if_revoked(oldest, actions) && !ask(oldest, actions)) break;
  }
  while (next_to_issue_ < next_id_) {
    run& next = at(next_to_issue_);
    if (next.is != state::waiting) {
      ++next_to_issue_;
    } else if (!refuse_if_revoked(next, actions)) {
      if (!may_issue(next)) break;
      if (next.kind == request_kind::read ? !ask(next, actions) : !find_room(next)) break;
      issue(next, actions);
    }
  }
  if (!stands_in_line_) share_.leave_line();
  return actions;
}

action session::leave() const {
  const std::string number = kv::encode_number(static_cast<int64_t>(client_.number));
  const std::string_view args[] = {number};
  std::string bytes;
  kv::encode(kv::op::leave, 0, args, bytes);
  action a;
  a.id = of_leave;
  a.commands.add(bytes);
  return a;
}

void session::issue(run& next, std::vector<action>& actions) {
  next.is = state::issued;
  if (next.kind == request_kind::read) return reads_.push_back(next.todo.id);
  ++(next.kind == request_kind::write ? out_.writes : out_.admins);
  const ticket id = next.todo.id;
  if (next.is_pipeline) {
    out_.pipeline = true;
    next.asked = portion_of(next).count;
    actions.push_back({.id = id, .most = next.granted});
    actions.back().commands.add(encode_pipeline(next.rest().first(next.asked), next.granted));
  } else {
    next.todo.most = next.answers;
    actions.push_back(std::move(next.todo));
    next.todo = {.id = id, .commands = {}};
  }
  if (next.rights) out_.owners.begin(next.rights->who().name(), id, actions.back().commands);
}

// As many commands as are expected to fit into one action, with a margin for larger replies.
session::portion session::portion_of(const run& r) const {
  if (r.least != 0) return {1, r.least};
  const size_t each = 2 * reply_estimate_;
  const size_t reads = std::clamp<size_t>(usual_portion / each, 1, r.count);
  return {static_cast<uint32_t>(reads),
          std::clamp(each * reads, least_grant, limits_.max_reply_bytes)};
}

// A client that requests much and reads nothing must not make the node hold all of it. So reads are
// issued only while the output that waits for the client is below the bound.
bool session::try_grant(run& r, size_t bytes) {
  if (output_.size() >= limits_.max_bytes) return false;
  if (!share_.try_hold(to_be_sent() + bytes)) {
    stands_in_line_ = true;
    return false;
  }
  r.granted = bytes;
  granted_ += bytes;
  return true;
}

// Most writes have a tiny answer and do not wait for the budget.
bool session::find_room(run& r) {
  if (r.is_pipeline) return try_grant(r, portion_of(r).bytes + old_value);
  return r.answers == 0 || try_grant(r, r.answers);
}

// Of the runs of reads, only the oldest waits for the budget.
bool session::ask(run& r, std::vector<action>& actions) {
  const auto [reads, bytes] = portion_of(r);
  if (reads_.empty() || reads_.front() == r.todo.id) {
    if (!try_grant(r, bytes)) return false;
  } else {
    if (granted_ + reply_bytes_ + bytes > budget::free_bytes) return false;
    r.granted = bytes;
    granted_ += bytes;
    charge();
  }
  actions.push_back({.what = action::kind::read,
                     .id = r.todo.id,
                     .commands = frames(r.rest().first(reads)),
                     .most = bytes,
                     .mode = r.todo.mode});
  r.asked = reads;
  return true;
}

// -- outcomes -------------------------------------------------------------------------------------

session::run* session::find_issued(ticket id) {
  if (runs_.empty() || id < runs_.front().todo.id || id >= next_id_) return nullptr;
  run& r = at(id);
  const bool under_way = r.is == state::issued && (r.kind != request_kind::read || r.asked != 0);
  return under_way ? &r : nullptr;
}

bool session::on_results(ticket id, frames_view replies) {
  run* r = find_issued(id);
  if (r == nullptr) return false;
  if (out_.owners.handles(id)) return on_stage_results(id, replies);
  if (r->is_pipeline && replies.size() == 1) return on_pipeline(*r, *replies.begin()), true;
  if (r->kind == request_kind::read) return take_replies(*r, replies), true;
  if (r->is_pipeline || replies.size() != r->count) return on_failure(id, failure::unknown, misfit);
  if (asks_again(*r, replies)) return true;
  if (r->whole)
    append(*r, r->whole->reply(*replies.begin()));
  else
    for (const std::string_view reply : replies) append(*r, reply);
  settle(*r);
  return true;
}

// Whether the last run is issued once more: there is nothing yet for a client that waits, or more
// than it or a transaction usually gets.
bool session::asks_again(run& r, frames_view replies) {
  if (r.again.empty() || &r != &runs_.back()) return false;
  const auto reply = *replies.begin();
  const bool too_long = (reply == kv::too_long_to_return || reply == kv::too_long_in_log) &&
                        (r.again[1] & kv::long_reply) == 0;
  if (!too_long && (!patience_.on() || patience_.on_reply(reply))) return false;
  r.again[1] =
      static_cast<char>((too_long ? kv::long_reply : 0) | (patience_.on() ? kv::asked_before : 0));
  r.answers = too_long ? limits_.max_reply_bytes : old_value;
  r.todo.commands.add(r.again);
  take_back(r);
  if (input_over_ || patience_.is_over()) end_wait();
  return true;
}

// The write run that was issued last is to be issued again.
void session::take_back(run& r) {
  r.is = state::waiting;
  next_to_issue_ = r.todo.id;
  --out_.writes;
  out_.pipeline = false;
  granted_ -= std::exchange(r.granted, 0);
  charge();
}

void session::close() {
  input_over_ = true;
  end_wait();
}

void session::try_again() {
  if (patience_.on())
    patience_.try_again();
  else if (leaves_ == leaving::when_invited)
    leaves_ = leaving::now;
}

void session::end_wait() {
  if (!patience_.on() || !patience_.end()) return;
  patience_ = {};
  leaves_ = leaving::now;
  append(runs_.back(), kv::nil_array_reply);
  settle(runs_.back());
}

// While a member is of an older version, the machine refuses a pipeline as a whole.
void session::on_pipeline(run& r, std::string_view result) {
  if (result.starts_with('-')) return split(r);
  if (const auto replies = replies_of_pipeline(result)) return take_replies(r, *replies);
  on_failure(r.todo.id, failure::unknown, misfit);
}

// Replaces a pipeline that was refused with runs of reads and runs of writes. No run behind it was
// issued yet, so they may get other ids.
void session::split(run& r) {
  take_back(r);
  const auto from = runs_.end() - static_cast<ptrdiff_t>(next_id_ - r.todo.id);
  std::vector<run> later(std::make_move_iterator(from + 1), std::make_move_iterator(runs_.end()));
  run whole = std::move(r);
  runs_.erase(from, runs_.end());
  next_id_ = whole.todo.id;
  run* part = nullptr;
  for (const std::string_view command : whole.rest()) {
    const bool writes = kv::is_write(static_cast<kv::op>(command[0]));
    const auto kind = writes ? request_kind::write : request_kind::read;
    if (part == nullptr || part->kind != kind || part->answers >= usual_portion)
      part = &begin_run(kind);
    part->rights = whole.rights;
    part->protocol = whole.protocol;
    part->todo.commands.add(command);
    ++part->count;
    if (writes && whole.answers != 0) part->answers += old_value;
  }
  at(whole.todo.id).reply = std::move(whole.reply);
  runs_.back().bytes = whole.bytes;
  for (run& next : later) runs_.emplace_back(std::move(next)).todo.id = next_id_++;
}

// The replies to the first commands of a read or a pipeline. The others are asked again.
void session::take_replies(run& r, frames_view replies) {
  if (replies.size() > r.asked) return void(on_failure(r.todo.id, failure::unknown, misfit));
  if (replies.empty() && r.granted >= limits_.max_reply_bytes)
    return void(on_failure(r.todo.id, failure::malformed, "the answer is too long"));
  for (const std::string_view reply : replies) {
    if (r.looks == watching::at_keys)
      append(r, watch_.on_fingerprints(reply));
    else
      append(r, r.looks == watching::at_keys_too ? watch_.open(reply) : reply);
  }
  r.least = 0;
  if (!replies.empty())
    learn_reply_size(replies);
  else
    r.least = std::min(r.granted < second_grant ? second_grant : SIZE_MAX, limits_.max_reply_bytes);
  r.skip += r.rest().first(replies.size()).bytes().size();
  r.count -= replies.size();
  granted_ -= std::exchange(r.granted, 0);
  r.asked = 0;
  if (r.count == 0)
    settle(r);
  else if (r.is_pipeline)
    take_back(r);
  else
    charge();
}

bool session::on_failure(ticket id, failure why, std::string_view detail) {
  if (id == of_leave && leaves_ == leaving::no) leaves_ = leaving::when_invited;
  run* r = find_issued(id);
  if (r == nullptr) return false;
  if (out_.owners.handles(id)) return on_stage_failure(id, why, detail);
  // A full disk refuses only the writes.
  if (r->is_pipeline && why == failure::read_only) return split(*r), true;
  // The client may stand in line even so.
  if (&*r == &runs_.back() && std::exchange(patience_, {}).on()) leaves_ = leaving::now;
  // Only a write can have an unknown outcome. Reads change nothing, and this node answers admin
  // requests itself.
  if (why == failure::unknown && r->kind != request_kind::write)
    why = r->kind == request_kind::read ? failure::no_leader : failure::busy;
  const auto [word, usual] = wording_of(why);
  fail(*r, std::string(word) + ' ' + std::string(detail.empty() ? usual : detail.substr(0, 200)));
  return true;
}

void session::fail(run& r, std::string_view error) {
  if (r.looks == watching::at_keys) watch_.on_failure();
  std::string line;
  kv::append_error(line, error);
  for (uint32_t i = 0; i < r.count; ++i) append(r, line);
  settle(r);
}

bool session::on_passed_over(ticket id) {
  run* r = find_issued(id);
  if (r == nullptr || r->kind != request_kind::read) return false;
  granted_ -= std::exchange(r->granted, 0);
  r->asked = 0;
  charge();
  return true;
}

void session::append(run& r, std::string_view reply) {
  const bool first = &r == &runs_.front();
  std::string& out = first ? output_ : r.reply;
  const size_t before = out.size();
  if (r.shift == 0)
    append_reply(reply, r.protocol, out);
  else
    append_reply(with_client_date(reply, r.shift), r.protocol, out);
  if (!first) reply_bytes_ += out.size() - before;
}

void session::settle(run& r) {
  const bool was_issued = std::exchange(r.is, state::answered) == state::issued;
  granted_ -= std::exchange(r.granted, 0);
  request_bytes_ -= r.bytes;
  if (r.kind == request_kind::read)
    std::erase(reads_, r.todo.id);
  else if (was_issued)
    --(r.kind == request_kind::write ? out_.writes : out_.admins);
  if (r.is_pipeline && was_issued) out_.pipeline = false;
  r.todo.commands = {};
  flush();
  charge();
}

// Moves all replies that are next in order to the output.
void session::flush() {
  while (!runs_.empty()) {
    run& first = runs_.front();
    output_ += first.reply;
    reply_bytes_ -= first.reply.size();
    std::string().swap(first.reply);
    if (first.is != state::answered) return;
    // A local reply may have waited here. It is never issued.
    next_to_issue_ = std::max(next_to_issue_, first.todo.id + 1);
    runs_.pop_front();
  }
}

void session::learn_reply_size(frames_view replies) {
  reply_estimate_ = std::max(replies.bytes().size() / replies.size(), reply_estimate_ / 8 * 7);
}

std::string session::take_output() {
  std::string taken;
  taken.swap(output_);
  unsent_ += taken.size();
  return taken;
}

void session::on_sent() {
  unsent_ = 0;
  charge();
}

// Only a client that is read shows that it hangs up, and then it must not wait for elements.
bool session::wants_input() const {
  const bool listens = !paused_ || (patience_.on() && unread_.size() < most_meanwhile);
  return !closing_ && !input_over_ && listens && !share_.pressed() &&
         runs_outstanding() < limits_.max_runs && bytes_held() < limits_.max_bytes;
}

}  // namespace troupe::resp
