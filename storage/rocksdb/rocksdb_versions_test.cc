// Databases that move between versions of RocksDB.
#include <gtest/gtest.h>
#include <rocksdb/table.h>

#include "storage/rocksdb/on_rocksdb.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/table_footers.h"

namespace troupe::storage {
namespace {

class rocksdb_versions_test : public testing::Test {
 protected:
  ~rocksdb_versions_test() override { std::filesystem::remove_all(dir_); }

  void SetUp() override {
    // The second start moves the state record into a table.
    ASSERT_TRUE(open_log().ok() && open_log().ok());
    ASSERT_FALSE(tables_in(path_).empty());
  }
  absl::Status open_log() { return open_on_rocksdb(dir_, node_id(1)).status(); }

  const std::string dir_ = testing::TempDir() + "versions";
  const std::string path_ = dir_ + "/rocksdb";
};

TEST_F(rocksdb_versions_test, a_log_has_table_format_5_with_xxh3) {
  std::ifstream table(*tables_in(path_).begin());
  EXPECT_EQ(table.seekg(-53, std::ios::end).get(), rocksdb::kXXH3);
  EXPECT_EQ(table.seekg(-12, std::ios::end).get(), 5);
}

TEST_F(rocksdb_versions_test, a_newer_table_is_reported_as_newer_and_kept) {
  const auto tables = tables_in(path_);
  give_newer_format(*tables.begin());
  const auto opened = open_log();
  EXPECT_TRUE(absl::IsUnimplemented(opened)) << opened;
  EXPECT_NE(opened.message().find("a newer RocksDB wrote it"), std::string::npos) << opened;
  EXPECT_EQ(tables_in(path_), tables);
}

TEST_F(rocksdb_versions_test, a_flipped_bit_in_the_format_version_is_corruption) {
  corrupt_format_version(*tables_in(path_).begin());
  EXPECT_EQ(open_log().code(), absl::StatusCode::kDataLoss);
}

TEST_F(rocksdb_versions_test, an_unknown_manifest_record_is_newer_only_if_it_is_intact) {
  std::string name;
  std::ifstream(path_ + "/CURRENT") >> name;
  const auto manifest = path_ + "/" + name;
  // Checksum, length 1, a whole record, tag 99.
  std::ofstream(manifest, std::ios::app).write("\x83\x0b\xea\xc0\x01\x00\x01\x63", 8);
  EXPECT_EQ(open_log().code(), absl::StatusCode::kUnimplemented);
  std::fstream(manifest).seekp(-1, std::ios::end).put(98);
  EXPECT_EQ(open_log().code(), absl::StatusCode::kDataLoss);
}

TEST_F(rocksdb_versions_test, a_newer_table_is_found_although_rocksdb_would_read_it_later) {
  auto options = options_for_a_log();
  options.disable_auto_compactions = true;
  options.max_open_files = 20;
  std::unique_ptr<rocksdb::DB> db;
  ASSERT_TRUE(open_rocksdb_database(options, path_, db).ok());
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(db->Put({}, "k", "v").ok() && db->Flush({}).ok());
  db = nullptr;
  const auto tables = tables_in(path_);
  give_newer_format(*std::next(tables.begin(), 5));
  EXPECT_TRUE(open_rocksdb_database(options, path_, db).IsNotSupported());
  EXPECT_EQ(db, nullptr);
}

}  // namespace
}  // namespace troupe::storage
