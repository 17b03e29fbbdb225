// Either key-value machine, for tests that both must pass.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "actors/machine.h"
#include "actors/protocol/state/bytes_source.h"
#include "tools/node/kv/engine/context.h"
#include "tools/node/kv/engine/state.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

enum class machine_kind { memory, rocksdb };

// One of the two machines, empty at first. The one on RocksDB has its own directory, which is
// removed at the end, and buffers so small that a test fills many of its files.
class any_machine {
 public:
  explicit any_machine(machine_kind kind);
  ~any_machine();

  troupe::machine& get() { return *machine_; }
  const std::string& dir() const { return dir_; }
  store& data() { return data_(); }
  const engine_state& rest() const { return rest_(); }
  const sessions& known_sessions() const { return rest().known; }
  const lines& waiting() const { return rest().waiting; }

  // Applies the next command of the log, and returns its reply.
  std::string apply(std::string_view command);
  frames apply(const frames& commands);
  std::string query(std::string_view question);
  // As for a batch that has this time and no commands.
  void set_time(uint64_t ms) {
    machine_->set_time(log_time(ms));
    machine_->skip(applied());
  }
  // The newest, until this is called.
  void set_version(machine_version now) { machine_->set_version(version_ = now); }
  // Runs a client's command as the gateway encodes it, or several as a transaction.
  std::string command(const std::vector<std::string>& words);
  std::string transaction(const std::vector<std::vector<std::string>>& commands,
                          std::string_view guards = {});
  void set_limits(const node_limits& limits);
  uint64_t digest();
  // Turns on all keyspace events. events() takes those since its last call, as `event key`.
  void listen();
  std::vector<std::string> events();
  // Runs a write or a query, as `what` says.
  std::string run(op what, const std::vector<std::string_view>& args, uint8_t flags = 0);

  absl::Status restore(snapshot_source& from);
  // Closes and opens the machine, as when its process is restarted. The machine in memory stays as
  // it is.
  void reopen();
  log_index applied() const { return next_ - 1; }
  // How many pages collections have, after removing those that were dropped.
  uint64_t pages_in_use();

 private:
  void open();

  const machine_kind kind_;
  std::string dir_;
  const std::shared_ptr<message_feed> feed_ = std::make_shared<message_feed>();
  std::unique_ptr<troupe::machine> machine_;
  // Functions, because a loaded snapshot replaces what they return.
  std::function<store&()> data_;
  std::function<const engine_state&()> rest_;
  machine_version version_ = kv_versions.newest;
  log_index next_{1};
};

std::string encode_command(const std::vector<std::string>& words);

// For tests of commands, on both machines.
class machine_test : public testing::TestWithParam<machine_kind> {
 protected:
  machine_test() { m.set_time(1); }
  std::string say(const std::vector<std::string_view>& words) { return m.run(op::call, words); }
  std::string ask(const std::vector<std::string_view>& words) { return m.run(op::ask, words); }

  any_machine m{GetParam()};
};

// All keys and their values.
std::map<std::string, std::string> contents(store& data);

// The whole state of a machine, without the numbers of uses, of which only the order counts.
struct picture {
  std::map<std::string, std::string> data;
  std::map<std::string, log_time> expires;
  std::map<uint64_t, std::string> pages;
  log_time time;
  std::vector<std::string> known;
  uint64_t given = 0;
  lines::places waiting;

  bool operator==(const picture&) const = default;
};
picture picture_of(store& data, const sessions& known, const lines& waiting);
// The pages of all collections by number, with those that were dropped.
std::map<uint64_t, std::string> pages_of(store& data);
template <class Machine>
picture picture_of(Machine& m) {
  return picture_of(m.data(), m.known_sessions(), m.waiting());
}

// All bytes that the source gives.
std::string read_all(snapshot_source& from);

// A name for each kind in the name of a test.
std::string name_of_kind(const testing::TestParamInfo<machine_kind>& info);
inline const auto both_kinds = testing::Values(machine_kind::memory, machine_kind::rocksdb);

}  // namespace troupe::kv
