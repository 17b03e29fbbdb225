#include "actors/replicated/entities/shard_machine.h"

#include <stdexcept>
#include <utility>

#include "actors/replicated/actor_machine.h"
#include "actors/replicated/entities/due_work.h"
#include "actors/replicated/entities/entity_report.h"
#include "actors/replicated/entities/evaluation.h"
#include "actors/replicated/entities/shard_state.h"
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

class shard_machine final : public actor_machine {
 public:
  // `owned` points to `state`.
  shard_machine(shard_state& state, std::unique_ptr<erased_state> owned,
                std::shared_ptr<entity_memory> memory)
      : actor_machine(std::move(owned)), shard_(state), memory_(std::move(memory)) {
    store_.attach(library().asked);
  }
  shard_machine(const shard_machine&) = delete;
  shard_machine& operator=(const shard_machine&) = delete;
  ~shard_machine() override { memory_->add(-counted_bytes_); }

  void evaluate(moment now, frames_view commands, frames& replacements) override;
  absl::Status restore(snapshot_source& from) override;
  std::optional<operations> operation_counts() const override;

  void apply(log_index first, frames_view commands, frames& results) override {
    actor_machine::apply(first, commands, results);
    applied_commands_ += commands.size();
    count_memory();
  }
  void set_version(machine_version now) override {
    actor_machine::set_version(now);
    store_.set_version(now);
  }
  void set_time(log_time now) override {
    if (!store_.logs_outcomes()) return actor_machine::set_time(now);
    library().asked.set_time(now);
  }
  void set_clock(log_time now) override {
    actor_machine::set_clock(now);
    shard_.set_clock(now);
  }
  log_time due() const override {
    return store_.logs_outcomes() ? due_work_.due(store_) : actor_machine::due();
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
  entity_report report_of(std::string_view type_and_key) const override;

  frames make_outcomes(moment now, frames_view commands);
  std::optional<std::string> evaluate_own(evaluation& e, const own_entry& entry);
  void count_memory() {
    const auto bytes = static_cast<int64_t>(store_.bytes());
    memory_->add(bytes - std::exchange(counted_bytes_, bytes));
  }

  shard_state& shard_;
  shard_store& store_ = shard_.store();
  const std::shared_ptr<entity_memory> memory_;
  int64_t counted_bytes_ = 0;
  uint64_t applied_commands_ = 0;
  outcome_entry applied_entry_;  // kept for the memory of its steps
  // The rest is for evaluations, and no part of the state.
  std::unique_ptr<outcome_encoder> encoder_;
  std::string members_;  // for which the encoder was made
  open_envelope envelope_;
  due_work due_work_;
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
    for (auto& [type, table] : store_.content().tables) table.begin_migration();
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
  outcome_maker maker(store_, *encoder_, now, memory_->free_bytes());
  frames made;
  // The pass is taken out, so that the next one starts afresh after an exception.
  auto pass = std::exchange(due_work_, {});
  pass.run(maker);
  made.add(maker.has_steps() ? maker.finish_entry("") : "");
  evaluation e(maker);
  const translator unchanged;
  envelope_.count = 0;
  for (const auto command : commands) {
    if (maker.has_decided()) break;
    const bool is_described = envelope_.count > 0;
    if (is_described) --envelope_.count;
    const auto entry = parse_entry(command);
    const auto own = entry ? own_entry_in(*entry) : std::nullopt;
    if (entry && !own) {
      const auto outcome =
          maker.finish_entry(e.request(*entry, is_described ? envelope_.to_own : unchanged));
      e.on_request_logged(outcome.size());
      made.add(outcome);
    } else if (auto result = own ? evaluate_own(e, *own) : std::nullopt) {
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
std::optional<std::string> shard_machine::evaluate_own(evaluation& e, const own_entry& entry) {
  if (const auto* pause = entry.as<own_request::pause_calls>()) e.on_pause(pause->ms != 0);
  if (entry.is<own_request::fail_calls>()) return e.fail_calls(std::string(entry.payload));
  if (entry.is<own_request::retry_failures>()) return e.end_failures(std::nullopt);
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
  count_memory();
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

entity_report shard_machine::report_of(std::string_view type_and_key) const {
  using names = std::pair<std::string, std::string>;
  const auto [type, key] = codec::decode<names>(type_and_key).value_or(names());
  const auto made = report_entity(store_, type, key);
  return {made.value_or(""), std::string(made.status().message())};
}

entity_failures shard_machine::failures() const {
  const auto& c = store_.content();
  entity_failures found{c.index.failing.size()};
  for (const auto& [id, entity] : c.index.failing) {
    if (found.oldest.size() == entity_failures::max_listed) break;
    const auto& [type, key] = entity;
    found.oldest.push_back({id, type, key, c.errors.contains(id) ? c.errors.at(id) : "",
                            c.index.pending.contains({{id_of_name(type), key}, id})});
  }
  return found;
}

}  // namespace

std::shared_ptr<machine> machine_of_shard(const actor_description& program,
                                          const std::string& group,
                                          std::shared_ptr<entity_memory> memory) {
  auto state = program.make_state();
  auto& shard = dynamic_cast<shard_state&>(*state);
  shard.set_group(group);
  return std::make_shared<shard_machine>(shard, std::move(state), std::move(memory));
}

}  // namespace troupe::entity_detail
