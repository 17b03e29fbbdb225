#include "actors/replicated/entities/shard_machine.h"

#include <stdexcept>
#include <utility>

#include "actors/replicated/actor_machine.h"
#include "actors/replicated/entities/due_work.h"
#include "actors/replicated/entities/entity_import.h"
#include "actors/replicated/entities/entity_report.h"
#include "actors/replicated/entities/evaluation.h"
#include "actors/replicated/entities/shard_feed.h"
#include "actors/replicated/entities/shard_state.h"
#include "actors/replicated/entities/shard_tasks.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// The payload of own_request::members, if the commands begin with the opening of an evaluation.
std::optional<std::string_view> members_in(frames_view commands) {
  const auto entry = commands.size() >= 2 ? parse_entry(*commands.begin()) : std::nullopt;
  const auto own = entry ? own_entry_in(*entry) : std::nullopt;
  return own && own->is<own_request::members>() ? std::optional(own->payload) : std::nullopt;
}

// Whether the step leaves a timer or call of a retired type.
bool has_retired_effect(const outcome_entry::step& step) {
  const auto* o = std::get_if<entity_outcome>(&step);
  const auto is_retired = [](const entity_effect& e) { return !e.schema.empty(); };
  return o != nullptr && (std::ranges::any_of(o->effects, is_retired) ||
                          (o->event && o->event->retry && is_retired(*o->event->retry)));
}

// A malformed payload asks for nothing.
template <class T>
T payload_of(const own_entry& entry) {
  return codec::decode<T>(entry.payload).value_or(T());
}

template <class T>
std::string result_or_error(const absl::StatusOr<T>& made) {
  if (made.ok()) return result_with(*made);
  return error_result(
      make_error(absl::IsUnavailable(made.status()) ? raft_errc::not_ready : raft_errc::invalid,
                 std::string(made.status().message())));
}

struct evaluation_parts {
  outcome_maker& maker;
  evaluation messages;
  task_evaluation tasks{maker};
  entity_import imports{maker};
};

class shard_machine final : public actor_machine {
 public:
  // `owned` points to `state`.
  shard_machine(shard_state& state, std::unique_ptr<erased_state> owned,
                std::shared_ptr<shard_accounting> shared)
      : actor_machine(std::move(owned)), shard_(state), shared_(std::move(shared)) {
    store_.attach(library().asked, shared_->metrics);
  }
  shard_machine(const shard_machine&) = delete;
  shard_machine& operator=(const shard_machine&) = delete;
  ~shard_machine() override {
    shared_->memory.add(-counted_bytes_);
    for (const auto& [type, usage] : counted_) shared_->metrics.replace_usage(type, usage, {});
  }

  void evaluate(moment now, frames_view commands, frames& replacements) override;
  absl::Status restore(snapshot_source& from) override;
  std::optional<operations> operation_counts() const override;

  void apply(log_index first, frames_view commands, frames& results) override {
    actor_machine::apply(first, commands, results);
    applied_commands_ += commands.size();
    count_usage();
  }
  void set_version(machine_version now) override {
    actor_machine::set_version(now);
    store_.set_version(now);
  }
  void set_time(log_time now) override {
    if (!store_.logs_outcomes()) return actor_machine::set_time(now);
    advance_time(now);
    for (auto& [type, table] : store_.content().tables) table.changes().expire(now);
    if (used_bytes() != counted_bytes_) count_usage();
  }
  void set_clock(log_time now) override {
    actor_machine::set_clock(now);
    shard_.set_clock(now);
  }
  log_time due() const override {
    return store_.logs_outcomes() ? earlier_of(due_work_.due(store_), library().keys.due())
                                  : actor_machine::due();
  }
  // A later program would replay the requests in its own way, and the outcomes would not fit.
  log_index unreadable_up_to() const override {
    return std::max(actor_machine::unreadable_up_to(), log_index(store_.content().requests_up_to));
  }

 private:
  void on_decision(const agreed_types& agreed, log_index at) override;
  std::string apply_outcomes(std::string_view payload) override;
  entity_version_ranges entity_versions_in_use() const override;
  entity_failures failures() const override;
  std::string answer_as_shard(const own_entry& query) const override;
  void on_founding(uint64_t founding) override { store_.set_founding(founding); }

  frames make_outcomes(moment now, frames_view commands);
  std::optional<std::string> evaluate_own(evaluation_parts& parts, const own_entry& entry);
  void begin_migrations() {
    for (auto& [type, table] : store_.content().tables) table.begin_migration();
  }
  int64_t used_bytes() { return static_cast<int64_t>(store_.bytes() + library().keys.bytes()); }
  void count_usage();

  shard_state& shard_;
  shard_store& store_ = shard_.store();
  const std::shared_ptr<shard_accounting> shared_;
  int64_t counted_bytes_ = 0;
  std::map<type_hash, type_usage> counted_;
  uint64_t applied_commands_ = 0;
  outcome_entry applied_entry_;  // kept for the memory of its steps
  // The rest is for evaluations, and no part of the state.
  std::unique_ptr<outcome_encoder> encoder_;
  std::string members_;  // for which the encoder was made
  open_envelope envelope_;
  due_work due_work_;
  turns turns_;
};

// -- at the leader --------------------------------------------------------------------------------

void shard_machine::evaluate(moment now, frames_view commands, frames& replacements) {
  const auto members = members_in(commands);
  if (!members) return replacements.add_all(commands);
  take_front(commands, 2);
  if (!encoder_ || members_ != *members) {
    encoder_ = nullptr;
    members_ = *members;
    auto readers = readers_in(members_);
    if (readers.cluster < cluster_version::outcomes)
      throw std::invalid_argument("the opening is malformed");
    if (const auto& agreed = library().agreed) readers.decision = agreed->command();
    encoder_ = std::make_unique<outcome_encoder>(store_.program(), std::move(readers));
    envelope_ = {};  // its answer has the founding id
    // The new members may be able to read a state that could not be logged before.
    begin_migrations();
  }
  // Making the encoder, filtering and running a handler may each lead to a decision.
  const auto& decision = encoder_->decision();
  const auto filtered = decision.empty() ? encoder_->filter(commands) : std::nullopt;
  frames outcomes;
  if (decision.empty()) outcomes = make_outcomes(now, filtered ? filtered->view() : commands);
  replacements.add(decision);
  if (decision.empty()) return replacements.add_all(outcomes);
  replacements.add({});  // for the due work
  for (size_t i = 0; i < commands.size(); ++i) replacements.add({});
  // The leader may drop the decision, so the next evaluation starts from the applied state.
  encoder_ = nullptr;
  due_work_ = {};
}

// Returns the work that was due, and then a replacement for each command. It stops at a decision.
frames shard_machine::make_outcomes(moment now, frames_view commands) {
  outcome_maker maker(store_, *encoder_, turns_, now, shared_->memory.free_bytes());
  frames made;
  // The pass is taken out, so that the next one starts afresh after an exception.
  auto pass = std::exchange(due_work_, {});
  incoming_calls incoming(maker);
  pass.run(maker, incoming);
  made.add(maker.has_steps() ? maker.finish_entry("") : "");
  evaluation_parts parts{maker, {maker, incoming, library().keys}};
  auto& e = parts.messages;
  const translator unchanged;
  envelope_.count = 0;
  for (const auto command : commands) {
    if (maker.has_decided()) break;
    const bool is_described = envelope_.count > 0;
    if (is_described) --envelope_.count;
    const auto entry = parse_entry(command);
    const auto own = entry ? own_entry_in(*entry) : std::nullopt;
    const auto* keyed = own ? own->as<own_request::idempotent>() : nullptr;
    if (entry && (!own || keyed != nullptr)) {
      const auto& to_own = is_described ? envelope_.to_own : unchanged;
      const auto outcome = maker.finish_entry(
          own ? e.idempotent(own->payload, keyed->window_ms, to_own) : e.request(*entry, to_own));
      e.on_request_logged(outcome.size());
      made.add(outcome);
    } else if (auto result = own ? evaluate_own(parts, *own) : std::nullopt) {
      made.add(maker.finish_entry(*std::move(result)));
    } else {
      made.add(command);
    }
  }
  pass.on_evaluated(maker.last_number());
  due_work_ = std::move(pass);
  return made;
}

// Returns the entry's result, or nullopt if it runs no handler and is logged as it is.
std::optional<std::string> shard_machine::evaluate_own(evaluation_parts& parts,
                                                       const own_entry& entry) {
  if (entry.is<own_request::task_results>())
    return parts.tasks.take_reports(payload_of<task_reports>(entry));
  if (entry.is<own_request::retry_tasks>()) return parts.tasks.end_backoffs();
  if (entry.is<own_request::fail_task>()) return parts.tasks.fail(entry.payload);
  if (entry.is<own_request::import_lines>())
    return result_with(parts.imports.add(payload_of<std::vector<std::string>>(entry)));
  if (const auto* freeze = entry.as<own_request::freeze>()) {
    parts.maker.add_step(freeze_step{freeze->is_on != 0});
    return result_with(freeze->is_on);
  }
  auto& e = parts.messages;
  if (const auto* pause = entry.as<own_request::pause_calls>()) e.on_pause(pause->ms != 0);
  if (entry.is<own_request::fail_calls>()) return e.fail_calls(std::string(entry.payload));
  if (entry.is<own_request::retry_failures>()) {
    begin_migrations();
    return e.end_failures(std::nullopt);
  }
  if (const auto* drop = entry.as<own_request::drop_failure>()) return e.end_failures(drop->id);
  if (!entry.has_envelope() || !open(entry, envelope_)) return std::nullopt;
  if (entry.is<own_request::types>()) return envelope_.answer;
  if (entry.is<own_request::calls>())
    return e.calls(envelope_.what, envelope_.to_own,
                   value_in_result<types_envelope>(envelope_.answer).value_or(types_envelope()));
  if (envelope_.what.messages.empty()) return std::nullopt;
  return e.responses(envelope_.what, envelope_.to_own);
}

// -- at every replica -----------------------------------------------------------------------------

void shard_machine::on_decision(const agreed_types& agreed, log_index at) {
  encoder_ = nullptr;
  if (agreed.cluster < cluster_version::outcomes) return;
  if (!store_.logs_outcomes() && shard_.has_seen_requests())
    store_.content().requests_up_to = at.value;
  store_.follow(agreed);
}

std::string shard_machine::apply_outcomes(std::string_view payload) {
  auto& entry = applied_entry_;
  if (auto whole = std::tie(entry);
      !codec::reader(payload).get_all(whole) || !store_.logs_outcomes())
    throw std::runtime_error("an outcome in the log cannot be read");
  auto& last_number = store_.content().last_number;
  if (!entry.begins_evaluation && entry.number != last_number + 1) return postponed_result();
  last_number = entry.number;
  if (std::ranges::any_of(entry.steps, has_retired_effect)) library().retired_at = 0;
  for (auto& step : entry.steps) std::visit([this](auto& s) { store_.apply(std::move(s)); }, step);
  if (entry.key) library().keys.add(*entry.key, entry.result, store_.asked().now());
  return std::move(entry.result);
}

absl::Status shard_machine::restore(snapshot_source& from) {
  TROUPE_TRY(actor_machine::restore(from));
  encoder_ = nullptr;
  due_work_ = {};
  if (const auto& agreed = library().agreed; agreed && store_.logs_outcomes()) {
    store_.follow(*agreed);
    store_.count_queues();
  }
  count_usage();
  return absl::OkStatus();
}

// -- for operators --------------------------------------------------------------------------------

std::optional<machine::operations> shard_machine::operation_counts() const {
  operations counted{.writes = applied_commands_};
  for (const auto& [type, table] : store_.content().tables) counted.keys += table.states().size();
  return counted;
}

entity_version_ranges shard_machine::entity_versions_in_use() const {
  entity_version_ranges used;
  if (const auto& agreed = library().agreed)
    for (const auto& [name, version] : agreed->entity_versions)
      used[name] = {store_.table_of(id_of_name(name))->oldest_stored_version(), version};
  return used;
}

void shard_machine::count_usage() {
  const auto bytes = used_bytes();
  shared_->memory.add(bytes - std::exchange(counted_bytes_, bytes));
  for (const auto type : store_.program().type_ids()) {
    type_usage now;
    if (const auto* table = store_.table_of(type))
      now = {std::ssize(table->states()), static_cast<int64_t>(table->bytes())};
    for (const auto& [task, queue] : store_.content().tasks.by_type())
      if (store_.program().messages().at(task).entity == type) now.tasks += std::ssize(queue);
    shared_->metrics.replace_usage(type, std::exchange(counted_[type], now), now);
  }
}

std::string shard_machine::answer_as_shard(const own_entry& query) const {
  if (query.is<own_request::due_tasks>()) return due_tasks(store_, payload_of<task_poll>(query));
  if (query.is<own_request::tasks>()) return list_tasks(store_);
  if (query.is<own_request::entity>()) {
    const auto [type, key] = payload_of<std::pair<std::string, std::string>>(query);
    return result_or_error(report_entity(store_, type, key));
  }
  if (!store_.logs_outcomes())
    return error_result(make_error(raft_errc::not_ready, "requires cluster version 5"));
  if (query.is<own_request::changes>())
    return result_or_error(changes_after(store_, payload_of<change_query>(query)));
  if (query.is<own_request::set_aside_calls>()) return result_with(list_set_aside(store_));
  if (query.is<own_request::summary>()) return result_with(summarize(store_));
  if (query.is<own_request::export_page>())
    return result_or_error(export_entities(store_, payload_of<export_query>(query)));
  if (query.is<own_request::check_import>())
    return result_with(check_import(store_, payload_of<std::vector<std::string>>(query)));
  return "";
}

entity_failures shard_machine::failures() const {
  const auto& c = store_.content();
  entity_failures found{c.index.failing.size()};
  for (const auto& [id, entity] : c.index.failing) {
    if (found.oldest.size() == entity_failures::max_listed) break;
    const auto& [type, key] = entity;
    found.oldest.push_back({id, type, key, c.errors.contains(id) ? c.errors.at(id) : "",
                            c.index.is_failing_timer({id_of_name(type), key}, id)});
  }
  return found;
}

}  // namespace

const shard_program& program_of(const actor_description& shard) {
  return dynamic_cast<shard_state&>(*shard.make_state()).store().program();
}

std::shared_ptr<machine> machine_of_shard(const actor_description& program,
                                          const std::string& group,
                                          std::shared_ptr<shard_accounting> shared) {
  auto state = program.make_state();
  auto& shard = dynamic_cast<shard_state&>(*state);
  shard.set_group(group);
  if (!shared) shared = std::make_shared<shard_accounting>(shard.store().program());
  return std::make_shared<shard_machine>(shard, std::move(state), std::move(shared));
}

}  // namespace troupe::entity_detail
