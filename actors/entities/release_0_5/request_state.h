// The entities of release 0.5.0 as the state of a replicated actor. Frozen: old logs replay by it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/entities/replica/shard_store.h"

namespace troupe::entity_detail {

class request_state final : public erased_state {
 public:
  // `store` holds the entities, also for reads. No step of an outcome is applied to it.
  explicit request_state(shard_store& store) : store_(store) {}

  // Whether the log may have requests, which this program or another would replay in its own way.
  bool has_seen_requests() const { return has_seen_requests_; }

  const actor_description& description() const override { return program_.description(); }
  version_range versions() const override { return program_.machine_versions(); }
  // The shard_machine answers them.
  bool read(const message_entry& /*entry*/, std::string& /*result*/) const override {
    return false;
  }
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
  shard_store& store_;
  const shard_program& program_ = store_.program();
  bool has_seen_requests_ = false;
};

}  // namespace troupe::entity_detail
