// The state machine of a replicated actor: gives each entry to its handler, fires timers, and keeps
// the outputs until they are delivered. typed_state.h has the part that knows the program's types.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/machine.h"
#include "actors/replicated/agenda.h"
#include "actors/replicated/entries.h"
#include "actors/replicated/snapshot_section.h"

namespace troupe {

// What a handler's `effects` are made of.
struct write_context {
  agenda* asked = nullptr;
  machine_version version;
};

// The program's struct, behind an interface of bytes.
class erased_state {
 public:
  virtual ~erased_state() = default;

  // These two append the result, and return false for an entry that no handler can read.
  virtual bool write(const message_entry& entry, write_context in, std::string& result) = 0;
  virtual bool read(const message_entry& entry, std::string& result) const = 0;
  virtual std::vector<type_hash> known_messages() const = 0;
  virtual std::unique_ptr<snapshot_source> begin_snapshot() = 0;
  virtual absl::Status restore(section_reader& from) = 0;
  virtual std::unique_ptr<digest_source> begin_digest() = 0;
  virtual version_range versions() const = 0;
  virtual void migrate(machine_version to) = 0;
};

// The body of an entry for the library itself.
struct own_request {
  enum class kind : uint8_t {
    known_messages = 0,  // a query, for a vector of type_hash
    outputs_after = 1,   // a query, for a vector of agenda::output
    acknowledge = 2,     // a command: the outputs up to here were delivered
  };
  kind what = kind::known_messages;
  uint64_t id = 0;

  friend auto inspect(auto& f, own_request& r) { return f(r.what, r.id); }
};

class actor_machine final : public machine {
 public:
  explicit actor_machine(std::unique_ptr<erased_state> state)
      : state_(std::move(state)), version_(state_->versions().oldest) {}

  void apply(log_index first, frames_view commands, frames& results) override;
  void query(std::string_view question, frames& results) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status restore(snapshot_source& from) override;
  std::unique_ptr<digest_source> begin_digest() override;
  version_range supported_versions() const override { return state_->versions(); }
  void set_version(machine_version now) override { version_ = now; }
  void migrate(machine_version to) override { state_->migrate(to); }
  void begin_new_cluster(log_index last) override { agenda_.raise_ids(last.value); }
  void set_time(log_time now) override;
  log_time time_of_state() const override { return agenda_.now(); }
  log_time due() const override { return agenda_.due(); }

 private:
  void apply_one(std::string_view command);
  void write(const message_entry& entry);
  bool answer(const message_entry& entry);
  std::string too_early(const message_entry& entry) const;

  std::unique_ptr<erased_state> state_;
  machine_version version_;
  agenda agenda_;
  std::string result_;  // of the last command or query
};

}  // namespace troupe
