// What the machines of all programs have in common: the library_state, and the
// commands and queries (description/own_request.h) that concern only that state.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "actors/machine.h"
#include "actors/programs/description/actor_description.h"
#include "actors/programs/library_state.h"
#include "actors/programs/open_envelope.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe {

class library_machine : public machine, public wrapper_hooks {
 public:
  void apply(log_index first, frames_view commands, frames& results) override;
  void query(std::string_view question, frames& results) override;
  absl::Status restore(snapshot_source& from) override;
  std::optional<uint64_t> take_checksum() override { return agenda_.checksum().take(); }
  void set_version(machine_version now) override { context_.version = now; }
  void begin_new_cluster(log_index last) override;
  void set_membership(const log_id& at, const core::membership& members) override;
  void skip(log_index last) override { context_.at = last; }
  void set_leader(leader_id leader, bool follows_outage) override;
  std::string_view predecessor() const override { return library_.predecessor; }
  bool awaits_release() const override {
    return agenda_.is_held() && (program_.has_background_work || !agenda_.timers().all().empty());
  }
  void set_time(log_time now) override;
  // This is called before the queries of each read, so no envelope of an earlier read describes
  // them.
  void set_clock(log_time /*now*/) override { query_envelope_.close(); }
  log_time time_of_state() const override { return agenda_.now(); }
  log_index effects_known_from() const override { return library_.feed.known_from(); }
  effect_reader begin_reading_effects(log_index from) const override {
    return read_feed(library_.feed, program_.types, from);
  }
  void forget_effects(log_index up_to) override { library_.feed.forget(up_to); }
  log_index unreadable_up_to() const override;

  // The second half of `restore`.
  virtual absl::Status load(snapshot_parts snapshot) = 0;

 protected:
  // `program` must outlive the machine. Throws unfit_program if it has a mistake.
  library_machine(const actor_description& program, log_context context);
  // Works on the library_state and log_context of `lender`, with other rules for its commands.
  struct borrowed {
    library_machine& lender;
  };
  explicit library_machine(borrowed state)
      : program_(state.lender.program_), own_(state.lender.own_) {}

  // These two set `result_`, which is empty before.
  virtual void apply_request(const message_entry& entry) = 0;
  virtual void apply_own(const own_entry& entry);
  // As erased_state::read and erased_state::problem.
  virtual bool read(const message_entry& entry, std::string& result) const = 0;
  virtual std::string problem() const = 0;
  // Returns nothing for an unknown query.
  virtual std::string answer_own(const own_entry& entry);

  // Opens it as `command_envelope_`. Returns whether the calls or responses in it are to be
  // handled.
  bool apply_envelope(const own_entry& entry);
  // Remembers the result of a write for the window of its idempotency key.
  void keep_key(const idempotency_table::record& write, std::string_view result);
  void adopt(library_state loaded, log_index last);
  // Call it when a snapshot begins.
  void note_snapshot();
  program_requirements requirements();
  std::string too_early(const message_entry& entry) const;
  static std::string refusal(const std::string& why, bool ends_with_rollout = false);

  struct own_state {
    log_context context;
    library_state library = {};
    log_index snapshot_at = {};  // of the last one that was made or loaded
  };

  const actor_description& program_;
  const std::shared_ptr<own_state> own_;
  log_context& context_ = own_->context;
  library_state& library_ = own_->library;
  agenda& agenda_ = library_.asked;
  open_envelope command_envelope_;
  log_index envelope_at_;  // its place in the log
  std::string result_;     // of the last command or query

 private:
  void apply_one(std::string_view command);
  void note_retirement(const pending_types* known = nullptr);
  void apply_decision(std::string_view payload);
  void name_life(uint64_t identity, std::string_view payload);
  bool answer(message_entry entry);
  std::string refusal_of_read(const message_entry& entry, bool is_described) const;
  call_batches pending_calls(const wanted_calls& asked);

  open_envelope query_envelope_;
};

}  // namespace troupe
