#include "actors/entities/hosted_shard.h"

#include <optional>
#include <utility>

#include "actors/entities/leader/row_purge.h"
#include "actors/entities/machine/shard_format.h"
#include "actors/entities/machine/shard_machine.h"
#include "actors/entities/release_0_5/request_machine.h"
#include "actors/entities/replica/row_tables.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/replicated/actor_snapshot.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// A leader uses the filter only while the log has requests.
class hosted_format final : public shard_format {
 public:
  using shard_format::shard_format;

  filter filter_for(const readers& members) const override {
    return without_shard_commands(shard_format::filter_for(members));
  }
};

class hosted_shard final : public machine, public wrapper_hooks {
 public:
  hosted_shard(const shard_program& program, std::string group,
               std::shared_ptr<shard_accounting> shared)
      : account_(std::move(shared)),
        identity_{program, std::move(group), account_.host().metrics,
                  [this] { return account_.host().memory.make_store(identity_.group); }} {
    use(std::make_unique<request_machine>(
        identity_, log_context{.version = program.machine_versions().oldest}));
  }

  void apply(log_index first, frames_view commands, frames& results) override {
    applied_commands_ += commands.size();
    for (; old_machine_ != nullptr && !commands.empty(); first = first.next()) {
      old_machine_->apply(first, take_front(commands, 1), results);
      if (old_machine_->has_switched()) switch_to_outcomes();
    }
    current_->apply(first, commands, results);
    update_account();
  }
  absl::Status restore(snapshot_source& from) override {
    return read_snapshot(description(), from, [this](snapshot_parts snapshot) {
      if (snapshot.state)
        return load(std::make_unique<request_machine>(identity_, current_->context()),
                    std::move(snapshot));
      return load(new_shard_machine(), std::move(snapshot));
    });
  }
  void set_time(log_time now) override {
    check_disk();
    current_->set_time(now);
    update_account();
  }
  std::shared_ptr<const command_format> format() const override {
    return std::make_shared<hosted_format>(description());
  }
  version_range supported_versions() const override { return identity_.program.machine_versions(); }
  std::optional<operations> operation_counts() const override {
    return operations{.writes = applied_commands_, .keys = store_->entity_count()};
  }

  void query(std::string_view question, frames& results) override {
    current_->query(question, results);
    check_disk();
  }
  void evaluate(moment now, frames_view commands, frames& replacements) override {
    current_->evaluate(now, commands, replacements);
    check_disk();
  }

  // -- the rest is passed on --

  std::unique_ptr<snapshot_source> begin_snapshot() override { return current_->begin_snapshot(); }
  std::unique_ptr<digest_source> begin_digest() override { return current_->begin_digest(); }
  // The leader frees erased rows in steps. Later erasures do not count, or the wait might not end.
  absl::StatusOr<bool> remove_erased() override {
    if (!removal_began_at_) removal_began_at_ = store_->content().last_number;
    if (has_rows_erased_before(*removal_began_at_)) return false;
    auto is_done = store_->content().records->remove_erased();
    if (!is_done.ok() || *is_done) removal_began_at_.reset();
    return is_done;
  }
  std::optional<uint64_t> take_checksum() override { return current_->take_checksum(); }
  void set_version(machine_version now) override { current_->set_version(now); }
  void migrate(machine_version to) override { current_->migrate(to); }
  void begin_new_cluster(log_index last) override { current_->begin_new_cluster(last); }
  void set_membership(const log_id& at, const core::membership& members) override {
    current_->set_membership(at, members);
  }
  void skip(log_index last) override { current_->skip(last); }
  void set_leader(leader_id leader, bool follows_outage) override {
    current_->set_leader(leader, follows_outage);
  }
  std::string_view predecessor() const override { return current_->predecessor(); }
  bool awaits_release() const override { return current_->awaits_release(); }
  void set_clock(log_time now) override { current_->set_clock(now); }
  log_time time_of_state() const override { return current_->time_of_state(); }
  log_time due() const override { return current_->due(); }
  log_index effects_known_from() const override { return current_->effects_known_from(); }
  effect_reader begin_reading_effects(log_index from) const override {
    return current_->begin_reading_effects(from);
  }
  void forget_effects(log_index up_to) override { current_->forget_effects(up_to); }
  log_index unreadable_up_to() const override { return current_->unreadable_up_to(); }

 private:
  const actor_description& description() const { return identity_.program.description(); }
  // A snapshot or a digest may have met the failure, and neither ends the replica.
  void check_disk() const { store_->content().records->check(); }
  bool has_rows_erased_before(uint64_t entry) const {
    if (!has_erased_rows(*store_)) return false;
    const auto oldest = store_->table_of(table_of_erased_sets())->first_key_from("");
    return erased_set::of_record(oldest).after_entry < entry;
  }
  void update_account() { account_.update(*store_, current_->library().keys); }

  std::unique_ptr<shard_machine> new_shard_machine() const {
    return std::make_unique<shard_machine>(identity_, account_.host().memory, current_->context());
  }
  template <class Machine>
  void use(std::unique_ptr<Machine> next) {
    removal_began_at_.reset();
    store_ = &next->store();
    current_ = std::move(next);
    old_machine_ = dynamic_cast<request_machine*>(current_.get());
  }
  // The old state stays if the snapshot cannot be loaded.
  template <class Machine>
  absl::Status load(std::unique_ptr<Machine> next, snapshot_parts snapshot) {
    TROUPE_TRY(next->load(std::move(snapshot)));
    use(std::move(next));
    update_account();
    return absl::OkStatus();
  }
  void switch_to_outcomes() {
    auto next = new_shard_machine();
    auto [library, content] = old_machine_->hand_over();
    next->set_state(std::move(library), std::move(content), current_->context().at);
    use(std::move(next));
  }

  shard_account account_;
  const shard_identity identity_;
  std::unique_ptr<library_machine> current_;
  const shard_store* store_ = nullptr;      // of that machine
  request_machine* old_machine_ = nullptr;  // that machine, until the switch
  uint64_t applied_commands_ = 0;
  std::optional<uint64_t> removal_began_at_;  // an outcome_entry::number
};

}  // namespace

std::shared_ptr<machine> machine_of_shard(const actor_description& program,
                                          const std::string& group,
                                          std::shared_ptr<shard_accounting> shared) {
  TROUPE_CHECK(program.shard != nullptr, "the description is that of a shard, not of its handle");
  if (!shared) shared = std::make_shared<shard_accounting>(*program.shard);
  return std::make_shared<hosted_shard>(*program.shard, group, std::move(shared));
}

}  // namespace troupe::entity_detail
