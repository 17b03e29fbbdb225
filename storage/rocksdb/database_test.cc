// What all databases have in common: private files, final errors, and erasure.
#include <sys/stat.h>

#include <atomic>
#include <filesystem>
#include <memory>
#include <string>

#include <absl/cleanup/cleanup.h>
#include <gtest/gtest.h>
#include <rocksdb/utilities/checkpoint.h>

#include "storage/rocksdb/erasure_checks.h"
#include "storage/rocksdb/on_rocksdb.h"
#include "storage/rocksdb/rocksdb_eraser.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_storage.h"
#include "storage/test_batches.h"

namespace troupe::storage {
namespace {

namespace fs = std::filesystem;

// A disk that can be full for new tables.
class small_disk final : public rocksdb::FileSystemWrapper {
 public:
  small_disk() : FileSystemWrapper(Default()) {}

  const char* Name() const override { return "small_disk"; }
  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    if (is_full && path.ends_with(".sst")) return rocksdb::IOStatus::NoSpace(path);
    return target()->NewWritableFile(path, options, file, debug);
  }
  rocksdb::IOStatus GetFreeSpace(const std::string& /*path*/, const rocksdb::IOOptions& /*options*/,
                                 uint64_t* free, rocksdb::IODebugContext* /*debug*/) override {
    *free = is_full ? 1 : uint64_t{1} << 40;
    return rocksdb::IOStatus::OK();
  }

  std::atomic<bool> is_full = false;
};

class database_test : public testing::Test {
 protected:
  database_test() {
    fs::create_directory(dir_);
    options_.create_if_missing = true;
    options_.compression = rocksdb::kNoCompression;
    options_.write_buffer_size = 64 << 10;
    rocksdb_eraser::erase_keys_too(options_);
  }
  ~database_test() override {
    db_ = nullptr;
    fs::remove_all(dir_);
  }

  void open() { ASSERT_TRUE(open_rocksdb_database(options_, dir_ + "/database", db_).ok()); }
  void open_on_small_disk() {
    options_.env = small_env_.get();
    open();
  }
  void put_table(const std::string& key, const std::string& value) {
    ASSERT_TRUE(db_->Put({}, key, value).ok() && db_->Flush({}).ok());
  }
  absl::Status erase() {
    rocksdb_eraser eraser(*db_, *db_->DefaultColumnFamily());
    return finish_pass([&] { return eraser.poll(); });
  }

  const std::string dir_ = testing::TempDir() + "database_test";
  const std::shared_ptr<small_disk> disk_ = std::make_shared<small_disk>();
  const std::unique_ptr<rocksdb::Env> small_env_ = rocksdb::NewCompositeEnv(disk_);
  rocksdb::Options options_ = common_rocksdb_options();
  std::unique_ptr<rocksdb::DB> db_;
};

TEST_F(database_test, all_files_are_private_whatever_the_umask) {
  const absl::Cleanup restore = [usual = ::umask(0)] { ::umask(usual); };
  open();
  put_table("key", "value");
  rocksdb::Checkpoint* checkpoint = nullptr;
  ASSERT_TRUE(rocksdb::Checkpoint::Create(db_.get(), &checkpoint).ok());
  ASSERT_TRUE(std::unique_ptr<rocksdb::Checkpoint>(checkpoint)->CreateCheckpoint(dir_ + "/c").ok());
  ASSERT_TRUE(open_on_rocksdb(dir_ + "/log", node_id(1)).value()->refuse("it is a copy").ok());
  db_ = nullptr;
  for (const auto& file : fs::recursive_directory_iterator(dir_))
    EXPECT_EQ(file.status().permissions() & ~fs::perms::owner_all, fs::perms::none) << file;
}

TEST_F(database_test, there_is_no_file_of_messages_that_could_lack_space) {
  open();
  EXPECT_FALSE(fs::exists(dir_ + "/database/LOG"));
}

TEST_F(database_test, on_a_full_disk_a_stalled_write_fails_instead_of_waiting) {
  open_on_small_disk();
  disk_->is_full = true;
  auto written = rocksdb::Status::OK();
  for (int i = 0; i < 100 && written.ok(); ++i)
    written = db_->Put({}, std::to_string(i), std::string(100'000, 'x'));
  EXPECT_TRUE(written.IsNoSpace()) << written.ToString();
}

TEST_F(database_test, a_compaction_without_space_ends_all_writing) {
  open_on_small_disk();
  ASSERT_TRUE(db_->Put({}, "a", "value").ok());
  put_table("z", "value");
  put_table("key", "between those");
  disk_->is_full = true;
  const auto compacted = db_->CompactRange({}, nullptr, nullptr);
  EXPECT_TRUE(compacted.IsNoSpace()) << compacted.ToString();
  EXPECT_TRUE(db_->Put({}, "key", "three").IsNoSpace());
}

TEST_F(database_test, a_pass_removes_old_values_and_keys_from_all_levels_and_the_manifest) {
  open();
  put_table("secret key", "value");
  put_table("kept", "secret value");
  ASSERT_TRUE(db_->CompactRange({}, nullptr, nullptr).ok());
  put_table("kept", "second secret value");
  ASSERT_TRUE(db_->Put({}, "kept", "new value").ok() && db_->Delete({}, "secret key").ok());
  ASSERT_EQ(erase(), absl::OkStatus());
  EXPECT_EQ(files_with(dir_, "secret"), "");
  EXPECT_NE(files_with(dir_, "new value"), "");
}

TEST_F(database_test, a_pass_rewrites_a_single_table_too) {
  open();
  ASSERT_TRUE(db_->Put({}, "secret key", "value").ok() && db_->Delete({}, "secret key").ok());
  ASSERT_EQ(erase(), absl::OkStatus());
  EXPECT_EQ(files_with(dir_, "secret"), "");
}

TEST_F(database_test, a_pass_without_space_is_refused_and_writing_goes_on) {
  open_on_small_disk();
  ASSERT_TRUE(db_->Put({}, "key", "one").ok());
  disk_->is_full = true;
  EXPECT_TRUE(absl::IsResourceExhausted(erase()));
  disk_->is_full = false;
  put_table("key", "two");
  EXPECT_EQ(erase(), absl::OkStatus());
}

TEST_F(database_test, a_cancelled_pass_does_not_prevent_the_next) {
  open();
  put_table("key", "secret");
  rocksdb_eraser eraser(*db_, *db_->DefaultColumnFamily());
  ASSERT_TRUE(eraser.poll().ok());
  eraser.cancel();
  put_table("key", "value");
  ASSERT_EQ(finish_pass([&] { return eraser.poll(); }), absl::OkStatus());
  EXPECT_EQ(files_with(dir_, "secret"), "");
}

TEST_F(database_test, purged_and_truncated_entries_leave_the_files_of_a_log_beside_a_state) {
  options_ = options_for_a_log();
  options_.create_if_missing = true;
  open();
  rocksdb::ColumnFamilyHandle* made = nullptr;
  ASSERT_TRUE(db_->CreateColumnFamily(options_, "log", &made).ok());
  const std::unique_ptr<rocksdb::ColumnFamilyHandle> family(made);
  const auto log = rocksdb_storage::open(*db_, *family, {.node = node_id(1)}).value();
  ASSERT_TRUE(log->append(batches_after(log->tail(), leader_of(1), 1)).ok());
  ASSERT_TRUE(db_->Flush({}, family.get()).ok());
  ASSERT_TRUE(db_->Put({}, "a state that keeps", "the write-ahead log").ok());
  ASSERT_TRUE(log->append(batches_after(log->tail(), leader_of(1), 3)).ok());
  ASSERT_TRUE(log->purge(log_index(2)).ok() && log->truncate_after(log_index(3)).ok());
  ASSERT_EQ(finish_pass([&] { return log->remove_purged(); }), absl::OkStatus());
  for (const auto* gone : {"entry 1 ", "entry 2 ", "entry 4 "})
    EXPECT_EQ(files_with(dir_, gone), "") << gone;
  EXPECT_NE(files_with(dir_, "entry 3 "), "");
}

}  // namespace
}  // namespace troupe::storage
