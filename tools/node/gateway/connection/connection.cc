#include "tools/node/gateway/connection/connection.h"

#include <utility>

#include "tools/node/resp/reply_form.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

// Before a client has logged in, its commands are short, so that it takes little memory. Redis has
// the same bounds.
constexpr resp::parser_limits before_login = {
    .arguments = 10, .command_bytes = 16 << 10, .inline_bytes = 16 << 10};
// With so many bytes of answers, no more commands are parsed for now.
constexpr size_t most_at_once = 1 << 20;
// A larger scratch buffer is freed.
constexpr size_t keep_bytes = 64 << 10;

}  // namespace

connection::connection(client who, connection_limits limits, budget& shared,
                       std::function<void()> wake, const current_users* users)
    : limits_(limits),
      users_(users),
      wake_(wake),
      client_(std::move(who)),
      parser_(limits.parsing),
      unread_(shared),
      output_(shared, std::move(wake), limits.max_bytes) {}

// -- input ----------------------------------------------------------------------------------------

// Whether the client's user still is what it was when the client logged in. If not, the client has
// to connect again.
bool connection::may_go_on() {
  if (users_ == nullptr) return true;
  const auto now = users_->get();
  const bool changed = now.get() != &client_.rights.all();
  if (client_.rights.adopt(now)) {
    if (changed && (!client_.topics.empty() || client_.monitors)) check_topics();
    return !cut_;
  }
  if (!runs_.blocks()) runs_.add_error(not_logged_in);  // else the blocked command gets it
  closing_ = true;
  return false;
}

bool connection::has_room() const {
  constexpr size_t most_subscriptions = 4096;
  return !output_.pressed() &&
         runs_.outstanding() < (runs_.is_subscribing() ? most_subscriptions : limits_.max_runs) &&
         bytes_held() < limits_.max_bytes;
}

// Only a client that is read shows that it hangs up, and then it must not wait for elements.
bool connection::wants_input() const {
  const bool listens = !paused_ || (runs_.blocks() && unread_.size() < input_buffer::own_bytes);
  return !closing_ && !input_over_ && listens && has_room();
}

bool connection::has_unread() const {
  return paused_ && !closing_ && !must_wait() && has_room() &&
         output_.waiting_bytes() < most_at_once;
}

void connection::on_bytes(std::string_view bytes) {
  if (closing_ || input_over_) return;
  paused_ |= !has_room();
  if (paused_)
    unread_.push_back(bytes);
  else
    parse(bytes);
}

// Stops when there are many answers: a few bytes may ask for a long one or name a long script, and
// one read has many commands.
void connection::parse(std::string_view bytes) {
  paused_ = false;
  if (!may_go_on()) return output_.charge();
  while (!closing_) {
    if (output_.bytes() >= most_at_once || bytes_held() >= limits_.max_bytes || must_wait()) {
      paused_ = true;
      if (!bytes.empty()) unread_.push_front(bytes);
      break;
    }
    if (!transaction_.is_open()) settle_database(runs_.transaction_applied());
    if (users_ != nullptr)
      parser_.set_limits(client_.rights.who() != nullptr ? limits_.parsing : before_login);
    const auto next = parser_.next(bytes);
    if (next == resp::parser::step::need_more) break;
    if (next == resp::parser::step::broken) {
      runs_.add_error("ERR " + parser_.error());
      closing_ = true;
      break;
    }
    translate(parser_.arguments(), client_, scratch_);
    add(scratch_);
    end_command(parser_.arguments(), scratch_);
    if (scratch_.bytes.capacity() > keep_bytes) std::string().swap(scratch_.bytes);
    if (scratch_.needs.bytes() > keep_bytes) scratch_.needs.drop_keys();
  }
  output_.charge();
}

// A slice at a time, since other clients wait meanwhile.
std::vector<action> connection::take_actions() {
  constexpr int most_pieces = 16;
  for (int i = 0; i < most_pieces && paused_ && !closing_ && has_room(); ++i) {
    parse(unread_.pop_front());
    if (paused_) break;
    paused_ = unread_.size() > 0;
  }
  if (closing_) unread_.clear();
  return runs_.take_actions();
}

void connection::close() {
  input_over_ = true;
  runs_.end_all_waits();
}

// A subscriber sends nothing, so a change of its rights would go unnoticed.
bool connection::on_tick() {
  const bool listens = !client_.topics.empty() || client_.monitors || client_.tracking.bcast;
  const bool changed = runs_.on_tick();
  return (listens && !closing_ && !may_go_on()) || changed;
}

void connection::check_topics() {
  required_rights needs;
  for (const auto& topic : client_.topics) needs.add_topic(topic);
  if (client_.monitors) needs.add(*kv::find_command("monitor"), {});
  if (client_.rights.who() == nullptr || !needs.held_by(*client_.rights.who())) cut();
}

void connection::push(std::string_view bytes) {
  if (closing_) return;
  output_.ready() += bytes;
  output_.charge();
  if (output_.overflows())
    cut();
  else
    wake_();
}

void connection::cut() {
  closing_ = cut_ = true;
  runs_.end_all_waits();
  wake_();
}

void connection::end_deadlock() {
  if (closing_ || input_over_ || unread_.may_grow()) return;
  unread_.clear();
  closing_ = true;
  runs_.end_all_waits();
  runs_.add_error(
      "ERR the pipeline is too long for a client that reads no replies; the commands from here on "
      "were not run");
  output_.charge();
}

// -- commands -------------------------------------------------------------------------------------

void connection::add(request& r) {
  subscribes_ = r.kind == request_kind::admin && r.admin == admin_request::subscribe;
  switch (r.kind) {
    case request_kind::hang_up:
      closing_ = true;
      return runs_.add_reply(r.bytes);
    case request_kind::reset:
    case request_kind::abort:
      settle_database(/*applied=*/r.kind == request_kind::reset);
      transaction_ = {};
      watch_ = {};
      subscribes_ = r.kind == request_kind::reset && (!client_.topics.empty() || client_.monitors);
      if (!subscribes_) return runs_.add_reply(r.bytes);
      r.bytes.clear();
      set_admin(admin_request::subscribe, std::array<std::string_view, 1>{"reset"}, r);
      return runs_.add_reset(r);
    case request_kind::watch:
      return begin_watch(r);
    case request_kind::unwatch:
      return runs_.add_reply(unwatch());
    case request_kind::multi:
      if (!transaction_.is_open()) database_before_ = client_.db;
      return runs_.add_reply(transaction_.begin());
    case request_kind::discard:
      settle_database(/*applied=*/false);
      if (transaction_.is_open()) watch_ = {};
      return runs_.add_reply(transaction_.discard());
    case request_kind::exec:
      return execute(r);
    default:
      if (transaction_.is_open()) return runs_.add_reply(transaction_.add(r));
      if (r.kind == request_kind::local)
        runs_.add_reply(r.bytes);
      else
        runs_.add(r);
  }
}

void connection::end_command(words command, const request& r) {
  client_.in_transaction = transaction_.is_open();
  if (client_.replies == reply_mode::skip) client_.replies = reply_mode::on;
  if (client_.replies == reply_mode::skip_next) client_.replies = reply_mode::skip;
  if (!client_.tracking.on) return;
  read_tracker_.on_command(command, r, client_);
  // The replies to the others may take long, and are not cached.
  if (!r.waits && r.kind != request_kind::admin) runs_.mark();
}

void connection::begin_watch(const request& r) {
  if (transaction_.is_open()) return runs_.add_error("ERR WATCH inside MULTI is not allowed");
  const auto refusal = watch_.add(r.bytes);
  if (refusal.empty())
    runs_.add_watch(r);
  else
    runs_.add_error(refusal);
}

std::string connection::unwatch() {
  std::string done(resp::ok_reply);
  if (transaction_.is_open()) return transaction_.add({.bytes = done});
  watch_ = {};
  return done;
}

// SELECT takes effect while it is queued, and is taken back if its transaction does not run.
void connection::settle_database(bool applied) {
  if (const auto before = std::exchange(database_before_, {}); before && !applied)
    client_.db = *before;
}

// The machine refuses also a transaction whose watch is known to be broken: in a session it may
// have happened before.
void connection::execute(const request& r) {
  std::string refusal;
  const auto watched = transaction_.is_open() ? std::exchange(watch_, {}) : watch();
  auto needs = watched.needs();
  needs.add(transaction_.needs());
  needs.add(r.needs);
  auto whole = transaction_.take(watched.guards(), r.bytes, refusal);
  const bool runs = whole && needs.held_by(*client_.rights.who());
  if (!runs || whole->command.empty() || database_before_ == client_.db) settle_database(runs);
  if (!whole) return runs_.add_reply(refusal);
  if (!runs) return runs_.add_error(rights_revoked);
  if (!whole->command.empty())
    return runs_.add_transaction(*std::move(whole), needs, !r.bytes.empty());
  std::string reply;
  resp::append_reply(whole->reply(resp::empty_array_reply), client_.protocol, reply);
  runs_.add_reply(reply);
}

}  // namespace troupe::redis
