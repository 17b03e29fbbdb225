// After a power cut at any call of the file system, the machine on RocksDB has a complete state,
// knows the last log entry in it, and goes on from there.
//
// A failure prints the call; TROUPE_CUT=<call> runs that one alone.
#include <atomic>
#include <functional>
#include <optional>

#include <gtest/gtest.h>

#include "rocksdb/env.h"
#include "storage/env/memory_env.h"
#include "storage/rocksdb/rocksdb_on_env.h"
#include "tools/node/kv/rocksdb_machine.h"
#include "tools/node/kv/testing/any_machine.h"
#include "tools/node/kv/testing/random_commands.h"

namespace troupe::kv {
namespace {

// A machine on a disk that may lose its power.
class machine_on_memory {
 public:
  machine_on_memory() : env_(storage::make_rocksdb_env(files)) {}

  absl::Status open() {
    machine = nullptr;
    rocksdb_machine_options o;
    o.dir = "machine";
    o.incarnation = 1;
    // Memtables so small that a test crosses many.
    o.database = options_for_a_machine({.cache = 1 << 20, .write_buffer = 64 << 10});
    o.database.env = env_.get();
    o.database.db_write_buffer_size = 16 << 10;
    o.database.max_file_opening_threads = 1;
    auto opened = rocksdb_machine::open(std::move(o));
    if (opened.ok()) machine = *std::move(opened);
    if (machine) machine->set_version(kv_versions.newest);
    return opened.status();
  }
  // Ends the process and cuts the power. Data that was not durable may be lost or not.
  void crash(uint64_t seed) {
    machine = nullptr;
    files.crash(seed);
  }
  // Corrupts each table near its beginning, where the keys are.
  void damage_tables() {
    const auto names = *files.list("machine/state");
    for (const auto& name : names) {
      if (!name.ends_with(".sst")) continue;
      const auto file = *files.open("machine/state/" + name, storage::open_mode::existing);
      ASSERT_TRUE(file->write(10, "some other bytes").ok());
    }
  }

  storage::memory_env files;

 private:
  const std::unique_ptr<rocksdb::Env> env_;

 public:
  std::unique_ptr<rocksdb_machine> machine;
};

// A log of batches, and the state of a machine after each of them.
struct script {
  script(uint64_t seed, int batches) {
    random_commands random(seed, 40, 20'000);
    any_machine model(machine_kind::memory);
    states.emplace(log_index(0), picture_of(model));
    for (int i = 0; i < batches; ++i) {
      frames commands;
      for (uint64_t n = 1 + random.pick(30); n > 0; --n) commands.add(random.write());
      firsts.push_back(model.applied().next());
      model.get().set_time(time_of(i));
      model.apply(commands);
      log.push_back(std::move(commands));
      states.emplace(model.applied(), picture_of(model));
    }
    snapshot = read_all(*model.get().begin_snapshot());
  }
  // Applies what the machine does not have. Throws when the power fails.
  void play(rocksdb_machine& m) const {
    for (size_t i = 0; i < log.size(); ++i) {
      if (firsts[i] <= m.applied()) continue;
      frames results;
      m.set_time(time_of(i));
      m.apply(firsts[i], log[i], results);
      if (i % 4 == 1) m.begin_digest();  // for its commit
      if (i % 16 == 7) {
        const auto source = m.begin_snapshot();
        if (source != nullptr && i % 32 == 7) source->next().IgnoreError();
      }
    }
  }
  log_index end() const { return states.rbegin()->first; }
  static log_time time_of(size_t batch) { return log_time(100 + batch); }

  std::vector<frames> log;
  std::vector<log_index> firsts;
  std::map<log_index, picture> states;
  std::string snapshot;
};

// Runs `what` with a power cut at the first call, then at the second, and so on until a run ends
// without a cut.
void at_each_call(const std::function<bool(uint64_t call)>& what) {
  if (const char* one = std::getenv("TROUPE_CUT")) {
    what(std::stoull(one));
    return;
  }
  for (uint64_t call = 1; !testing::Test::HasFailure(); ++call) {
    SCOPED_TRACE("TROUPE_CUT=" + std::to_string(call));
    if (!what(call)) return;
  }
}

TEST(rocksdb_power_cut_test, what_is_left_is_a_whole_state_and_goes_on) {
  const script s(1, 60);
  uint64_t cuts = 0;
  std::map<log_index, int> left;
  at_each_call([&](uint64_t call) {
    machine_on_memory m;
    m.files.power_off_at(call);
    try {
      if (m.open().ok()) s.play(*m.machine);
    } catch (const std::exception&) {
    }
    const bool cut = m.files.power_is_off();
    m.crash(call);
    for (int again = 0; again < 2; ++again) {
      const auto opened = m.open();
      EXPECT_TRUE(opened.ok()) << opened;
      if (!opened.ok()) return false;
      const auto applied = m.machine->applied();
      if (again == 0) ++left[applied];
      EXPECT_TRUE(s.states.contains(applied)) << applied;
      EXPECT_TRUE(picture_of(*m.machine) == s.states.at(applied)) << applied;
      s.play(*m.machine);
      EXPECT_TRUE(picture_of(*m.machine) == s.states.at(s.end()));
    }
    ++cuts;
    return cut;
  });
  if (std::getenv("TROUPE_CUT")) return;
  EXPECT_GT(cuts, 100u);
  EXPECT_GT(left.size(), 10u) << "the power fails too early or too late to tell";
}

void add_sets(frames& commands, const std::string& prefix, int count) {
  for (int i = 0; i < count; ++i) {
    std::string bytes;
    encode(op::set, 0, std::vector<std::string_view>{prefix + std::to_string(i), prefix}, bytes);
    commands.add(bytes);
  }
}

// Applies the commands so many times. Returns how many of those times are left after a power cut.
uint64_t rounds_left_of(const frames& commands, uint64_t rounds) {
  machine_on_memory m;
  EXPECT_TRUE(m.open().ok());
  frames results;
  while (rounds-- > 0) m.machine->apply(m.machine->applied().next(), commands, results);
  m.files.power_off_at(1);
  m.crash(0);
  EXPECT_TRUE(m.open().ok());
  return m.machine->applied().value / commands.size();
}

TEST(rocksdb_power_cut_test, changes_of_a_few_keys_wait_in_memory_but_not_for_ever) {
  frames commands;
  add_sets(commands, std::string(100, 'x'), 10);
  EXPECT_EQ(rounds_left_of(commands, 100), 0u);
  EXPECT_GT(rounds_left_of(commands, 2000), 1500u);
}

// The commands are too short to make a commit due.
TEST(rocksdb_power_cut_test, no_more_changes_wait_than_fill_a_write_buffer) {
  machine_on_memory m;
  ASSERT_TRUE(m.open().ok());
  m.machine->set_time(log_time(1));
  for (int i = 0; i < 100; ++i) {
    frames commands, results;
    commands.add(encode_command({"SETRANGE", std::to_string(i), "10000", "x"}));
    m.machine->apply(log_index(1 + i), commands, results);
  }
  m.files.power_off_at(1);
  m.crash(0);
  ASSERT_TRUE(m.open().ok());
  EXPECT_GT(m.machine->applied(), log_index(50));
}

// The next start is told that time again, and would remove more garbage than other replicas.
TEST(rocksdb_power_cut_test, a_time_whose_entries_were_not_applied_is_not_stored_at_the_end) {
  machine_on_memory m;
  for (const uint64_t time : {100, 200}) {
    ASSERT_TRUE(m.open().ok());
    m.machine->set_time(log_time(time));
    if (time == 100) m.machine->skip(log_index(1));
  }
  ASSERT_TRUE(m.open().ok());
  EXPECT_EQ(m.machine->time_of_state(), log_time(100));
}

// So many keys are deleted as a range, and their tables are removed at once. What is written after
// that, in the same batch, fills more than a memtable.
TEST(rocksdb_power_cut_test, a_flush_of_many_keys_is_whole_and_takes_nothing_that_came_later) {
  frames many, flush;
  add_sets(many, "one of many ", 1500);
  std::string bytes;
  encode(op::flush_all, 0, std::vector<std::string_view>{}, bytes);
  flush.add(bytes);
  add_sets(flush, "later " + std::string(400, 'x'), 100);
  any_machine model(machine_kind::memory);
  model.apply(many);
  const auto before = picture_of(model), after = (model.apply(flush), picture_of(model));
  const log_index flushed(many.size() + 1);
  std::map<log_index, int> left;
  at_each_call([&](uint64_t call) {
    machine_on_memory m;
    EXPECT_TRUE(m.open().ok());
    frames results;
    m.machine->apply(log_index(1), many, results);
    EXPECT_TRUE(m.open().ok());
    m.files.power_off_at(call);
    EXPECT_EQ(m.machine->applied(), flushed - 1);
    try {
      m.machine->apply(flushed, flush, results);
    } catch (const std::exception&) {
    }
    const bool cut = m.files.power_is_off();
    m.crash(call);
    EXPECT_TRUE(m.open().ok());
    const auto applied = m.machine->applied();
    ++left[applied];
    EXPECT_TRUE(picture_of(*m.machine) == (applied < flushed ? before : after)) << applied;
    return cut;
  });
  if (std::getenv("TROUPE_CUT")) return;
  EXPECT_GT(left[flushed - 1], 1);
  EXPECT_GT(left[model.applied()], 1);
}

// Loads `snapshot` into a machine that has a state, while the power fails.
void restore_under_cuts(const script& s, const script& old, const std::string& snapshot) {
  std::map<log_index, int> left;
  at_each_call([&](uint64_t call) {
    machine_on_memory m;
    EXPECT_TRUE(m.open().ok());
    old.play(*m.machine);
    m.machine = nullptr;
    EXPECT_TRUE(m.open().ok());
    m.files.power_off_at(call);
    bytes_source from(snapshot, 5000, s.end());
    try {
      m.machine->restore(from).IgnoreError();
    } catch (const std::exception&) {
    }
    const bool cut = m.files.power_is_off();
    m.crash(call);
    const auto opened = m.open();
    EXPECT_TRUE(opened.ok()) << opened;
    if (!opened.ok()) return false;
    const auto applied = m.machine->applied();
    ++left[applied];
    const auto now = picture_of(*m.machine);
    if (applied == s.end())
      EXPECT_TRUE(now == s.states.at(s.end()));
    else if (applied == old.end())
      EXPECT_TRUE(now == old.states.at(old.end()));
    else
      EXPECT_TRUE(!applied && now == picture()) << applied;
    // The node loads the snapshot again where its state is not there yet.
    bytes_source again(snapshot, 5000, s.end());
    EXPECT_TRUE(applied == s.end() || m.machine->restore(again).ok());
    EXPECT_TRUE(picture_of(*m.machine) == s.states.at(s.end()));
    return cut;
  });
  if (std::getenv("TROUPE_CUT")) return;
  EXPECT_GT(left[old.end()], 10);
  EXPECT_GT(left[s.end()], 1);
}

TEST(rocksdb_power_cut_test, a_restore_from_memory_leaves_the_old_state_the_new_one_or_none) {
  const script s(2, 40), old(3, 20);
  restore_under_cuts(s, old, s.snapshot);
}

TEST(rocksdb_power_cut_test, a_restore_of_files_leaves_the_old_state_the_new_one_or_none) {
  const script s(4, 40), old(5, 20);
  machine_on_memory m;
  ASSERT_TRUE(m.open().ok());
  s.play(*m.machine);
  restore_under_cuts(s, old, read_all(*m.machine->begin_snapshot()));
}

// -- a disk that fails ----------------------------------------------------------------------------

std::string error_of(const std::function<void()>& call) {
  try {
    call();
  } catch (const std::exception& e) {
    return e.what();
  }
  return "";
}

TEST(rocksdb_power_cut_test, a_disk_that_cannot_be_written_ends_the_machine_and_loses_nothing) {
  const script s(7, 60);
  std::atomic<bool> broken = false;  // asked until the database is closed
  machine_on_memory m;
  ASSERT_TRUE(m.open().ok());
  m.files.set_fault([&](std::string_view call, const std::string& path) {
    const bool fails = broken && call == "write" && path.ends_with(".sst");
    return fails ? absl::InternalError("it does not write " + path) : absl::OkStatus();
  });
  broken = true;
  const auto said = error_of([&] {
    for (int round = 0; round < 100; ++round) s.play(*m.machine), m.machine->skip(s.end());
  });
  EXPECT_NE(said.find("the state machine's database machine/state: "), std::string::npos) << said;
  EXPECT_NE(said.find("it does not write"), std::string::npos) << said;
  EXPECT_NE(error_of([&] { m.machine->skip(s.end() + 1); }), "") << "it is final";
  broken = false;
  ASSERT_TRUE(m.open().ok());
  EXPECT_TRUE(picture_of(*m.machine) == s.states.at(m.machine->applied()));
  s.play(*m.machine);
  EXPECT_TRUE(picture_of(*m.machine) == s.states.at(s.end()));
}

TEST(rocksdb_power_cut_test, damage_that_is_met_ends_the_machine_once_and_says_what_to_do) {
  machine_on_memory m;
  ASSERT_TRUE(m.open().ok());
  std::mt19937_64 random(1);
  frames commands, results;
  for (int i = 0; i < 40; ++i) {
    std::string bytes, value;
    for (int n = 0; n < 100; ++n) value += std::to_string(random());
    encode(op::set, 0, std::vector<std::string_view>{std::to_string(i), value}, bytes);
    commands.add(bytes);
  }
  m.machine->apply(log_index(1), commands, results);
  m.machine = nullptr;
  // Keys are at the beginning of a table, and opening a database does not read that.
  m.damage_tables();
  ASSERT_TRUE(m.open().ok());
  ASSERT_EQ(m.machine->applied(), log_index(40)) << "it was met too early";
  const auto said = error_of([&] {
    for (int i = 0; i < 40; ++i) {
      std::string question;
      encode(op::get, 0, std::vector<std::string_view>{std::to_string(i)}, question);
      m.machine->query(question, results);
    }
  });
  EXPECT_NE(said.find("restart the node, which rebuilds it"), std::string::npos) << said;
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(m.open().ok());
    EXPECT_EQ(m.machine->applied(), log_index(i == 0 ? 0 : 40));
    if (i == 0) m.machine->apply(log_index(1), commands, results);
    EXPECT_EQ(contents(m.machine->data()).size(), 40u);
  }
}

// No other node may get a corrupt table. And the machine ends even if no command ever reads it.
TEST(rocksdb_power_cut_test, a_table_that_has_changed_gets_into_no_snapshot_and_ends_the_machine) {
  machine_on_memory m;
  ASSERT_TRUE(m.open().ok());
  frames commands, results;
  std::string bytes;
  encode(op::set, 0, std::vector<std::string_view>{"key", std::string(5000, 'x')}, bytes);
  commands.add(bytes);
  m.machine->apply(log_index(1), commands, results);
  const auto read_all = [&](snapshot_source& from) {
    for (;;) {
      const auto piece = from.next();
      if (!piece.ok() || piece->empty()) return piece.status();
    }
  };
  EXPECT_TRUE(read_all(*m.machine->begin_snapshot()).ok());
  m.damage_tables();
  const auto read = read_all(*m.machine->begin_snapshot());
  EXPECT_TRUE(absl::IsDataLoss(read)) << read;
  EXPECT_THROW(m.machine->skip(log_index(2)), std::exception);
  ASSERT_TRUE(m.open().ok());
  EXPECT_EQ(m.machine->applied(), log_index(0));
}

TEST(rocksdb_power_cut_test, without_room_no_snapshot_is_begun_and_nothing_is_lost) {
  const script s(6, 30);
  storage::memory_env files;
  uint64_t capacity = UINT64_MAX;
  const auto env = storage::make_rocksdb_env(files, &capacity);
  rocksdb_machine_options o;
  o.dir = "machine";
  o.database = options_for_a_machine({.cache = 1 << 20, .write_buffer = 1 << 20});
  o.database.env = env.get();
  const auto m = *rocksdb_machine::open(o);
  s.play(*m);
  ASSERT_NE(m->begin_snapshot(), nullptr);
  capacity = files.used() + (1 << 20);
  EXPECT_EQ(m->begin_snapshot(), nullptr);
  EXPECT_TRUE(picture_of(*m) == s.states.at(s.end()));
  capacity = UINT64_MAX;
  const auto begun = m->begin_snapshot();
  ASSERT_NE(begun, nullptr);
  // It gives up before it takes the space that merges need.
  capacity = files.used() + (3 << 20);
  EXPECT_TRUE(absl::IsResourceExhausted(begun->next().status()));
}

}  // namespace
}  // namespace troupe::kv
