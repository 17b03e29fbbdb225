// A shard as the erased_state of a replicated actor: its reads, snapshots and digests, and the
// writes of a log that still has requests.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/replicated/entities/shard_store.h"

namespace troupe::entity_detail {

class shard_state final : public erased_state {
 public:
  explicit shard_state(const shard_program& program) : store_(program) {}

  shard_store& store() { return store_; }
  // The time for reads.
  void set_clock(log_time now) { clock_ = now; }
  // Whether the log may have requests, which this program or another would replay in its own way.
  bool has_seen_requests() const { return has_seen_requests_; }

  const actor_description& description() const override { return store_.program().description(); }
  bool read(const message_entry& entry, std::string& result) const override;
  version_range versions() const override { return store_.program().machine_versions(); }
  void set_group(const std::string& name) override { store_.set_group(name); }
  std::string problem() const override;
  bool streams() const override { return store_.logs_outcomes(); }

  // -- until it logs outcomes, as in release 0.5.0 --
  bool write(const message_entry& entry, write_context in, std::string& result) override;
  void migrate(machine_version to) override;
  void save(codec::image& into) const override;
  std::optional<codec::reader> load(std::string_view bytes, bool keeps) override;

  // -- once it logs outcomes --
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status restore(snapshot_source& from) override;
  std::optional<std::unique_ptr<digest_source>> begin_digest() override;

 private:
  shard_store store_;
  log_time clock_;
  bool has_seen_requests_ = false;
};

}  // namespace troupe::entity_detail
