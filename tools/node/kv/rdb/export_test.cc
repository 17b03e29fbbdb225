#include "tools/node/kv/rdb/export.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "tools/node/kv/rdb/read_file.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class an_export : public machine_test {
 protected:
  an_export() { std::filesystem::create_directory(dir); }
  ~an_export() override { std::filesystem::remove_all(dir); }

  const std::string dir = testing::TempDir() + "/exports", file = dir + "/dump.rdb";
};

TEST_P(an_export, has_the_keys_of_one_moment_with_the_dates_of_the_calendar) {
  for (int i = 0; i < 1000; ++i) say({"set", std::to_string(i), "v"});
  say({"rpush", "list", "a", "b"});
  say({"pexpireat", "list", "9000"});
  say({"hsetex", "hash", "pxat", "8000", "fields", "1", "f", "v"});
  const auto snapshot = m.get().begin_snapshot();
  say({"rpush", "list", "later"});
  ASSERT_EQ(export_rdb(*snapshot, dir, file, nullptr, std::chrono::seconds(2)), absl::OkStatus());
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(dir), {}), 1);

  any_machine other(machine_kind::memory);
  other.set_time(1);
  std::ifstream written(file);
  const auto run = [&](const rdb::origin&, std::span<const std::string_view> command) {
    other.command({command.begin(), command.end()});
    return absl::OkStatus();
  };
  ASSERT_TRUE(rdb::read_file(std::string(std::istreambuf_iterator<char>(written), {}), run).ok());
  EXPECT_EQ(other.command({"dbsize"}), ":1002\r\n");
  EXPECT_EQ(other.command({"hpexpiretime", "hash", "fields", "1", "f"}), "*1\r\n:6000\r\n");
  EXPECT_EQ(other.command({"llen", "list"}), ":2\r\n");
  EXPECT_EQ(other.command({"pexpiretime", "list"}), ":7000\r\n");
}

TEST_P(an_export, leaves_nothing_when_it_is_stopped_or_fails) {
  say({"set", "k", "v"});
  const auto whole = read_all(*m.get().begin_snapshot());
  bytes_source stopped(whole), cut(whole.substr(0, whole.size() / 2));
  const std::atomic<bool> stop = true;
  EXPECT_TRUE(absl::IsCancelled(export_rdb(stopped, dir, file, &stop)));
  EXPECT_FALSE(export_rdb(cut, dir, file).ok());
  EXPECT_TRUE(std::filesystem::is_empty(dir));
}

INSTANTIATE_TEST_SUITE_P(both, an_export, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
