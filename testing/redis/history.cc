#include "testing/redis/history.h"

#include <string>

#include <xxhash.h>

namespace troupe::sim {
namespace {

// The client does not watch the list.
constexpr size_t unwatched = SIZE_MAX;

// The same as the transaction. Its writes depend on what it reads.
constexpr std::string_view script =
    "local n = redis.call('llen', KEYS[1]) "
    "for i, number in ipairs(ARGV) do "
    "redis.call('rpush', KEYS[1], number) redis.call('hset', KEYS[2], 'at' .. n + i, 1) end "
    "return {0, 0, redis.call('lrange', KEYS[1], 0, -1), redis.call('hlen', KEYS[2])}";

const char* name_of(read_mode mode) {
  switch (mode) {
    case read_mode::lease:
      return "lease";
    case read_mode::follower:
      return "follower";
    case read_mode::stale:
      return "stale";
    case read_mode::linearizable:
      break;
  }
  return "linearizable";
}

// What the client knows, in the oracle's words.
outcome outcome_of(const answer& a) {
  outcome o;
  if (a.outcome() == answer::fate::unknown) o.code = raft_errc::outcome_unknown;
  if (a.outcome() == answer::fate::refused) o.code = raft_errc::busy;
  return o;
}

// The second answer counts. If it is a refusal, the first try may have happened all the same.
void ask_twice(redis_client& who, const std::string& lines, duration patience,
               const redis_client::listener& done) {
  who.ask(lines, patience, [=, &who](const answer&) {
    who.ask(lines, patience, [done](const answer& a) {
      if (a.outcome() == answer::fate::refused) return done({.commands = a.commands});
      done(a);
    });
  });
}

}  // namespace

history::history(judge& observer, const std::vector<read_mode>& reads)
    : habit(observer),
      reads_(reads),
      truth_([this](const std::string& why) { require(false, why); }) {}

void history::begin(redis_client& who, std::function<void()> done) {
  const auto what = who.chance().below(5);
  if (what < 2) return write(who, unwatched, done);
  if (what == 2)
    watch(who, done);
  else
    read(who, done);
}

void history::write(redis_client& who, size_t watched, const then& done) {
  const auto op = truth_.begin_write(who.chance().between(1, 3));
  std::string numbers, fields;
  for (const auto number : truth_.commands_of(op)) {
    numbers += ' ' + std::to_string(number);
    fields += ' ' + std::to_string(number) + " 1";
  }
  const auto commands =
      "MULTI\nRPUSH log" + numbers + "\nHSET seen" + fields + "\nLRANGE log 0 -1\nHLEN seen\n";
  const auto end = [this, op, watched, done](const answer& a) {
    end_write(op, a, watched);
    done();
  };
  if (watched == unwatched && who.chance().chance(0.4))
    return who.ask("EVAL \"" + std::string(script) + "\" 2 log seen" + numbers, patience, end);
  if (watched != unwatched || who.chance().chance(0.7))
    return who.ask(commands + "EXEC", patience, end);
  const auto session = std::to_string(truth_.commands_of(op).front());
  ask_twice(who, commands + "SESSION " + session + " 1 EXEC", patience, end);
}

// Writes only if nobody else has written since the client read.
void history::watch(redis_client& who, const then& done) {
  who.ask("WATCH log\nLLEN log", patience, [this, &who, done](const answer& a) {
    const bool ready =
        a.outcome() == answer::fate::done && a.replies[0]->type == REDIS_REPLY_STATUS;
    if (!ready) return who.ask("UNWATCH", patience, [done](const answer&) { done(); });
    write(who, static_cast<size_t>(a.last()->integer), done);
  });
}

void history::end_write(oracle::operation op, const answer& a, size_t watched) {
  const size_t count = truth_.commands_of(op).size();
  auto o = outcome_of(a);
  const auto* const all = a.last();
  // The list was not what the client had seen.
  if (o.code == raft_errc::none && all->type == REDIS_REPLY_NIL) o.code = raft_errc::invalid;
  if (o.code != raft_errc::none) return truth_.end(op, o);
  const auto states = learn(list_in(all->element[2]));
  require(states.size() >= count, "a transaction does not see its own writes");
  if (states.size() < count) return;
  require(static_cast<size_t>(all->element[3]->integer) == states.size(),
          "a transaction happened in part");
  require(watched == unwatched || watched + count == states.size(),
          "a transaction happened although the watched list had changed");
  for (size_t i = states.size() - count; i < states.size(); ++i)
    o.results.add(encode_entry(states[i]));
  o.index = log_index(states.size());
  truth_.end(op, o);
  note_success(a);
}

void history::read(redis_client& who, const then& done) {
  const auto mode = who.chance().one_of(reads_);
  const auto op = truth_.begin_read(mode);
  who.ask(std::string("READ ") + name_of(mode) + " LRANGE log 0 -1", patience,
          [this, op, done](const answer& a) {
            end_read(op, a);
            done();
          });
}

void history::end_read(oracle::operation op, const answer& a) {
  auto o = outcome_of(a);
  if (o.code == raft_errc::none) {
    const auto states = learn(list_in(a.last()));
    o.results.add(encode_entry(states.empty() ? entry{} : states.back()));
  }
  truth_.end(op, o);
}

std::vector<entry> history::learn(const std::vector<std::string>& list) {
  std::vector<entry> states;
  entry now;
  for (const auto& number : list) {
    now = {now.position + 1, XXH3_64bits_withSeed(number.data(), number.size(), now.state)};
    states.push_back(now);
    if (now.position > truth_.applied())
      truth_.on_applied(log_index(now.position), std::stoull(number), now);
  }
  return states;
}

void history::inspect(const lists& left) {
  const auto op = truth_.begin_read();
  const auto states = learn(left("log"));
  outcome o;
  o.results.add(encode_entry(states.empty() ? entry{} : states.back()));
  truth_.end(op, o);
}

}  // namespace troupe::sim
