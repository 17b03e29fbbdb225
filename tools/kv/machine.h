// The replicated key-value store, with its state in memory: string keys, string values, Redis'
// commands on them (commands.h).
//
// One thread at a time.
#pragma once

#include "actors/machine.h"
#include "tools/kv/commands.h"
#include "tools/kv/lines.h"
#include "tools/kv/memory_pages.h"
#include "tools/kv/sessions.h"
#include "tools/kv/table.h"

namespace troupe::kv {

class machine final : public troupe::machine {
 public:
  // `gateway` hears which clients may take an element; null: no client waits at this node.
  explicit machine(std::shared_ptr<invitations> gateway = nullptr) {
    lines_.set_gateway(std::move(gateway));
  }

  void apply(log_index first, frames_view batch, frames& results) override;
  void query(std::string_view question, frames& results) override;
  std::unique_ptr<snapshot_source> begin_snapshot() override;
  absl::Status restore(snapshot_source& from) override;
  std::unique_ptr<digest_source> begin_digest() override;
  void begin_new_cluster(log_index last) override { sessions_.skip_ids(last.value); }
  void set_time(log_time now) override { commands_.set_time(now); }
  log_time time_of_state() const override { return data_.time(); }
  log_time due() const override { return commands_.due(); }
  void set_clock(log_time now) override { commands_.set_clock(now); }
  std::optional<operations> operation_counts() const override { return commands_.counts(); }

  table& data() { return data_; }
  const sessions& known_sessions() const { return sessions_; }
  const lines& waiting() const { return lines_; }

 private:
  memory_pages pages_;
  table data_{&pages_};
  sessions sessions_;
  lines lines_;
  commands commands_{data_, sessions_, lines_};
};

}  // namespace troupe::kv
