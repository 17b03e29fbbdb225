// The state machine of a replicated actor: gives each entry to its handler, and fires timers.
// typed_state.h has the part that knows the program's types.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/programs/library_machine.h"

namespace troupe {

class actor_machine : public library_machine {
 public:
  // `is_group`: the actor is a group of a host, so its outputs share their receiver with those of
  // other groups.
  explicit actor_machine(std::unique_ptr<erased_state> state, bool is_group = false)
      : library_machine(state->description(), {.version = state->versions().oldest}),
        state_(std::move(state)),
        is_group_(is_group) {}

  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status load(snapshot_parts snapshot) override;
  std::unique_ptr<digest_source> begin_digest() override;
  std::shared_ptr<const command_format> format() const override;
  version_range supported_versions() const override { return state_->versions(); }
  void migrate(machine_version to) override { state_->migrate(to); }
  void set_time(log_time now) override;
  log_time due() const override;

 protected:
  actor_machine(std::unique_ptr<erased_state> state, borrowed library)
      : library_machine(library), state_(std::move(state)), is_group_(false) {}

  erased_state& state() const { return *state_; }

 private:
  std::string answer_own(const own_entry& entry) override;
  void apply_request(const message_entry& entry) override { handle_request(entry); }
  void apply_own(const own_entry& entry) override;
  bool read(const message_entry& entry, std::string& result) const override {
    return state_->read(entry, result);
  }
  std::string problem() const override { return state_->problem(); }

  bool handle_request(const message_entry& entry);
  void apply_idempotent(uint64_t window_ms, std::string_view payload);
  void decline(std::string result);
  void apply_calls(const open_envelope& calls, uint64_t since);
  void apply_responses(const open_envelope& responses);
  void apply_report(std::string_view payload);
  void fail_calls(const std::string& target);
  void write(message_entry entry, const translator& to_own = {}, client sender = {});
  void write_unlogged(std::string entry, log_index at);
  void tell_gone(const std::vector<client>& gone, log_index at);
  std::string news_for(const client_report& report) const;

  std::unique_ptr<erased_state> state_;
  const bool is_group_;
};

}  // namespace troupe
