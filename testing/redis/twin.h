// The key-value machine of one node in a simulation. It must answer every command as those of all
// other nodes do: so a key expires at the same entry of the log everywhere.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "testing/redis/turns.h"
#include "tools/node/kv/machine.h"

namespace troupe::sim {

// What the first node answered to each command, as hashes, and whose turn it was.
struct answers {
  std::map<log_index, uint64_t> hashes;
  turns order;
};

class twin final : public machine {
 public:
  twin(node_id node, std::shared_ptr<kv::invitations> invited,
       std::shared_ptr<kv::memory_gauge> gauge, kv::services with, answers& of_all,
       std::function<void(const std::string&)> complaint)
      : node_(node),
        real_(std::move(invited), std::move(gauge), std::move(with)),
        of_all_(of_all),
        complaint_(std::move(complaint)) {}

  void apply(log_index first, frames_view commands, frames& results) override;
  void query(std::string_view question, frames& results) override {
    real_.query(question, results);
  }
  void evaluate(moment now, frames_view commands, frames& replacements) override {
    real_.evaluate(now, commands, replacements);
  }
  std::unique_ptr<snapshot_source> begin_snapshot() override { return real_.begin_snapshot(); }
  absl::Status restore(snapshot_source& from) override { return real_.restore(from); }
  void set_time(log_time now) override {
    now_ = now;
    real_.set_time(now);
  }
  version_range supported_versions() const override { return real_.supported_versions(); }
  machine_version oldest_served_version() const override { return real_.oldest_served_version(); }
  void set_version(machine_version now) override { real_.set_version(now); }
  log_time due() const override { return real_.due(); }
  void set_clock(log_time now) override { real_.set_clock(now); }

  // The list at the key.
  std::vector<std::string> list(std::string_view key);

 private:
  node_id node_;
  kv::machine real_;
  answers& of_all_;
  log_time now_;
  std::function<void(const std::string&)> complaint_;
};

}  // namespace troupe::sim
