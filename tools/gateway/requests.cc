#include "tools/gateway/requests.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "actors/messages/patience.h"
#include "caf/sec.hpp"
#include "tools/kv/format/entry.h"
#include "tools/resp/writer.h"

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
redis::failure failure_of(const caf::error& e) {
  return e == caf::sec::request_receiver_down ? redis::failure::no_leader : redis::failure::unknown;
}

read_mode mode_of(redis::read_mode mode) {
  switch (mode) {
    case redis::read_mode::lease:
      return read_mode::lease;
    case redis::read_mode::follower:
      return read_mode::follower;
    case redis::read_mode::stale:
      return read_mode::stale;
    case redis::read_mode::linearizable:
      break;
  }
  return read_mode::linearizable;
}

frames one(const std::string& reply) {
  frames f;
  f.add(reply);
  return f;
}

// Gives each part its share of the results. A read gets those that fit: the first part without all
// of its own had the answer that did not, and those behind it were not looked at.
template <class Parts>
void deliver(const Parts& parts, frames_view results) {
  bool full = false;
  for (const auto& p : parts) {
    const auto own = results.first(p.count);
    if (full)
      p.who->on_passed_over(p.id);
    else
      p.who->on_results(p.id, own);
    full = own.size() < p.count;
    results = {results.bytes().substr(own.bytes().size()), results.size() - own.size()};
  }
}

// A connection asks only for what this version knows. So a machine that does not know it is of an
// older version, or acts like one because of a member that is (outcome::older).
bool is_refused_for_older(std::string_view reply) {
  return kv::error_in(reply) == kv::errc::unknown_operation;
}

// Names the older member: the leader itself, if it spares no other.
frames naming_older(const outcome& o) {
  const node_id older = o.older ? o.older : o.under.node;
  const std::string who = older ? "node " + std::to_string(older.value) : "the leader";
  std::string refusal;
  const auto* heard = o.older ? ", and the leader has heard from it" : "";
  resp::append_error(refusal,
                     std::string(kv::refused_for_member) + who + " has today's version" + heard);
  frames named;
  for (const auto reply : o.results)
    named.add(is_refused_for_older(reply) ? std::string_view(refusal) : reply);
  return named;
}

template <class Parts>
void fail(const Parts& parts, redis::failure why, std::string_view detail = {}) {
  for (const auto& p : parts) p.who->on_failure(p.id, why, detail);
}

// The outcome may come from another node, so its results may be anything.
template <class Message, class Parts>
bool fit(const Parts& parts, uint32_t answered) {
  uint32_t asked = 0;
  for (const auto& p : parts) asked += p.count;
  return std::is_same_v<Message, read> ? answered <= asked : answered == asked;
}

}  // namespace

requests::requests(caf::io::broker* self, options o)
    : self_(self),
      options_(std::move(o)),
      about_(self, options_.server, options_.deadline, options_.about) {}

// -- gathering ------------------------------------------------------------------------------------

bool requests::batch::has_room(const redis::action& a) const {
  return parts.empty() || (commands.bytes().size() + a.commands.bytes().size() <= most_commands &&
                           most + a.most <= most_answers);
}

void requests::batch::add(const std::shared_ptr<client>& who, redis::action a) {
  parts.push_back({who, a.id, a.commands.size()});
  most += a.most;
  frees &= a.frees;
  if (commands.empty())
    commands = std::move(a.commands);
  else
    commands.add_all(a.commands);
}

void requests::add(const std::shared_ptr<client>& who, redis::action a) {
  if (a.what == redis::action::kind::admin) return ask_about_node(who, a);
  const bool write = a.what == redis::action::kind::propose;
  const bool alone = !write && a.most > small_answers;
  auto& b = write ? writes_ : reads_[static_cast<size_t>(a.mode)];
  if (alone || !b.has_room(a) || (write && disk_full_ && a.frees != b.frees && !b.parts.empty()))
    send_all();
  gathered_ += a.commands.size();
  b.add(who, std::move(a));
  if (alone) send_all();
}

void requests::ask_about_node(const std::shared_ptr<client>& who, const redis::action& a) {
  about_.ask(
      a, [who, id = a.id](const std::string& reply) { who->on_results(id, one(reply)); },
      [who, id = a.id](const caf::error& e) { who->on_failure(id, failure_of(e)); });
}

// -- asking ---------------------------------------------------------------------------------------

// A message costs all nodes as much as many commands. So while some are under way, the next takes
// as many again: clients that await their answers soon share few messages. A few clients never
// wait.
void requests::send() {
  if (unanswered_ < few_commands || gathered_ >= unanswered_) send_all();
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
  ask(std::move(m), std::move(b.parts));
}

void requests::send_reads(redis::read_mode mode) {
  auto b = std::exchange(reads_[static_cast<size_t>(mode)], {});
  read m{next_id(), std::move(b.commands), mode_of(mode)};
  m.patience = options_.deadline;
  m.most = byte_count(b.parts.size() > 1 ? std::max(b.most, room_for_small) : b.most);
  ask(std::move(m), std::move(b.parts));
}

template <class Message>
void requests::ask(Message m, std::vector<part> parts) {
  const auto now = self_->clock().now();
  look(now);
  constexpr bool writes = std::is_same_v<Message, propose>;
  bool needs_space = false;
  if constexpr (writes) needs_space = !m.frees_space;
  auto request = self_->request(options_.server, caf::infinite, std::move(m));
  const auto sent =
      std::make_shared<message>(message{std::move(parts), now + options_.deadline, request.id()});
  under_way_.push_back(sent);
  for (const auto& p : sent->parts) unanswered_ += p.count;
  // The clients are let go at once: an older message may keep this one in the queue.
  request.then(
      [this, sent, needs_space](const outcome& o) {
        if (needs_space && (o.code == raft_errc::none || o.code == raft_errc::read_only))
          disk_full_ = o.code == raft_errc::read_only;
        if (o.code != raft_errc::none)
          on_failure(*sent, writes, failure_of(o.code), detail_of(o.code));
        else if (!fit<Message>(sent->parts, o.results.size()))
          on_failure(*sent, writes, redis::failure::unknown,
                     "the node's answer does not fit the question");
        else if (std::any_of(o.results.begin(), o.results.end(), is_refused_for_older))
          deliver(take(*sent), naming_older(o));
        else
          deliver(take(*sent), o.results);
        send();
      },
      [this, sent](const caf::error& e) {
        on_failure(*sent, writes, failure_of(e));
        send();
      });
}

// After the deadline, the leader may well be there, and be busy with this or an earlier command.
void requests::on_failure(message& sent, bool writes, redis::failure why, std::string_view detail) {
  if (why != redis::failure::unknown || self_->clock().now() < sent.until)
    return fail(take(sent), why, detail);
  if (writes)
    return fail(take(sent), why, "timeout: no reply in time; it may or may not take effect");
  fail(take(sent), redis::failure::busy, "timeout: no reply in time; nothing happened, try again");
}

std::vector<requests::part> requests::take(message& answered) {
  for (const auto& p : answered.parts) unanswered_ -= p.count;
  return std::exchange(answered.parts, {});
}

void requests::look(instant now) {
  while (!under_way_.empty()) {
    const auto& oldest = *under_way_.front();
    const bool answered = oldest.parts.empty();
    if (!answered && now < oldest.until) return;
    if (!answered) give_up(self_, oldest.response);
    under_way_.pop_front();
  }
}

request_id requests::next_id() {
  // Programs in this process count from 1.
  constexpr uint64_t of_clients = uint64_t{1} << 47;
  return request_id(options_.node.value << 48 | of_clients | ++sent_);
}

}  // namespace troupe::tools
