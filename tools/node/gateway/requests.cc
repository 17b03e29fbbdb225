#include "tools/node/gateway/requests.h"

#include <algorithm>
#include <utility>

#include "actors/protocol/messages/patience.h"
#include "caf/sec.hpp"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/writer.h"

namespace troupe::tools {
namespace {

// A message has no more bytes of commands, and asks for no more bytes of answers, unless it is for
// one client alone.
constexpr size_t most_commands = 1 << 20, most_answers = 4 << 20;
// A read whose answers may be larger than this goes alone.
constexpr size_t small_answers = 64 << 10;
// The answers of the others may take so much together, whatever each was expected to take.
constexpr size_t room_for_small = 1 << 20;
// With fewer commands under way, another message goes at once.
constexpr uint32_t few_commands = 8;

redis::failure failure_of(raft_errc code) {
  switch (code) {
    case raft_errc::busy:
      return redis::failure::busy;
    case raft_errc::too_large:
    case raft_errc::invalid:
      return redis::failure::malformed;
    case raft_errc::storage_failed:
    case raft_errc::read_only:
      return redis::failure::read_only;
    case raft_errc::dropped:
    case raft_errc::outcome_unknown:
      return redis::failure::unknown;
    default:
      return redis::failure::no_leader;
  }
}

// A text for failures about which more is known than their usual text says.
std::string_view detail_of(raft_errc code) {
  if (code != raft_errc::quorum_lost) return {};
  return "the leader does not reach a quorum of the voters; nothing happened, try again";
}

// If no actor took the request, it did not happen. If no answer came in time, the outcome is
// unknown.
raft_errc outcome_of(const caf::error& e) {
  return e == caf::sec::request_receiver_down ? raft_errc::not_leader : raft_errc::outcome_unknown;
}

// In the order of redis::read_mode.
constexpr read_mode node_read_modes[] = {read_mode::linearizable, read_mode::lease,
                                         read_mode::follower, read_mode::stale};

template <class Parts>
uint32_t commands_in(const Parts& parts) {
  uint32_t count = 0;
  for (const auto& p : parts) count += p.count;
  return count;
}

// Each command is one entry of the log, and `last` is that of the last one.
template <class Parts>
void note_own_entries(const Parts& parts, log_index last) {
  uint64_t before = last.value - commands_in(parts);
  if (before > last.value) return;  // the outcome may come from another node
  for (const auto& p : parts) {
    auto& who = p.who->connection().who();
    who.last_written = log_index(before + p.count);
    if (who.tracking.noloop) who.tracking.written.add(log_index(before + 1), who.last_written);
    before += p.count;
  }
}

template <class Parts>
void fail(const Parts& parts, redis::failure why, std::string_view detail = {}) {
  for (const auto& p : parts) p.who->on_failure(p.id, why, detail);
}

}  // namespace

redis::failure failure_after(const caf::error& e) { return failure_of(outcome_of(e)); }

requests::requests(caf::io::broker* self, options o)
    : self_(self),
      options_(std::move(o)),
      queues_{new_queue(options_.retries.session), new_queue(options_.retries.session),
              new_queue(options_.retries.session), new_queue(options_.retries.session)} {}

requests::call_queue requests::new_queue(uint64_t session) {
  return call_queue({.session = session,
                     .longest_pause = std::chrono::milliseconds(50),
                     .tries_oldest_alone = true});
}

// -- gathering ------------------------------------------------------------------------------------

bool requests::batch::has_room(const redis::action& a) const {
  return parts.empty() || (commands.bytes().size() + a.commands.bytes().size() <= most_commands &&
                           most + a.most <= most_answers);
}

void requests::batch::add(const std::shared_ptr<client>& who, redis::action a) {
  parts.push_back({who, a.id, a.commands.size()});
  most += a.most;
  frees &= a.frees;
  has_scripts |= a.has_scripts;
  if (commands.empty())
    commands = std::move(a.commands);
  else
    commands.add_all(a.commands);
}

void requests::add(const std::shared_ptr<client>& who, redis::action a) {
  if (a.what == redis::action::kind::admin) return options_.on_admin(who, a);
  const bool write = a.what == redis::action::kind::propose;
  const bool alone = !write && a.most > small_answers;
  auto& b = write ? writes_ : reads_[static_cast<size_t>(a.mode)];
  if (alone || !b.has_room(a) || (write && disk_full_ && a.frees != b.frees && !b.parts.empty()))
    send_all();
  gathered_ += a.commands.size();
  b.add(who, std::move(a));
  if (alone) send_all();
}

// -- asking ---------------------------------------------------------------------------------------

// A message costs all nodes as much as many commands. So while some are under way, the next takes
// as many again: clients that await their answers soon share few messages. A few clients never
// wait, and nobody waits for those whose commands are held.
void requests::send() {
  if (unanswered_ < few_commands || gathered_ >= unanswered_ ||
      std::ranges::any_of(queues_, &call_queue::is_retrying))
    send_all();
}

void requests::send_all() {
  gathered_ = 0;
  if (!writes_.parts.empty()) send_writes();
  for (size_t mode = 0; mode < reads_.size(); ++mode)
    if (!reads_[mode].parts.empty()) send_reads(static_cast<redis::read_mode>(mode));
}

void requests::send_writes() {
  auto b = std::exchange(writes_, {});
  propose m{next_id(), std::move(b.commands)};
  m.patience = options_.deadline;
  m.frees_space = b.frees;
  m.evaluate = b.has_scripts;
  ask(redis::read_mode::linearizable, std::move(m), std::move(b.parts));
}

void requests::propose_own(std::string_view entry, std::function<void(std::string_view)> done) {
  propose m{next_id(), {}};
  m.commands.add(entry);
  m.patience = options_.deadline;
  enqueue(redis::read_mode::linearizable, std::move(m), self_->clock().now(),
          [done = std::move(done)](const outcome& o) {
            done(o.code == raft_errc::none && o.results.size() == 1 ? *o.results.begin() : "");
          });
}

void requests::send_reads(redis::read_mode mode) {
  auto b = std::exchange(reads_[static_cast<size_t>(mode)], {});
  read m{next_id(), std::move(b.commands), node_read_modes[static_cast<size_t>(mode)]};
  m.patience = options_.deadline;
  m.most = byte_count(b.parts.size() > 1 ? std::max(b.most, room_for_small) : b.most);
  ask(mode, std::move(m), std::move(b.parts));
}

void requests::ask(redis::read_mode mode, message m, std::vector<part> parts) {
  const auto now = self_->clock().now();
  const auto* write = std::get_if<propose>(&m);
  const bool writes = write != nullptr, needs_space = writes && !write->frees_space;
  unanswered_ += commands_in(parts);
  enqueue(mode, std::move(m), now,
          [this, parts = std::move(parts), writes, needs_space,
           until = now + options_.deadline](const outcome& o) {
            if (needs_space && (o.code == raft_errc::none || o.code == raft_errc::read_only))
              disk_full_ = o.code == raft_errc::read_only;
            unanswered_ -= commands_in(parts);
            on_outcome(parts, o, writes, self_->clock().now() >= until);
          });
}

void requests::enqueue(redis::read_mode mode, message m, instant now, on_done done) {
  // A stale read asks no leader, so it has nothing to wait for.
  const bool repeats = mode != redis::read_mode::stale && options_.retries.timeout > duration();
  const auto kind = !repeats                          ? retry_kind::once
                    : std::holds_alternative<read>(m) ? retry_kind::read
                                                      : retry_kind::bundle;
  auto& queue = queues_[static_cast<size_t>(mode)];
  auto& added = queue.add(kind, now + options_.retries.timeout);
  added.what = std::move(m);
  added.done = std::move(done);
  send_attempts(queue);
}

// `late`: the leader may well be there, and be busy with this or an earlier command.
void requests::on_outcome(const std::vector<part>& parts, const outcome& o, bool writes,
                          bool late) {
  // The outcome may come from another node, so its results may be anything.
  const uint32_t asked = commands_in(parts);
  const bool fits = writes ? o.results.size() == asked : o.results.size() <= asked;
  if (writes && o.code == raft_errc::none) note_own_entries(parts, o.index);
  if (o.code == raft_errc::outcome_unknown && late && writes)
    fail(parts, redis::failure::unknown,
         "timeout: no reply in time; it may or may not take effect");
  else if (o.code == raft_errc::outcome_unknown && late)
    fail(parts, redis::failure::busy, "timeout: no reply in time; nothing happened, try again");
  else if (o.code != raft_errc::none)
    fail(parts, failure_of(o.code), detail_of(o.code));
  else if (!fits)
    fail(parts, redis::failure::unknown, "the node's reply does not match the request");
  else
    deliver(parts, o, writes);
}

// Gives each part its share of the results. A read gets those that fit: the first part without all
// of its own had the answer that did not, and those behind it were not looked at.
void requests::deliver(const std::vector<part>& parts, const outcome& o, bool writes) {
  frames_view results = o.results;
  bool full = false;
  for (const auto& p : parts) {
    const auto own = results.first(p.count);
    const auto& tracking = p.who->connection().who().tracking;
    if (full)
      p.who->on_passed_over(p.id);
    else if (writes && tracking.on && !tracking.noloop)
      options_.on_tracked_write(o, [p, kept = frames(own)] { p.who->on_results(p.id, kept); });
    else
      p.who->on_results(p.id, own);
    full = own.size() < p.count;
    results = {results.bytes().substr(own.bytes().size()), results.size() - own.size()};
  }
}

void requests::advance(call_queue& queue) {
  const auto now = self_->clock().now();
  while (auto finished = queue.take_finished(now)) {
    finished->last.code = finished->code;
    finished->done(finished->last);
  }
  send_attempts(queue);
}

requests::message requests::attempt_of(call_queue& queue, call& c) {
  if (c.kind == retry_kind::once) return std::move(c.what);
  if (c.kind != retry_kind::bundle) return c.what;
  auto& own = std::get<propose>(c.what);
  auto commands = std::exchange(own.commands, {});
  propose m = own;
  m.commands.add(queue.header_for(c, commands.size()));
  m.commands.add_all(commands);
  own.commands = std::move(commands);
  return m;
}

void requests::send_attempts(call_queue& queue) {
  const auto now = self_->clock().now();
  while (auto* next = queue.next(now)) {
    queue.begin_attempt(*next);
    std::visit([&](auto m) { send_attempt(queue, next->number, std::move(m)); },
               attempt_of(queue, *next));
  }
  if (const auto at = queue.paused_until(); at && (timer_ <= now || *at < timer_))
    self_->scheduled_send(self_, timer_ = *at, retry_atom());
}

template <class Message>
void requests::send_attempt(call_queue& queue, uint64_t number, Message m) {
  auto request = self_->request(options_.server, caf::infinite, std::move(m));
  attempts_.emplace_back(request.id(), self_->clock().now() + options_.deadline);
  const auto land = [this, &queue, number, id = request.id()](outcome o) {
    std::erase_if(attempts_, [id](const auto& attempt) { return attempt.first == id; });
    auto& c = *queue.find(number);
    const auto results = queue.on_outcome(c, o, self_->clock().now());
    if (c.kind == retry_kind::bundle) o.results = frames(results);
    c.last = std::move(o);
    advance(queue);
    send();
  };
  request.then([land](outcome& o) { land(std::move(o)); },
               [land](const caf::error& e) {
                 land({{}, outcome_of(e), {}, {}, {}});
               });
}

void requests::look(instant now) {
  for (; !attempts_.empty() && attempts_.front().second <= now; attempts_.pop_front())
    give_up(self_, attempts_.front().first);
  for (auto& queue : queues_) advance(queue);
  send();
}

request_id requests::next_id() {
  // Programs in this process count from 1.
  constexpr uint64_t of_clients = uint64_t{1} << 47;
  return request_id(options_.node.value << 48 | of_clients | ++sent_);
}

}  // namespace troupe::tools
