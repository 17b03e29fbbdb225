// The state machine of a replicated actor: gives each entry to its handler, and fires timers.
// typed_state.h has the part that knows the program's types.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "../machine.h"
#include "library_state.h"
#include "sessions/snapshot_section.h"
#include "types/actor_description.h"
#include "types/own_entries.h"

namespace troupe {

struct own_entry;

class actor_machine : public machine {
 public:
  // `is_group`: the actor is a group of a host, so its outputs share their receiver with those of
  // other groups.
  explicit actor_machine(std::unique_ptr<erased_state> state, bool is_group = false)
      : state_(std::move(state)), is_group_(is_group), version_(state_->versions().oldest) {}

  void apply(log_index first, frames_view commands, frames& results) override;
  void query(std::string_view question, frames& results) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status restore(snapshot_source& from) override;
  std::unique_ptr<digest_source> begin_digest() override;
  std::optional<uint64_t> take_checksum() override { return agenda_.checksum().take(); }
  std::shared_ptr<const command_format> format() const override;
  version_range supported_versions() const override { return state_->versions(); }
  void set_version(machine_version now) override { version_ = now; }
  void migrate(machine_version to) override { state_->migrate(to); }
  void begin_new_cluster(log_index last) override;
  void set_membership(const log_id& at, const core::membership& members) override;
  void skip(log_index last) override { at_ = last; }
  void set_time(log_time now) override;
  // This is called before the queries of each read, so no envelope of an earlier read describes
  // them.
  void set_clock(log_time /*now*/) override { queries_.count = 0; }
  log_time time_of_state() const override { return agenda_.now(); }
  log_time due() const override { return earlier_of(agenda_.due(), library_.keys.due()); }
  log_index effects_known_from() const override { return library_.feed.known_from(); }
  effect_reader begin_reading_effects(log_index from) const override {
    return read_feed(library_.feed, own_types(), from);
  }
  void forget_effects(log_index up_to) override { library_.feed.forget(up_to); }
  log_index unreadable_up_to() const override;

 protected:
  // The last envelope, kept for the messages that follow it. Most envelopes have the same types as
  // the one before, so `to_own` and `answer` are reused.
  struct open_envelope {
    types_envelope what;
    uint64_t count = 0;  // how many of the following messages it describes
    log_index at;        // the envelope's place in the log; unused for queries
    translator to_own;
    std::string answer;  // the result of the envelope
  };

  const program_types& own_types() const { return state_->description().types; }
  bool open(const own_entry& entry, open_envelope& into) const;
  // As set_time, but it runs no handler.
  void advance_time(log_time now);
  library_state& library() { return library_; }
  const library_state& library() const { return library_; }

  // -- for the machine of a shard --
  virtual void on_founding(uint64_t /*founding*/) {}
  virtual void on_decision(const agreed_types& /*agreed*/, log_index /*at*/) {}
  // Returns the entry's result.
  virtual std::string apply_outcomes(std::string_view /*payload*/) { return {}; }
  virtual entity_version_ranges entity_versions_in_use() const { return {}; }
  virtual entity_failures failures() const { return {}; }
  // Returns nothing for an unknown query.
  virtual std::string answer_as_shard(const own_entry& /*query*/) const { return {}; }

 private:
  void set_founding(uint64_t founding);
  void apply_one(std::string_view command);
  bool apply_request(const message_entry& entry);
  void apply_idempotent(uint64_t window_ms, std::string_view payload);
  void decline(std::string result);
  void apply_own(const own_entry& entry);
  void apply_envelope(const own_entry& entry);
  void apply_decision(const own_entry& entry);
  void note_retirement(const pending_types* known = nullptr);
  void name_life(uint64_t identity, std::string_view payload);
  void apply_calls(const open_envelope& calls, uint64_t since);
  void apply_responses(const open_envelope& responses);
  void apply_report(std::string_view payload);
  void fail_calls(const std::string& target);
  void write(message_entry entry, const translator& to_own = {}, client sender = {});
  void write_unlogged(std::string entry, log_index at);
  void tell_gone(const std::vector<client>& gone, log_index at);
  bool answer(message_entry entry);
  std::string answer_own(const own_entry& entry);
  call_batches pending_calls(const call_poll& poll);
  std::string news_for(const client_report& report) const;
  std::string too_early(const message_entry& entry) const;

  std::unique_ptr<erased_state> state_;
  const bool is_group_;
  machine_version version_;
  library_state library_;
  agenda& agenda_ = library_.asked;
  log_index at_;           // the entry that is being applied, or else the last one
  uint64_t founding_ = 0;  // the cluster's id, by which clients notice a new life; 0: unknown
  open_envelope commands_, queries_;
  std::string result_;  // of the last command or query
};

}  // namespace troupe
