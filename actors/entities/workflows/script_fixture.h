// A workflow whose function each test sets: in entity_world, and at two replicas.
#pragma once

#include <gmock/gmock.h>

#include "actors/entities/outcomes_fixture.h"
#include "actors/entities/program/attempt_changes.h"
#include "actors/workflow.h"

namespace flows {

using namespace std::chrono_literals;
using samples::add;
using samples::counter;

struct pay {
  using result = int64_t;
  int64_t cents = 0;
  friend auto inspect(auto& f, pay& t) { return TROUPE_FIELDS(f, t.cents); }
};
struct approve {
  static constexpr bool may_start_run = true;
  std::string by;
  friend auto inspect(auto& f, approve& m) { return TROUPE_FIELDS(f, m.by); }
};

struct progress {
  std::string text;
  friend auto inspect(auto& f, progress& m) { return TROUPE_FIELDS(f, m.text); }
};
struct fetch {
  using result = std::string;
  uint32_t bytes = 0;
  friend auto inspect(auto& f, fetch& t) { return TROUPE_FIELDS(f, t.bytes); }
};

// Each test sets its function.
struct script {
  using tasks = troupe::types<pay, fetch>;
  using messages = troupe::types<approve, progress>;
  static constexpr size_t shard_count = 4;
  static constexpr std::chrono::days result_retention{30};
  static inline std::function<std::string(troupe::flow<script>&, int64_t)> function;
  int64_t n = 0;
  std::string padding = {};

  std::string run(troupe::flow<script>& w) const { return function(w, n); }
  friend auto inspect(auto& f, script& s) { return TROUPE_FIELDS(f, s.n, s.padding); }
};
using flow = troupe::flow<script>;
using scripts = troupe::workflow<script>;

using testing::HasSubstr;
using troupe::cancel_workflow;

class workflows_test : public testing::Test {
 protected:
  std::string ask(auto m, const std::string& key = "a") {
    const auto done = world_.ask<scripts>(key, std::move(m));
    return done ? result(key) : troupe::to_text(done.error());
  }
  std::string start(decltype(script::function) function, int64_t n = 0) {
    script::function = std::move(function);
    return ask(script{n});
  }
  std::string result(const std::string& key = "a") {
    const auto r = world_.ask<scripts>(key, troupe::workflow_result{});
    if (r) return *r;
    return r.error() == troupe::raft_errc::not_ready ? "open" : troupe::to_text(r.error());
  }
  std::string after(std::chrono::milliseconds time) {
    world_.advance(time);
    return result();
  }
  size_t run_payments() {
    return world_.run_tasks<pay>([this](const pay& t) {
      if (t.cents == 0) throw std::runtime_error("declined");
      return paid_ += t.cents;
    });
  }
  size_t run_fetches() {
    return world_.run_tasks<fetch>([](const fetch& t) { return std::string(t.bytes, 'f'); });
  }
  int64_t total(const std::string& key) { return *world_.ask<counter>(key, samples::get{}); }

  troupe::entity_world<counter, scripts> world_;
  int64_t paid_ = 0;
};

// For tests that do what a courier or an operator does.
class replicas_test : public troupe::entity_detail::outcomes_test {
 protected:
  using shard_request = troupe::entity_detail::shard_request;
  using wanted_tasks = troupe::entity_detail::wanted_tasks;
  using task_batch = troupe::entity_detail::task_batch;
  using due_task = troupe::entity_detail::due_task;

  replicas_test() {
    leader_ = troupe::machine_of_entities<counter, scripts>();
    follower_ = machine_on<counter, scripts>(disk_);
    members_.cluster = troupe::cluster_version::newest;
  }
  static troupe::type_hash payments() {
    return troupe::id_of<troupe::entity_detail::task_of<scripts, pay>>();
  }
  std::string command(shard_request what, const auto& payload) {
    return propose({for_shard(what), troupe::codec::encode(payload)});
  }
  std::string start(decltype(script::function) function, const std::string& key = "a") {
    script::function = std::move(function);
    write(to<scripts>(key, script{}));
    return result(key);
  }
  std::string result(const std::string& key = "a") {
    const auto bytes = query(to<scripts>(key, troupe::workflow_result{}));
    if (bytes == troupe::error_result(troupe::open_run_error())) return "open";
    return troupe::value_in_result<std::string>(bytes).value_or(text_of(bytes));
  }
  std::string report(const std::string& key = "a") {
    return query(troupe::bytes_of(
        {for_shard(shard_request::entity),
         troupe::codec::encode(std::pair<std::string, std::string>("script", key))}));
  }
  task_batch ask_leader(const wanted_tasks& asked = {{{payments(), 100'000}}}) {
    troupe::frames results;
    leader_->query(
        troupe::bytes_of({for_shard(shard_request::due_tasks), troupe::codec::encode(asked)}),
        results);
    return troupe::value_in_result<task_batch>(*results.begin()).value();
  }
  // Without a value it is the error of the last attempt.
  void end(const due_task& task, std::optional<int64_t> value) {
    const auto bytes = value ? troupe::result_with(*value)
                             : troupe::error_result(troupe::http_error(402, "declined"));
    command(shard_request::task_results,
            troupe::entity_detail::task_reports{{{task.agenda_id, 0, bytes, 0, true}}});
  }
  void deliver_calls() {
    deliver_all(troupe::entity_detail::shard_description<counter, scripts>());
  }
};

}  // namespace flows
