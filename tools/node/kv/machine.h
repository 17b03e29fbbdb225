// The replicated key-value store, with its state in memory: Redis' types and
// the commands on them (engine.h).
//
// One thread at a time.
#pragma once

#include "actors/machine.h"
#include "tools/node/kv/engine/engine.h"
#include "tools/node/kv/store/memory/memory_pages.h"
#include "tools/node/kv/store/memory/table.h"

namespace troupe::kv {

class machine final : public troupe::machine {
 public:
  // `gateway` hears which clients may take an element; null: no client waits at this node.
  explicit machine(std::shared_ptr<invitations> gateway = nullptr,
                   std::shared_ptr<memory_gauge> gauge = nullptr, services with = {})
      : engine_(data_, rest_, std::move(gauge), std::move(with)) {
    rest_.waiting.set_gateway(std::move(gateway));
  }

  void apply(log_index first, frames_view batch, frames& results) override;
  void query(std::string_view question, frames& results) override;
  void evaluate(moment now, frames_view commands, frames& replacements) override {
    engine_.evaluate(now, commands, replacements);
  }
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status restore(snapshot_source& from) override;
  std::unique_ptr<digest_source> begin_digest() override;
  void begin_new_cluster(log_index last) override { rest_.known.skip_ids(last.value); }
  void set_time(log_time now) override { engine_.set_time(now), engine_.show(); }
  version_range supported_versions() const override { return kv_versions; }
  machine_version oldest_served_version() const override { return oldest_served_kv_version; }
  void set_version(machine_version now) override { engine_.set_version(now); }
  log_time time_of_state() const override { return data_.time(); }
  log_time due() const override { return engine_.due(); }
  void set_clock(log_time now) override { engine_.set_clock(now); }
  absl::StatusOr<bool> remove_erased() override { return !engine_.has_garbage(); }
  // Replies may differ between the two stores and between releases. The digest does not.
  std::optional<uint64_t> take_checksum() override { return 0; }
  std::optional<operations> operation_counts() const override { return engine_.counts(); }

  table& data() { return data_; }
  const engine_state& rest() const { return rest_; }
  const stream_readers& readers() const { return engine_.readers(); }
  const sessions& known_sessions() const { return rest_.known; }
  const lines& waiting() const { return rest_.waiting; }

 private:
  memory_pages pages_;
  table data_{&pages_};
  engine_state rest_;
  engine engine_;
};

}  // namespace troupe::kv
