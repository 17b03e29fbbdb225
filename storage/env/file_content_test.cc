#include "storage/env/file_content.h"

#include <cerrno>
#include <memory>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "storage/env/bad_blocks.h"
#include "storage/env/errors.h"
#include "storage/env/files.h"
#include "storage/env/memory_env.h"

namespace troupe::storage {
namespace {

class bad_sector_test : public testing::Test {
 protected:
  static constexpr uint64_t sector = memory_sector_size;
  using ranges = std::vector<byte_range>;

  void make_file(uint64_t size) {
    ASSERT_TRUE(disk_.create_dirs("d").ok());
    disk_.set_folio_size(2 << 20);
    file_ = disk_.open("d/f", open_mode::create).value();
    for (int i = 0; bytes_.size() < size; ++i) bytes_ += std::to_string(i);
    bytes_.resize(size);
    ASSERT_TRUE(file_->write(0, bytes_).ok());
  }
  void spoil(uint64_t number) { ASSERT_TRUE(disk_.spoil_sector("d/f", number * sector)); }
  void mend() {
    disk_.mend_sectors([](const std::string&) { return true; });
  }

  memory_env disk_;
  std::unique_ptr<file> file_;
  std::string bytes_;
};

TEST_F(bad_sector_test, a_read_names_exactly_the_bad_sectors_and_gives_no_byte_for_them) {
  make_file(600'000);
  for (const uint64_t number : {1, 2, 1171}) spoil(number);
  const auto content = file_content::read(*file_, 100, 700'000).value();
  EXPECT_EQ(content.unreadable(), (ranges{{512, 1536}, {599'552, 600'000}}));
  EXPECT_EQ(content.end(), 600'000u);
  EXPECT_EQ(content.from(100), bytes_.substr(100, 412));
  for (const uint64_t at : {512, 1535, 599'552, 600'000, 700'000}) EXPECT_EQ(content.from(at), "");
  EXPECT_TRUE(content.is_readable(100, 412) && content.is_readable(1536, 9));
  EXPECT_FALSE(content.is_readable(100, 413) || content.is_readable(1535, 9));
  const auto pieces = content.pieces_from(600);
  ASSERT_EQ(pieces.size(), 1u);
  EXPECT_EQ(pieces[0].offset, 1536u);
  EXPECT_EQ(pieces[0].bytes, bytes_.substr(1536, 599'552 - 1536));
  EXPECT_EQ(file_content(content).take_prefix(), bytes_.substr(100, 412));
}

TEST_F(bad_sector_test, a_bad_sector_beside_the_range_does_not_fail_the_read) {
  make_file(2000);
  spoil(1);
  EXPECT_EQ(file_content::read(*file_, 1024, 50).value().from(1024), bytes_.substr(1024, 50));
  EXPECT_EQ(read_with_retries(*file_, 1024, 50).value(), bytes_.substr(1024, 50));
  EXPECT_TRUE(absl::IsDataLoss(read_with_retries(*file_, 1023, 50).status()));
}

TEST_F(bad_sector_test, an_error_that_passes_leaves_all_readable) {
  make_file(300);
  disk_.set_read_fault([reads = 0](std::string_view call, const std::string&) mutable {
    return call == "read" && ++reads <= 3 ? absl::UnknownError("error") : absl::OkStatus();
  });
  EXPECT_EQ(file_content::read_all(*file_).value().from(0), bytes_);
}

TEST_F(bad_sector_test, a_disk_that_reads_nothing_is_an_error_and_is_not_overwritten) {
  make_file(2000);
  for (uint64_t number = 0; number < 4; ++number) spoil(number);
  EXPECT_TRUE(absl::IsUnknown(file_content::read(*file_, 600, 10).status()));
  EXPECT_TRUE(absl::IsUnknown(write_over_bad_blocks(*file_, 600, "y")));
  mend();
  EXPECT_EQ(file_->read(0, 2000).value(), bytes_);
}

TEST_F(bad_sector_test, more_than_a_mebibyte_of_bad_sectors_is_an_error) {
  make_file(2 << 20);
  for (uint64_t number = 1; number <= (1 << 20) / sector; ++number) spoil(number);
  EXPECT_TRUE(file_content::read_all(*file_).ok());
  spoil(4000);
  EXPECT_TRUE(absl::IsUnknown(file_content::read_all(*file_).status()));
}

TEST_F(bad_sector_test, a_write_over_a_part_of_a_bad_block_clears_the_rest_and_keeps_the_size) {
  make_file(2000);
  spoil(2);
  spoil(3);
  ASSERT_TRUE(write_over_bad_blocks(*file_, 1530, "0123456789").ok());
  bytes_.replace(1024, 976, 976, '\0').replace(1530, 10, "0123456789");
  EXPECT_EQ(read_file(disk_, "d/f").value(), bytes_);
}

TEST_F(bad_sector_test, a_bad_block_in_the_middle_of_a_write_does_not_fail_it) {
  make_file(2000);
  spoil(1);
  const std::string bytes(1500, 'y');
  ASSERT_TRUE(absl::IsUnknown(file_->write(10, bytes)));
  ASSERT_TRUE(write_over_bad_blocks(*file_, 10, bytes).ok());
  EXPECT_EQ(read_file(disk_, "d/f").value(), bytes_.replace(10, bytes.size(), bytes));
}

TEST_F(bad_sector_test, each_error_of_the_medium_counts_as_an_input_output_error) {
  for (const int error : {EIO, ENODATA, EILSEQ, EREMOTEIO})
    EXPECT_TRUE(absl::IsUnknown(status_of_errno(error, "read"))) << error;
  EXPECT_TRUE(absl::IsResourceExhausted(status_of_errno(ENOSPC, "write")));
}

TEST_F(bad_sector_test, a_write_fails_rather_than_give_up_bytes_that_must_be_kept) {
  make_file(2000);
  spoil(2);
  EXPECT_TRUE(absl::IsUnknown(write_over_bad_blocks(*file_, 1030, "y", /*keep=*/1030)));
  EXPECT_TRUE(disk_.has_bad_sectors());
  EXPECT_TRUE(write_over_bad_blocks(*file_, 1020, "0123456789", /*keep=*/1020).ok());
}

TEST_F(bad_sector_test, a_file_can_be_cut_within_a_bad_block) {
  make_file(2000);
  spoil(2);
  ASSERT_TRUE(truncate_in_bad_block(*file_, 1030).ok());
  EXPECT_EQ(read_file(disk_, "d/f").value(), bytes_.substr(0, 1024) + std::string(6, '\0'));
}

TEST_F(bad_sector_test, a_failed_write_to_a_good_block_is_not_repeated) {
  make_file(2000);
  int writes = 0;
  disk_.set_fault([&](auto, auto) { return absl::UnknownError(std::to_string(++writes)); });
  EXPECT_EQ(write_over_bad_blocks(*file_, 10, "y"), absl::UnknownError("1"));
  EXPECT_EQ(writes, 1);
}

}  // namespace
}  // namespace troupe::storage
