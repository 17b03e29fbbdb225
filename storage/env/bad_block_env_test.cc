#include "storage/env/bad_block_env.h"

#include <gtest/gtest.h>

#include "storage/env/files.h"
#include "storage/env/memory_env.h"

namespace troupe::storage {
namespace {

class bad_block_env_test : public testing::Test {
 protected:
  static constexpr uint64_t sector = memory_env::sector_size;

  void make_file(uint64_t size) {
    ASSERT_TRUE(disk_.create_dirs("d").ok());
    file_ = bad_block_env(disk_).open("d/f", open_mode::create).value();
    content_.assign(size, 'x');
    ASSERT_TRUE(file_->write(0, content_).ok());
  }
  // Returns what the file should read as afterwards.
  std::string& spoil(uint64_t number) {
    EXPECT_TRUE(disk_.spoil_sector("d/f", number * sector));
    const auto length = std::min(sector, content_.size() - (number * sector));
    return content_.replace(number * sector, length, length, '\xff');
  }

  memory_env disk_;
  std::unique_ptr<file> file_;
  std::string content_;
};

TEST_F(bad_block_env_test, only_the_bad_block_reads_as_other_bytes) {
  make_file(2000);
  const auto expected = spoil(1);
  EXPECT_EQ(file_->read(0, 5000).value(), expected);
  EXPECT_EQ(file_->read(500, 20).value(), expected.substr(500, 20));
  EXPECT_TRUE(disk_.has_bad_sectors()) << "reading changes nothing";
}

TEST_F(bad_block_env_test, an_error_that_passes_changes_no_byte) {
  make_file(300);
  disk_.set_read_fault([reads = 0](std::string_view call, const std::string&) mutable {
    return call == "read" && ++reads == 1 ? absl::UnknownError("error") : absl::OkStatus();
  });
  EXPECT_EQ(file_->read(0, 300).value(), content_);
}

TEST_F(bad_block_env_test, a_write_to_a_part_of_a_bad_block_replaces_it_and_keeps_the_size) {
  make_file(2000);
  spoil(2);
  const auto expected = spoil(3).replace(1530, 10, 10, 'y');
  ASSERT_TRUE(file_->write(1530, std::string(10, 'y')).ok());
  EXPECT_EQ(read_file(disk_, "d/f").value(), expected);
}

TEST_F(bad_block_env_test, a_failed_write_to_a_good_block_is_not_repeated) {
  make_file(2000);
  int writes = 0;
  disk_.set_fault([&](auto, auto) { return absl::UnknownError(std::to_string(++writes)); });
  EXPECT_EQ(file_->write(10, "y"), absl::UnknownError("1"));
  EXPECT_EQ(writes, 1);
}

TEST_F(bad_block_env_test, a_disk_that_reads_nothing_is_an_error_and_is_not_overwritten) {
  make_file(2000);
  for (uint64_t number = 0; number < 4; ++number) spoil(number);
  EXPECT_TRUE(absl::IsUnknown(file_->read(600, 10).status()));
  EXPECT_TRUE(absl::IsUnknown(file_->write(600, "y")));
  disk_.mend_sectors([](const std::string&) { return true; });
  EXPECT_EQ(file_->read(0, 2000).value(), std::string(2000, 'x'));
}

TEST_F(bad_block_env_test, more_than_a_mebibyte_of_bad_blocks_is_an_error) {
  make_file(2 << 20);
  for (uint64_t number = 1; number <= (1 << 20) / sector; ++number) spoil(number);
  EXPECT_TRUE(file_->read(0, content_.size()).ok());
  spoil(4000);
  EXPECT_TRUE(absl::IsUnknown(file_->read(0, content_.size()).status()));
}

}  // namespace
}  // namespace troupe::storage
