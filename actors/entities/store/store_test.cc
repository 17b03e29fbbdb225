// The stores in memory, on the fake disk and on RocksDB, each against a std::map.
#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <random>
#include <set>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "actors/command_format.h"
#include "actors/entities/store/fake_disk.h"
#include "actors/entities/store/rocksdb_disk.h"
#include "storage/rocksdb/erasure_checks.h"

namespace troupe::entity_detail {
namespace {

using model = std::map<std::string, std::string>;
using record_list = std::vector<std::pair<std::string, std::string>>;

record_list read_all(const record_map::reader& next) {
  record_list all;
  while (next([&](auto key, auto value) { all.emplace_back(key, value); })) {
  }
  return all;
}

std::string new_directory(const std::string& name) {
  auto dir = testing::TempDir() + "/" + name;
  std::filesystem::create_directories(dir);
  return dir;
}

std::unique_ptr<record_store> store_on_rocksdb(const std::string& dir) {
  const auto disk = make_rocksdb_disk(dir, 1);
  disk->set_memory(256 << 10);
  return make_disk_store(disk, "entities-0", 8 << 10);
}

class comparison {
 public:
  explicit comparison(record_store& store) : map_(store.make_map()) {}

  void step() {
    const auto key = random_key();
    const auto old = expected_.contains(key) ? expected_[key] : "";
    if (rng_() % 4 == 0) map_->prefetch(std::array{random_key(), key, random_key(), key});
    const auto found = map_->find(key);
    ASSERT_EQ(found ? found->bytes : "", old);
    const auto value = std::to_string(rng_()) + std::string(rng_() % 200, 'x');
    if (!old.empty() && rng_() % 2 == 0) {
      map_->remove(key);
      expected_.erase(key);
    } else if (old.empty() && rng_() % 2 == 0) {
      map_->add(key, expected_[key] = value);
    } else {
      ASSERT_EQ(map_->exchange(key, expected_[key] = value), old);
    }
    if (rng_() % 50 == 0) compare_scan({random_key(), random_key(), rng_() % 2 == 0});
    if (rng_() % 2000 == 0) compare_reader();
  }

 private:
  std::string random_key() {
    std::string key(1 + rng_() % 6, '\0');
    for (auto& c : key) c = std::array{'\0', 'a', 'b', '\xff'}[rng_() % 4];
    return key;
  }
  void compare_scan(const key_range& range) {
    record_list wanted, got;
    if (!range.is_empty())
      wanted.assign(expected_.lower_bound(range.from), expected_.lower_bound(range.before));
    if (range.is_backward) std::ranges::reverse(wanted);
    map_->scan(range, [&](auto key, auto value) {
      got.emplace_back(key, value);
      return true;
    });
    ASSERT_EQ(got, wanted);
  }
  void compare_reader() {
    ASSERT_EQ(reader_ ? read_all(reader_) : record_list(), when_it_began_);
    reader_ = map_->begin_reading();
    when_it_began_.assign(expected_.begin(), expected_.end());
  }

  std::unique_ptr<record_map> map_;
  model expected_;
  record_map::reader reader_;
  record_list when_it_began_;
  std::mt19937 rng_{static_cast<unsigned>(testing::UnitTest::GetInstance()->random_seed())};
};

void compare(record_store& store) {
  SCOPED_TRACE(testing::Message() << "replay with --gtest_shuffle --gtest_random_seed="
                                  << testing::UnitTest::GetInstance()->random_seed());
  comparison one(store), other(store);
  for (int i = 0; i < 30'000 && !testing::Test::HasFailure(); ++i)
    (i % 3 == 0 ? one : other).step();
}

TEST(store_test, maps_in_memory_are_ordered_maps_whose_readers_see_one_moment) {
  compare(*make_memory_store());
}

TEST(store_test, so_are_those_on_the_fake_disk) {
  compare(*make_disk_store(std::make_shared<fake_disk>(), "entities-0", 8 << 10));
}

TEST(store_test, so_are_those_on_rocksdb_which_leave_no_file) {
  const auto dir = new_directory("compared");
  compare(*store_on_rocksdb(dir));
  EXPECT_TRUE(std::filesystem::is_empty(dir));
}

TEST(store_test, after_one_failure_not_even_the_cache_answers) {
  const auto disk = std::make_shared<fake_disk>();
  const auto store = make_disk_store(disk, "entities-0", 8 << 10);
  const auto map = store->make_map();
  map->add("cached", "1");
  disk->fails = [] { return true; };
  EXPECT_THROW(map->begin_reading(), machine_storage_failure);
  disk->fails = [] { return false; };
  EXPECT_THROW(map->find("cached"), machine_storage_failure);
  EXPECT_THROW(store->check(), machine_storage_failure);
}

TEST(store_test, a_prefetch_reads_its_first_keys_once_and_keeps_them_for_their_use) {
  const auto disk = std::make_shared<fake_disk>();
  const auto map = make_disk_store(disk, "entities-0", 1 << 20)->make_map();
  std::vector<std::string> keys(500, "0");
  for (int i = 0; i < 1000; ++i)
    map->add(keys.emplace_back(std::to_string(i)), std::string(1000, 'x'));
  map->prefetch(keys);
  for (int i = 0; i < 50; ++i) EXPECT_TRUE(map->find(std::to_string(i)));
  EXPECT_EQ(disk->lookups, 1U);
  EXPECT_LT(disk->records_read, 100U);
}

class erasure_test : public testing::Test {
 protected:
  static constexpr int count = 20'000, record_bytes = 1000;

  erasure_test() {
    for (int i = 0; i < count; ++i) map_->add(key_of(i), std::string(record_bytes, 'x'));
  }
  static std::string key_of(int i) { return std::to_string(count + i); }
  void erase_first(int erased) {
    for (int i = 0; i < erased; ++i) map_->remove(key_of(i));
    map_->begin_reading();  // writes the cache
  }
  // A thread of the database's own compacts it.
  bool shrinks_to(int records, const std::function<void()>& meanwhile) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (bytes_of_tables() > uint64_t{record_bytes} * records) {
      if (std::chrono::steady_clock::now() > deadline) return false;
      meanwhile();
    }
    return true;
  }
  uint64_t bytes_of_tables() const {
    uint64_t sum = 0;
    for (const auto& file : std::filesystem::recursive_directory_iterator(dir_)) {
      std::error_code gone;
      if (const auto size = file.file_size(gone); !gone && file.path().extension() == ".sst")
        sum += size;
    }
    return sum;
  }

  const std::string dir_ =
      new_directory(testing::UnitTest::GetInstance()->current_test_info()->name());
  const std::unique_ptr<record_store> store_ = store_on_rocksdb(dir_);
  const std::unique_ptr<record_map> map_ = store_->make_map();
};

TEST_F(erasure_test, erased_records_leave_the_disk_without_further_writes) {
  erase_first(count * 9 / 10);
  EXPECT_TRUE(shrinks_to(count / 3, std::this_thread::yield));
}

TEST_F(erasure_test, so_do_a_few_that_scans_keep_passing_over) {
  erase_first(count / 5);
  EXPECT_TRUE(
      shrinks_to(count * 9 / 10, [&] { map_->scan({}, [](auto, auto) { return false; }); }));
}

absl::Status remove_erased(record_store& from) {
  return storage::finish_pass([&] { return from.remove_erased(); });
}

TEST(store_test, a_pass_leaves_no_erased_key_and_no_old_value_in_any_file) {
  const auto dir = new_directory("erased");
  const auto store = store_on_rocksdb(dir);
  const auto map = store->make_map();
  map->add("secret key", "value");
  map->add("kept", "secret value");
  ASSERT_EQ(remove_erased(*store), absl::OkStatus());
  ASSERT_EQ(read_all(map->begin_reading()).size(), 2U);  // writes the cache
  ASSERT_EQ(remove_erased(*store), absl::OkStatus());
  ASSERT_NE(storage::files_with(dir, "secret key"), "");

  map->remove("secret key");
  map->exchange("kept", "new value");
  ASSERT_EQ(remove_erased(*store), absl::OkStatus());
  EXPECT_EQ(storage::files_with(dir, "secret"), "");
  EXPECT_EQ(read_all(map->begin_reading()), (record_list{{"kept", "new value"}}));
}

// A map in two tables of one level. RocksDB 7.8 may lose an error at the step between them.
class damaged_table_test : public testing::Test {
 protected:
  static constexpr int count = 700, record_bytes = 100'000;

  void SetUp() override {
    disk_->set_memory(64 << 20);
    for (int i = 0; i < count; ++i)
      map_->add(std::to_string(count * 10 + i), std::string(record_bytes, 'x'));
    ASSERT_EQ(remove_erased(*store_), absl::OkStatus());
    for (const auto& file : std::filesystem::recursive_directory_iterator(dir_))
      if (file.path().extension() == ".sst" && file.file_size() > record_bytes)
        tables_.insert(file.path());
    ASSERT_EQ(tables_.size(), 2U);
  }
  void damage_first_record_of_second_table() {
    std::fstream(*tables_.rbegin()).seekp(record_bytes / 2) << "damage";
  }
  void damage_last_record_of_first_table() {
    std::fstream(*tables_.begin()).seekp(-record_bytes * 3 / 4, std::ios::end) << "damage";
  }
  void scan(bool is_backward) {
    map_->scan({"0", "9", is_backward}, [](auto, auto) { return true; });
  }

  const std::string dir_ = new_directory("two_tables");
  const std::shared_ptr<record_disk> disk_ = make_rocksdb_disk(dir_, 1);
  const std::unique_ptr<record_store> store_ = make_disk_store(disk_, "entities-0", 8 << 10);
  const std::unique_ptr<record_map> map_ = store_->make_map();
  std::set<std::filesystem::path> tables_;
};

TEST_F(damaged_table_test, a_scan_fails_and_is_never_short) {
  damage_first_record_of_second_table();
  EXPECT_THROW(scan(/*is_backward=*/false), machine_storage_failure);
}

TEST_F(damaged_table_test, so_does_a_backward_scan) {
  damage_last_record_of_first_table();
  EXPECT_THROW(scan(/*is_backward=*/true), machine_storage_failure);
}

TEST_F(damaged_table_test, so_does_the_removal_of_erased_records) {
  damage_first_record_of_second_table();
  EXPECT_THROW(remove_erased(*store_).IgnoreError(), machine_storage_failure);
}

TEST_F(damaged_table_test, so_does_the_reader_of_a_snapshot) {
  damage_first_record_of_second_table();
  EXPECT_THROW(read_all(map_->begin_reading()), machine_storage_failure);
}

void expect_failure_of_damaged_files(bool prefetches) {
  constexpr int count = 5000;
  const auto dir = new_directory("damaged");
  const auto store = store_on_rocksdb(dir);
  const auto map = store->make_map();
  for (int i = 0; i < count; ++i) map->add(std::to_string(count + i), std::string(1000, 'x'));
  std::error_code gone;  // by a compaction
  for (const auto& file : std::filesystem::recursive_directory_iterator(dir, gone))
    if (file.path().extension() == ".sst")
      std::fstream(file.path(), std::ios::in | std::ios::out).seekp(100) << "damage";
  const auto find_all = [&] {
    for (int i = 0; i < count; ++i) {
      const auto key = std::to_string(count + i);
      if (prefetches) map->prefetch(std::array{key});
      ASSERT_TRUE(map->find(key));
    }
  };
  EXPECT_THROW(find_all(), machine_storage_failure);
}

TEST(store_test, a_damaged_file_is_a_failure_and_never_a_missing_record) {
  expect_failure_of_damaged_files(/*prefetches=*/false);
  expect_failure_of_damaged_files(/*prefetches=*/true);
}

}  // namespace
}  // namespace troupe::entity_detail
