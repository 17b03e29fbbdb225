// Two replicas of one shard whose log has outcomes, without a cluster. The follower begins on a
// fake disk, so each test also compares the two kinds of store.
#pragma once

#include <memory>
#include <random>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "actors/command_format.h"
#include "actors/entities/hosted_shard.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/entities/replica/shard_draft.h"
#include "actors/entities/sample_entities.h"
#include "actors/entities/store/fake_disk.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/call_courier.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace samples::outcomes {

inline int runs_of_user_code = 0;

// The second release appends a field, and migrates.
template <int Release>
struct lottery {
  static constexpr const char* log_name = "lottery";
  static constexpr troupe::version_range versions{0, Release - 1};
  using messages = troupe::types<add, get>;
  int64_t drawn = 0, refunds = 0;
  std::unordered_map<int64_t, uint64_t> tickets;

  // Sells so many tickets, and draws a number.
  int64_t on(const add& m) {
    static std::random_device rng;
    for (int64_t i = 0; i < m.n; ++i) tickets[rng()] = rng();
    if (m.n < 0) ++refunds;
    return drawn = rng();
  }
  int64_t on(const get& /*m*/) const { return drawn; }
  void migrate(uint64_t /*to*/) {
    if (tickets.size() == 13) throw std::runtime_error("unlucky");
    drawn = -drawn;
  }

  friend auto inspect(auto& f, lottery& l) {
    ++runs_of_user_code;
    if constexpr (Release == 1) TROUPE_TRANSIENT(f, l.refunds);
    if constexpr (Release == 1)
      return TROUPE_FIELDS(f, l.drawn, l.tickets);
    else
      return TROUPE_FIELDS(f, l.drawn, l.tickets, l.refunds);
  }
};

// It lists no response. Its handler for one throws when it has had more responses than plans.
struct buyer {
  using messages = troupe::types<plan, get>;
  static constexpr size_t shard_count = 4;
  int64_t open = 0;

  int64_t on(const plan& p, troupe::entity_effects<buyer>& fx) {
    for (const auto& key : p.to) fx.call<counter>(key, add{p.pay});
    if (p.erases) fx.erase();
    return ++open;
  }
  int64_t on(const get& /*m*/) const { return open; }
  void on(const troupe::response<add, int64_t>& r) {
    if (open-- == 0) throw std::runtime_error(r.is_handler_error() ? "declined" : "not delivered");
  }

  friend auto inspect(auto& f, buyer& b) { return TROUPE_FIELDS(f, b.open); }
};

}  // namespace samples::outcomes

namespace troupe::entity_detail {

using samples::add;
using samples::counter;
using samples::get;
using samples::plan;
using samples::outcomes::buyer;
using samples::outcomes::lottery;
using texts = std::vector<std::string>;

class outcomes_test : public testing::Test {
 protected:
  static constexpr size_t share = entity_write::max_waiting_calls / counter::shard_count;

  outcomes_test() { compat::register_types(); }
  void TearDown() override { EXPECT_EQ(digest_at(*leader_), digest_at(*follower_)); }

  static uint64_t digest_at(machine& m) {
    for (const auto source = m.begin_digest();;)
      if (const auto digest = source->next()) return digest->value;
  }
  static std::string text_of(std::string_view result) {
    if (result == postponed_result()) return "postponed";
    const auto number = value_in_result<int64_t>(result);
    return number ? std::to_string(*number) : to_text(error_in(result));
  }
  template <class E = counter>
  static std::string to(const std::string& key, auto m) {
    return entry_for_entity<E>(key, std::move(m));
  }
  static std::string calls_of(uint64_t id, const std::string& key, auto m) {
    const auto call = entry_of(request_to<counter, decltype(m)>{key, {1, "x"}, m});
    return bytes_of({own_request::calls{},
                     codec::encode(types_envelope{.source = 1, .messages = {{id, call}}})});
  }

  // Logs any decisions, and returns the work that was due and the replacements.
  frames evaluate(const texts& entries) {
    members_.descriptions[node_id(2)] = follower_->format()->description();
    frames commands;
    for (const auto& entry : entries) commands.add(entry);
    for (;;) {
      const auto result = hooks_of(*leader_).evaluate_outcomes({now_}, members_, commands);
      frames logged;
      logged.add(result.decision.empty() ? result.due_work : result.decision);
      logged.add_all(result.replacements);
      if (result.decision.empty()) return logged;
      commit(logged);
    }
  }
  // Applies the entries at both replicas, and returns the bytes of their results.
  frames apply(frames_view entries) {
    frames results;
    for (auto* replica : {follower_.get(), leader_.get()}) {
      results.clear();
      replica->set_time(now_);
      replica->apply(next_, entries, results);
    }
    next_ += entries.size();
    return results;
  }
  texts commit(frames_view entries) {
    texts all;
    for (const auto result : apply(entries)) all.push_back(text_of(result));
    return all;
  }
  texts write_all(const texts& entries) {
    const auto results = commit(evaluate(entries));
    return {results.begin() + 1, results.end()};
  }
  std::string write(const std::string& entry) { return write_all({entry}).front(); }
  void pass(uint64_t ms) {
    now_ += ms;
    while (leader_->due() && leader_->due() <= now_) write_all({});
  }
  // The same without an outage: the leader evaluates whenever work is due. Returns how often.
  int serve(uint64_t ms) {
    const auto end = now_ + ms;
    int batches = 0;
    for (; leader_->due() && leader_->due() <= end; ++batches) {
      now_ = std::max(now_, leader_->due());
      write_all({});
    }
    now_ = end;
    return batches;
  }
  std::string query(const std::string& entry) {
    frames results;
    follower_->query(entry, results);
    return std::string(*results.begin());
  }
  template <class E = counter>
  std::string read(const std::string& key) {
    return text_of(query(to<E>(key, get{})));
  }
  // Returns the bytes of its result.
  virtual std::string propose(const own_entry& command) {
    const auto results = apply(evaluate({bytes_of(command)}));
    return std::string(*++results.begin());
  }
  call_batches poll() {
    const auto bytes = query(bytes_of({own_request::pending_calls{}}));
    return value_in_result<call_batches>(bytes).value_or(call_batches());
  }
  // Does what a call_courier does with one batch. Returns whether it would go on at once.
  bool deliver(const actor_description& program, const std::string& target,
               const call_batches::batch& batch, bool may_respond_late) {
    const types_envelope calls{.source = batch.caller,
                               .messages = batch.calls,
                               .target = may_respond_late ? takes_late_responses : ""};
    const auto result = propose({own_request::calls{}, codec::encode(calls)});
    const auto answer = value_in_result<types_envelope>(result);
    if (!answer) return result == postponed_result();
    const types_envelope responses{.messages = responses_to(program, batch.calls, *answer),
                                   .target = target};
    propose({own_request::responses{}, codec::encode(responses)});
    return true;
  }
  // The same, until no call waits or none gets through.
  void deliver_all(const actor_description& program) {
    for (bool has_progress = true; std::exchange(has_progress, false);) {
      const auto waiting = poll();
      for (const auto& [target, batch] : waiting.of_target)
        has_progress |= deliver(program, target, batch, waiting.takes_late_responses);
    }
  }
  // Does what `ctl fail-calls` does with one batch.
  refused_calls refuse(const call_batches::batch& batch) {
    const auto asked = calls_to_refuse::of(batch);
    return value_in_result<refused_calls>(
               propose({for_shard(shard_request::refuse_calls), codec::encode(asked)}))
        .value();
  }
  void fail_calls_to(const std::string& key) {
    const auto& target = group_of_shard(shard_of(key, 4));
    for (auto waiting = poll(); waiting.of_target.contains(target); waiting = poll()) {
      refuse(waiting.of_target[target]);
      deliver(shard_description<counter, buyer>(), target, waiting.of_target[target], false);
    }
  }
  entity_failures set_aside() {
    const auto bytes = query(bytes_of({for_shard(shard_request::set_aside_calls)}));
    return value_in_result<entity_failures>(bytes).value_or(entity_failures());
  }
  entity_failures failures() {
    return value_in_result<entity_failures>(query(bytes_of({own_request::failures{}})))
        .value_or(entity_failures());
  }
  // Without a disk, its entities are in memory.
  template <class... Es>
  static std::shared_ptr<machine> machine_on(std::shared_ptr<record_disk> disk,
                                             byte_count memory = MiB(1 << 20)) {
    const auto& program = shard_description<Es...>();
    const auto host = std::make_shared<shard_accounting>(program_of_shard(program));
    if (disk)
      host->memory.use_disk(std::move(disk), program_of_shard(program).shard_count(), memory);
    return machine_of_shard(program, "", host);
  }
  template <class... Es>
  absl::Status restart(std::shared_ptr<machine>& replica) {
    return restart_as(machine_on<Es...>(&replica == &follower_ ? disk_ : nullptr), replica);
  }
  absl::Status restart_as(std::shared_ptr<machine> next, std::shared_ptr<machine>& replica) const {
    next->set_version(members_.version);
    auto restored = next->restore(*replica->begin_snapshot());
    if (restored.ok()) replica = std::move(next);
    return restored;
  }
  void begin_lottery() {
    leader_ = machine_of_entities<lottery<1>>();
    follower_ = machine_on<lottery<1>>(disk_);
  }

  std::shared_ptr<fake_disk> disk_ = std::make_shared<fake_disk>();
  std::shared_ptr<machine> leader_ = machine_of_entities<counter, buyer>(),
                           follower_ = machine_on<counter, buyer>(disk_);
  command_format::readers members_{.has_all = true};
  log_time now_{1000};
  log_index next_{1};
};

}  // namespace troupe::entity_detail
