#include "actors/entities/local_shard.h"

#include <algorithm>
#include <stdexcept>

#include "absl/strings/str_cat.h"
#include "actors/entities/hosted_shard.h"
#include "actors/entities/program/attempt_changes.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/call_courier.h"
#include "actors/programs/typed_front.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/runtime/compat/type_ids.h"

namespace troupe::entity_detail {

std::shared_ptr<machine> machine_of_all_keys(const actor_description& program) {
  return machine_of_shard(program);
}

local_shard::local_shard(const actor_description& program, log_time start)
    : program_(program), machine_(machine_of_shard(program)), now_(start) {
  compat::register_types();  // errors need them on CAF 1.x
  machine_->set_version(machine_->supported_versions().newest);
  write("");  // logs the first decision
}

std::string local_shard::write(const std::string& entry) {
  const command_format::readers alone{.has_all = true,
                                      .version = machine_->supported_versions().newest,
                                      .cluster = cluster_version::newest};
  frames commands;
  commands.add(entry);
  for (;;) {
    const auto evaluated = hooks_of(*machine_).evaluate_outcomes({now_}, alone, commands);
    machine_->set_time(now_);
    for (const auto& own : {evaluated.decision, evaluated.due_work})
      if (!own.empty()) apply(own);
    if (evaluated.decision.empty()) return apply(*evaluated.replacements.begin());
  }
}

std::string local_shard::apply(std::string_view command) {
  frames one, results;
  one.add(command);
  machine_->apply(std::exchange(next_, next_.next()), one, results);
  return std::string(*results.begin());
}

std::string local_shard::read(const std::string& entry) {
  frames results;
  machine_->set_clock(now_);
  machine_->query(entry, results);
  return std::string(*results.begin());
}

std::string local_shard::ask(const std::string& entry,
                             const std::optional<std::string>& idempotency_key) {
  const bool is_read = own_entry_in(entry) || program_.types.is_read.at(type_of_entry(entry));
  const auto sent = idempotency_key && !is_read
                        ? idempotent_commands(program_.types).with_key(entry, *idempotency_key)
                        : entry;
  if (!sent) return error_result(make_error(raft_errc::invalid));
  auto result = is_read ? read(*sent) : write(*sent);
  deliver_calls();
  return result;
}

void local_shard::deliver_calls() {
  constexpr int max_passes = 100'000;
  const auto asked = bytes_of({own_request::pending_calls{}, codec::encode(wanted_calls())});
  for (int i = 0; i < max_passes; ++i) {
    const auto waiting = value_in_result<call_batches>(read(asked)).value_or(call_batches());
    if (waiting.of_target.empty() && !respond_to_cancelled()) return;
    for (const auto& [target, batch] : waiting.of_target)
      deliver(target, batch.caller, batch.calls);
  }
  throw std::runtime_error("the calls of the entities do not end");
}

// A shard responds to them in its next evaluation. Returns whether one may have been waiting.
bool local_shard::respond_to_cancelled() {
  const auto count = [this] {
    const auto asked = bytes_of({for_shard(shard_request::summary)});
    return value_in_result<shard_summary>(read(asked)).value_or(shard_summary()).responses;
  };
  const auto before = count();
  if (before != 0) write("");
  return count() < before;
}

void local_shard::deliver(const std::string& target, uint64_t caller,
                          const numbered_entries& calls) {
  const types_envelope sent{.source = caller, .messages = calls, .target = takes_late_responses};
  const auto result = write(bytes_of({own_request::calls{}, codec::encode(sent)}));
  const auto answer = value_in_result<types_envelope>(result);
  if (!answer) throw std::runtime_error("a call is not delivered: " + to_text(error_in(result)));
  const types_envelope responses{.messages = responses_to(program_, calls, *answer),
                                 .target = target};
  write(bytes_of({own_request::responses{}, codec::encode(responses)}));
}

size_t local_shard::run_tasks(type_hash task, const worker& work) {
  const auto& program = program_of_shard(program_);
  wanted_tasks asked;
  for (const auto& [id, m] : program.messages())
    if (m.task == task) asked.wanted[id] = UINT64_MAX;
  const auto due = value_in_result<task_batch>(
                       read(bytes_of({for_shard(shard_request::due_tasks), codec::encode(asked)})))
                       .value_or(task_batch())
                       .due;
  size_t count = 0;
  for (const auto& t : due) {
    // The response to an earlier one may have cancelled it.
    const attempt_changes begin{{{t.agenda_id, t.failed_attempts}}};
    const auto receipt =
        write(bytes_of({for_shard(shard_request::task_attempts), codec::encode(begin)}));
    if (!value_in_result<attempt_receipt>(receipt).value_or(attempt_receipt()).refused.empty())
      continue;
    ++count;
    const auto m = program.address(t.entry).value();
    const task_reports report{
        {{t.agenda_id, t.failed_attempts, work(m.from.key, m.wrapped()), 0, true}}};
    write(bytes_of({for_shard(shard_request::task_results), codec::encode(report)}));
    deliver_calls();
  }
  return count;
}

std::vector<std::string> local_shard::failures() {
  std::vector<std::string> lines;
  for (const own_request::any& query :
       {own_request::any(own_request::failures{}),
        own_request::any(for_shard(shard_request::set_aside_calls))}) {
    const auto found = value_in_result<entity_failures>(read(bytes_of({query}))).value();
    for (const auto& f : found.oldest)
      lines.push_back(absl::StrCat(f.type, " '", f.key, "': ", f.error));
  }
  return lines;
}

void local_shard::advance_to(log_time end) {
  for (auto due = machine_->due(); due && due <= end; due = machine_->due()) {
    now_ = std::max(now_, due);
    write("");  // any evaluation fires the due timers
    deliver_calls();
  }
  now_ = std::max(now_, end);
}

}  // namespace troupe::entity_detail
