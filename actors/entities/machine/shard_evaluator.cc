#include "actors/entities/machine/shard_evaluator.h"

#include <utility>
#include <vector>

#include "actors/entities/leader/attempt_evaluation.h"
#include "actors/entities/leader/bulk_change.h"
#include "actors/entities/leader/evaluation.h"
#include "actors/entities/leader/first_attempts.h"
#include "actors/entities/leader/run_notices.h"
#include "actors/entities/leader/task_evaluation.h"
#include "actors/entities/machine/batch_prefetch.h"
#include "actors/entities/outside/entity_import.h"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

bool have_same_effect(const command_format::readers& a, const command_format::readers& b) {
  const auto fields = [](const auto& r) {
    return std::tie(r.has_all, r.may_switch, r.version, r.founding, r.cluster, r.descriptions);
  };
  return fields(a) == fields(b);
}

// Why an operator must not drop this event; null if it may go.
const char* reason_to_keep(const shard_program& program, const addressed_message& m) {
  if (!m.is(entity_message::kind::timer) || !program.at(m.to.type).is_workflow) return nullptr;
  const auto what =
      codec::decode_stored<workflow_timer>(m.wrapped()).value_or(workflow_timer()).what;
  if (what == workflow_timer::purpose::erase)
    return "that timer only erases a run that has ended, which would otherwise stay for ever";
  if (what == workflow_timer::purpose::resume)
    return "that timer only resumes a run, which would otherwise never end: use `ctl abandon`";
  return nullptr;
}

// A timer or a response that waits for its retry is dropped, and a task gets an error.
std::string cancel_held(outcome_maker& maker, uint64_t agenda_id) {
  const auto& store = maker.draft().store();
  if (!store.asked().is_held()) return result_with(uint64_t{0});
  if (!store.asked().timers().all().contains(agenda_id))
    return task_evaluation(maker).fail(agenda_id);
  const auto m = store.pending(agenda_id);
  if (!maker.draft().is_pending(agenda_id, m)) return result_with(uint64_t{0});
  if (const auto* why = reason_to_keep(store.program(), m))
    return error_result(make_error(raft_errc::invalid, why));
  maker.add_outcome(
      {.entity = m.to, .event = event_end{m.is(entity_message::kind::timer), m.id, agenda_id}});
  notify_run(maker, m.to, {workflow_timer::purpose::timer_dropped, m.id});
  return result_with(uint64_t{1});
}

std::string abandon_run(outcome_maker& maker, const std::string& type, const std::string& key) {
  const auto refuse = [](raft_errc code, std::string_view why) {
    return error_result(make_error(code, std::string(why)));
  };
  const auto& program = maker.draft().program();
  const auto id = program.type_named(type);
  if (!id.ok()) return refuse(raft_errc::invalid, std::string(id.status().message()));
  if (!program.at(*id).is_workflow) return refuse(raft_errc::invalid, type + " is no workflow");
  if (maker.draft().store().content().is_frozen)
    return refuse(raft_errc::not_ready, "an operator has frozen the entities");
  const auto why = notify_run(maker, {*id, key}, {workflow_timer::purpose::abandon});
  return why.empty() ? result_with(uint64_t{1}) : refuse(raft_errc::invalid, why);
}

}  // namespace

// Those of one evaluation.
struct shard_evaluator::evaluations {
  std::string_view finish_entry(std::string result) {
    if (commands_left == 0) begin_first_attempts(maker, offer);
    return maker.finish_entry(std::move(result));
  }

  outcome_maker& maker;
  evaluation messages;
  const attempt_offer& offer;
  size_t commands_left = 0;  // after the one that is evaluated
  task_evaluation tasks{maker};
  entity_import imports{maker};
};

void shard_evaluator::start_over() {
  encoder_ = nullptr;
  due_work_ = {};
  cache_.clear();
}

evaluated_commands shard_evaluator::evaluate(machine::moment now,
                                             const command_format::readers& members,
                                             frames_view commands) {
  prepare_encoder(members);
  // Making the encoder, filtering and running a handler may each lead to a decision.
  const auto& decision = encoder_->decision();
  const auto filtered = decision.empty() ? encoder_->filter(commands) : std::nullopt;
  evaluated_commands result;
  if (decision.empty()) result = outcomes_of(now, filtered ? filtered->view() : commands);
  if (decision.empty()) {
    TROUPE_CHECK(result.replacements.size() == commands.size(), "each command has one replacement");
    return result;
  }
  result = {.decision = decision};
  start_over();  // since the leader may drop the decision
  return result;
}

void shard_evaluator::prepare_encoder(const command_format::readers& members) {
  if (encoder_ && have_same_effect(members, members_)) return;
  members_ = members;
  members_.decision = library_.agreed ? library_.agreed->command() : "";
  encoder_ = std::make_unique<outcome_encoder>(store_.program(), members_);
  // The new members may be able to read a state that could not be logged before.
  store_.begin_migrations();
}

// It stops at a decision.
evaluated_commands shard_evaluator::outcomes_of(machine::moment now, frames_view commands) {
  TROUPE_CHECK(store_.has_outcomes(), "the first evaluation of a shard makes only a decision");
  prefetch_for_requests(store_, commands);
  outcome_maker maker(store_, cache_, *encoder_, turns_, now, memory_.measure());
  // The pass is taken out, so that the next one starts afresh after an exception.
  auto pass = std::exchange(due_work_, {});
  incoming_calls incoming(maker);
  pass.run(maker, incoming);
  evaluations p{maker, {maker, incoming, library_.keys}, offer_, commands.size()};
  evaluated_commands result;
  if (maker.has_steps()) result.due_work = p.finish_entry("");
  envelope_.close();
  for (const auto command : commands) {
    if (maker.has_decided()) break;
    --p.commands_left;
    add_replacement(p, command, result.replacements);
  }
  pass.on_evaluated(maker);
  due_work_ = std::move(pass);
  return result;
}

// Adds the command's outcome, or the command itself if it runs no handler.
void shard_evaluator::add_replacement(evaluations& p, std::string_view command, frames& into) {
  const translator unchanged;
  const bool is_described = envelope_.take_message();
  const auto& to_own = is_described ? envelope_.to_own() : unchanged;
  p.maker.set_sender(is_described ? &envelope_.to_sender() : nullptr);
  const auto add_outcome_of_request = [&](std::string result) {
    const auto outcome = p.finish_entry(std::move(result));
    p.messages.on_request_logged(outcome.size());
    into.add(outcome);
  };
  const auto entry = parse_entry(command);
  if (!entry) return into.add(command);
  const auto own = own_entry_in(*entry);
  if (!own) return add_outcome_of_request(p.messages.request(*entry, to_own));
  if (const auto* keyed = own->as<own_request::idempotent>())
    return add_outcome_of_request(p.messages.idempotent(own->payload, keyed->window_ms, to_own));
  if (auto result = evaluate_own(p, *own)) return into.add(p.finish_entry(*std::move(result)));
  into.add(command);
}

// These two return the entry's result, or nullopt if it runs no handler and is logged as it is.
std::optional<std::string> shard_evaluator::evaluate_own(evaluations& p, const own_entry& entry) {
  if (const auto what = shard_request_in(entry)) return evaluate_command(p, *what, entry);
  if (const auto* pause = entry.as<own_request::pause_calls>()) p.messages.on_pause(pause->ms != 0);
  if (const auto* held = entry.as<own_request::cancel_held>())
    return cancel_held(p.maker, held->id);
  if (entry.is<own_request::fail_calls>())
    return error_result(make_error(
        raft_errc::invalid, "only its target can fail a call of an entity; use a newer ctl"));
  if (!entry.has_envelope() ||
      !envelope_.open(entry, store_.program().description().types, store_.founding()))
    return std::nullopt;
  if (entry.is<own_request::types>()) return envelope_.answer();
  if (entry.is<own_request::calls>())
    return p.messages.calls(
        envelope_.content(), envelope_.to_own(),
        value_in_result<types_envelope>(envelope_.answer()).value_or(types_envelope()));
  if (envelope_.content().messages.empty()) return std::nullopt;
  return p.messages.responses(envelope_.content(), envelope_.to_own());
}

std::optional<std::string> shard_evaluator::evaluate_command(evaluations& p, shard_request what,
                                                             const own_entry& entry) {
  const auto field = entry.as<own_request::other>()->field;
  switch (what) {
    case shard_request::outcomes:
      return error_result(make_error(raft_errc::invalid, "only a leader approves"));
    case shard_request::retry_failures:
      store_.begin_migrations();
      return p.messages.end_failures(std::nullopt);
    case shard_request::drop_failure:
      return p.messages.end_failures(field);
    case shard_request::refuse_calls:
      return p.messages.refuse_calls(payload_of<calls_to_refuse>(entry));
    case shard_request::task_results:
      return p.tasks.take_reports(payload_of<task_reports>(entry));
    case shard_request::task_attempts:
      return attempt_evaluation(p.maker).take(payload_of<attempt_changes>(entry));
    case shard_request::retry_tasks:
      return p.tasks.end_backoffs();
    case shard_request::fail_task:
      return p.tasks.fail(entry.payload);
    case shard_request::abandon_run: {
      const auto [type, key] = payload_of<std::pair<std::string, std::string>>(entry);
      return abandon_run(p.maker, type, key);
    }
    case shard_request::change_many:
      return change_many(p.maker, payload_of<bulk_change>(entry));
    case shard_request::import_lines:
      return result_with(p.imports.add(payload_of<std::vector<std::string>>(entry)));
    case shard_request::freeze:
      p.maker.add_step(freeze_step{field != 0});
      return result_with(field);
    default:
      return std::nullopt;
  }
}

}  // namespace troupe::entity_detail
