// Whichever bit of a table flips, the machine on RocksDB still has all keys and sessions, or ends
// to be made anew. It never leaves some out silently.
//
// TROUPE_SEED=n runs seed n alone. A failure prints the table and the offset.
#include <filesystem>
#include <fstream>
#include <random>

#include <gtest/gtest.h>

#include "tools/node/kv/rocksdb_machine.h"
#include "tools/node/kv/store/rocksdb/rocksdb_error.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

namespace fs = std::filesystem;

void flip(const fs::path& file, uint64_t offset) {
  std::fstream f(file, std::ios::in | std::ios::out | std::ios::binary);
  char byte = 0;
  f.seekg(static_cast<std::streamoff>(offset)).read(&byte, 1);
  byte ^= 1;
  f.seekp(static_cast<std::streamoff>(offset)).write(&byte, 1);
}

class rocksdb_walk_test : public testing::Test {
 protected:
  ~rocksdb_walk_test() override {
    for (const auto& dir : {whole(), flipped()}) fs::remove_all(dir);
  }

  static std::string whole() { return testing::TempDir() + "whole"; }
  static std::string flipped() { return testing::TempDir() + "flipped"; }
  static std::unique_ptr<rocksdb_machine> open(const std::string& dir) {
    rocksdb_machine_options o;
    o.dir = dir;
    o.incarnation = 1;
    // Many small tables on several levels.
    o.database = options_for_a_machine({.cache = 1 << 20, .write_buffer = 64 << 10});
    o.database.target_file_size_base = 16 << 10;
    o.database.max_bytes_for_level_base = 64 << 10;
    // A compaction that fails would hold up the end of the machine for a second.
    o.database.disable_auto_compactions = dir == flipped();
    auto opened = rocksdb_machine::open(std::move(o));
    EXPECT_TRUE(opened.ok()) << opened.status();
    return opened.ok() ? *std::move(opened) : nullptr;
  }
  std::vector<fs::path> tables() const {
    std::vector<fs::path> all;
    for (const auto& file : fs::directory_iterator(whole() + "/state"))
      if (file.path().extension() == ".sst") all.push_back(file.path().filename());
    std::ranges::sort(all);
    return all;
  }
  // Returns false if the machine noticed the corruption.
  bool reads_the_same_after_a_flip(const picture& expected, const fs::path& table,
                                   uint64_t offset) const {
    fs::remove_all(flipped());
    fs::copy(whole(), flipped(), fs::copy_options::recursive);
    flip(fs::path(flipped()) / "state" / table, offset);
    const auto m = open(flipped());
    if (m->applied() == log_index(0)) return false;
    try {
      EXPECT_TRUE(picture_of(*m) == expected);
      return true;
    } catch (const rocksdb_damage&) {
      return false;
    }
  }
};

// Sets each of the keys in a session of its own.
void fill(rocksdb_machine& m, int keys, std::mt19937_64& random) {
  for (int i = 0; i < keys;) {
    frames commands, results;
    for (const int end = std::min(i + 100, keys); i < end; ++i) {
      const auto name = std::to_string(i) + " of " + std::to_string(random());
      std::string bytes;
      encode(op::set, 0, std::vector<std::string_view>{name, std::to_string(random())}, bytes);
      put_in_session(name, 1, bytes);
      commands.add(bytes);
    }
    m.apply(m.applied().next(), commands, results);
  }
}

void flush_all(rocksdb_machine& m) {
  frames commands, results;
  std::string bytes;
  encode(op::flush_all, 0, std::vector<std::string_view>{}, bytes);
  commands.add(bytes);
  m.apply(m.applied().next(), commands, results);
}

TEST_F(rocksdb_walk_test, a_flipped_bit_is_noticed_or_does_no_harm) {
  const char* given = std::getenv("TROUPE_SEED");
  const uint64_t first = given ? std::stoull(given) : 1, last = given ? first : 2;
  int noticed = 0;
  for (uint64_t seed = first; seed <= last; ++seed) {
    fs::remove_all(whole());
    std::mt19937_64 random(seed);
    auto m = open(whole());
    // Some seeds leave a range deletion over older keys.
    if (seed % 2 == 0) {
      fill(*m, 3000, random);
      flush_all(*m);
    }
    fill(*m, 3000, random);
    const auto expected = picture_of(*m);
    m = nullptr;
    for (const auto& table : tables()) {
      const auto size = fs::file_size(fs::path(whole()) / "state" / table);
      for (const uint64_t offset : {uint64_t{10}, random() % size, random() % size}) {
        SCOPED_TRACE("TROUPE_SEED=" + std::to_string(seed) + ": " + table.string() + " at " +
                     std::to_string(offset));
        noticed += !reads_the_same_after_a_flip(expected, table, offset);
        if (HasFailure()) return;
      }
    }
  }
  EXPECT_GT(noticed, 0);
}

}  // namespace
}  // namespace troupe::kv
