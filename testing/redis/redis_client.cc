#include "testing/redis/redis_client.h"

#include <algorithm>
#include <utility>

#include "proto/trace.h"

namespace troupe::sim {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

// For who replays a seed.
std::string one_line(std::string text) {
  std::ranges::replace(text, '\r', ';');
  std::ranges::replace(text, '\n', ' ');
  return text;
}

std::string shown(const redisReply& r) {
  if (r.type == REDIS_REPLY_INTEGER) return std::to_string(r.integer);
  if (r.type == REDIS_REPLY_NIL) return "nil";
  if (r.type != REDIS_REPLY_ARRAY) return {r.str, r.len};
  std::string all = "[";
  for (size_t i = 0; i < r.elements; ++i) all += shown(*r.element[i]) + ' ';
  return all + ']';
}

}  // namespace

const redisReply* answer::last() const {
  return replies.size() == commands ? replies.back().get() : nullptr;
}

answer::fate answer::outcome() const {
  const auto* const r = last();
  if (r == nullptr) return fate::unknown;
  if (r->type != REDIS_REPLY_ERROR) return fate::done;
  return std::string_view(r->str, r->len).starts_with("UNKNOWN") ? fate::unknown : fate::refused;
}

redis_client::~redis_client() { hang_up(); }

void redis_client::ask(const std::string& lines, duration patience, listener done) {
  ++asked_;
  answer_ = {};
  unsent_.clear();
  for (const char c : lines + '\n') {
    if (c == '\n') {
      ++answer_.commands;
      unsent_ += '\r';
    }
    unsent_ += c;
  }
  patience_ = patience + gateways_.slow();
  done_ = std::move(done);
  begin();
}

void redis_client::listen(const std::string& lines, size_t replies, duration patience,
                          const listener& done) {
  ask(lines, patience, [this, done](const answer& a) {
    hang_up();
    done(a);
  });
  answer_.commands = replies;
}

// What was put off is not done when the commands have their answer.
void redis_client::soon(duration after, void (redis_client::*what)()) {
  later_(after, [this, what, now = asked_] {
    if (now == asked_) (this->*what)();
  });
}

// The commands have not been sent until there is a connection.
void redis_client::begin() {
  if (connection_ && (!connection_->is_open() || !gateways_.alive(node_))) hang_up();
  if (!connection_) {
    auto [node, fresh] = gateways_.connect(chance_.one_of(nodes_), [this] { fetch_soon(); });
    if (!fresh)
      return soon(chance_.between(milliseconds(1), milliseconds(20)), &redis_client::begin);
    node_ = node;
    connection_ = std::move(fresh);
    replies_ = {};
  }
  answer_.asked = gateways_.now();
  TROUPE_EVENT(debug) << "SIM redis client " << number_ << " at n" << node_.id << " asks "
                      << one_line(unsent_);
  soon(chance_.between(microseconds(50), milliseconds(2)), &redis_client::carry);
  soon(patience_, &redis_client::give_up);
}

// The commands may arrive in several pieces.
void redis_client::carry() {
  if (!gateways_.alive(node_)) return give_up();
  const size_t some = chance_.chance(0.9) ? unsent_.size() : chance_.between(1, unsent_.size());
  const auto piece = unsent_.substr(0, some);
  unsent_.erase(0, some);
  if (!unsent_.empty())
    soon(chance_.between(microseconds(50), milliseconds(2)), &redis_client::carry);
  connection_->send(piece);
}

void redis_client::fetch_soon() {
  if (std::exchange(fetches_, true)) return;
  later_(chance_.between(microseconds(50), milliseconds(2)), [this] {
    fetches_ = false;
    if (connection_) fetch();
  });
}

void redis_client::fetch() {
  if (!gateways_.alive(node_)) return give_up();
  replies_.feed(connection_->take());
  while (auto next = replies_.next()) answer_.replies.push_back(std::move(next));
  if (answer_.replies.size() >= answer_.commands)
    finish();
  else if (!connection_->is_open())
    give_up();
}

void redis_client::give_up() {
  hang_up();
  finish();
}

void redis_client::finish() {
  if (!done_) return;
  ++asked_;
  answer_.came = gateways_.now();
  const auto* const last = answer_.last();
  TROUPE_EVENT(debug) << "SIM redis client " << number_ << " at n" << node_.id << " gets "
                      << (last == nullptr ? "no answer" : shown(*last));
  // Another node may know the leader.
  if (answer_.outcome() != answer::fate::done && chance_.chance(0.5)) hang_up();
  std::exchange(done_, nullptr)(std::exchange(answer_, {}));
}

void redis_client::hang_up() {
  if (connection_) std::exchange(connection_, nullptr)->hang_up();
}

}  // namespace troupe::sim
