// The entities of release 0.5.0 as the state of a replicated actor. Frozen: old logs replay by it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

class request_state final : public erased_state {
 public:
  explicit request_state(const shard_program& program) : program_(program) {}

  // Call it before all functions but `description` and `versions`. `store` holds the entities for
  // the reads, which all releases share; no step of an outcome is applied to it.
  void attach(shard_store& store) { store_ = &store; }
  // The time for reads.
  void set_clock(log_time now) { clock_ = now; }
  // Whether the log may have requests, which this program or another would replay in its own way.
  bool has_seen_requests() const { return has_seen_requests_; }

  const actor_description& description() const override { return program_.description(); }
  version_range versions() const override { return program_.machine_versions(); }
  std::string problem() const override { return store_->content().index.problem(); }
  bool read(const message_entry& entry, std::string& result) const override;
  bool write(const message_entry& entry, write_context in, std::string& result) override;
  void migrate(machine_version to) override;
  void save(codec::image& into) const override;
  std::optional<codec::reader> load(std::string_view bytes, bool keeps) override;

  bool streams() const override { return false; }
  std::unique_ptr<snapshot_source> begin_snapshot() override { return nullptr; }
  absl::Status restore(snapshot_source& /*from*/) override {
    return absl::FailedPreconditionError("it has outcomes");
  }
  std::optional<std::unique_ptr<digest_source>> begin_digest() override { return std::nullopt; }

 private:
  const shard_program& program_;
  shard_store* store_ = nullptr;
  log_time clock_;
  bool has_seen_requests_ = false;
};

}  // namespace troupe::entity_detail
