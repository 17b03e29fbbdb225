// What the comparison with a real Redis cannot see: clocks, limits, large streams and additions.
#include <gtest/gtest.h>

#include "absl/strings/str_split.h"
#include "tools/node/kv/engine/registry.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class streams : public machine_test {
 protected:
  // The reply in one line, without the lengths of its strings.
  std::string run(const std::string& line) {
    std::string shown;
    for (const std::string& part : words_of(m.command(words_of(line, " ")), "\r\n"))
      if (part[0] != '$' || part == "$-1") shown += (shown.empty() ? "" : " ") + part;
    return shown;
  }
  // The stream s with the ids from 1 on, and its group g that has read none.
  void add(int count, const std::string& value = "v") {
    run("xgroup create s g 0 mkstream");
    for (int i = 1; i <= count; ++i) say({"xadd", "s", std::to_string(i), "f", value});
  }

 private:
  static std::vector<std::string> words_of(const std::string& text, const char* separator) {
    return absl::StrSplit(text, separator, absl::SkipEmpty());
  }
};

TEST_P(streams, take_their_ids_from_the_time_of_the_log_and_never_go_back) {
  m.set_time(5000);
  EXPECT_EQ(run("xadd s * f v"), "5000-0");
  EXPECT_EQ(run("xadd s * f v"), "5000-1");
  run("xadd s 6000-18446744073709551615 f v");
  EXPECT_EQ(run("xadd s 6000-* f v").substr(0, 4), "-ERR");
  EXPECT_EQ(run("xadd s * f v"), "6001-0");
  EXPECT_EQ(run("xadd s 18446744073709551616 f v").substr(0, 22), "-ERR Invalid stream ID");
}

TEST_P(streams, have_dates_in_their_ids_when_the_log_is_ahead) {
  m.set_time(5000);
  auto entry = encode_command({"xadd", "s", "*", "f", "v"});
  put_time_offset(2000, entry);
  EXPECT_EQ(m.apply(entry), "$6\r\n3000-0\r\n");
}

TEST_P(streams, stay_a_key_without_entries) {
  run("xadd s maxlen 0 7 f v");
  EXPECT_EQ(run("type s"), "+stream");
  EXPECT_EQ(run("object encoding s"), "stream");
  EXPECT_EQ(run("xlen s"), ":0");
  EXPECT_EQ(run("xadd s 7-* f v"), "7-1");
  EXPECT_EQ(run("sort s").substr(0, 10), "-WRONGTYPE");
}

TEST_P(streams, of_any_size_have_ranges_from_both_ends) {
  add(3000);
  EXPECT_EQ(run("xdel s 2000 9999"), ":1");
  EXPECT_EQ(run("xrange s (1999 + count 1"), "*1 *2 2001-0 *2 f v");
  EXPECT_EQ(run("xrevrange s 2000 - count 1"), "*1 *2 1999-0 *2 f v");
  EXPECT_EQ(run("xread streams none s 0 2999"), "@1 ;2 s *1 *2 3000-0 *2 f v");
  EXPECT_EQ(run("xread block 0 streams s $"), "*-1");
}

TEST_P(streams, are_trimmed_exactly_up_to_the_limit) {
  add(500);
  EXPECT_EQ(run("xtrim s maxlen ~ 10 limit 7"), ":7");
  EXPECT_EQ(run("xtrim s minid ~ 101"), ":93");
  EXPECT_EQ(run("xtrim s maxlen ~ 10 limit 0"), ":390");
}

TEST_P(streams, are_copied_and_removed_with_all_their_pages) {
  add(1000);
  run("xreadgroup group g a streams s >");
  EXPECT_GT(std::stoi(run("memory usage s samples 0").substr(1)), 100'000);
  run("copy s t");
  EXPECT_EQ(run("xgroup destroy s g"), ":1");
  EXPECT_EQ(run("xtrim s maxlen 0"), ":1000");
  EXPECT_EQ(run("xpending t g"), "*4 :1000 1-0 1000-0 *1 *2 a 1000");
  run("del t");
  EXPECT_EQ(m.pages_in_use(), 0U);
}

TEST_P(streams, lose_only_the_pending_entries_of_a_deleted_consumer) {
  add(900);
  for (const std::string consumer : {"a", "a\xff", "b"})
    run("xreadgroup group g " + consumer + " count 300 streams s >");
  EXPECT_EQ(run("xgroup delconsumer s g a\xff"), ":300");
  EXPECT_EQ(run("xpending s g"), "*4 :600 1-0 900-0 *2 *2 a 300 *2 b 300");
  EXPECT_EQ(run("xpending s g 301 + 1"), "*1 *4 601-0 b :0 :1");
}

TEST_P(streams, give_an_entry_to_another_consumer_once_it_was_idle_long_enough) {
  add(2);
  run("xreadgroup group g a streams s >");
  m.set_time(101);
  EXPECT_EQ(run("xclaim s g b 101 1"), "*0");
  EXPECT_EQ(run("xclaim s g b 100 1 1 idle 30"), "*1 *2 1-0 *2 f v");
  EXPECT_EQ(run("xpending s g - + 9"), "*2 *4 1-0 b :30 :2 *4 2-0 a :100 :1");
  EXPECT_EQ(run("xautoclaim s g c 50 - justid"), "*3 0-0 *1 2-0 *0");
  EXPECT_EQ(run("xinfo consumers s g").substr(0, 50),
            "&3 %4 name a pending :0 idle :100 inactive :100 %4");
}

TEST_P(streams, deliver_nothing_if_the_reply_is_too_long) {
  add(3, std::string(30'000, 'v'));
  EXPECT_EQ(error_in(say({"xreadgroup", "group", "g", "a", "streams", "s", ">"})),
            errc::returns_too_much);
  EXPECT_EQ(error_in(say({"xclaim", "s", "g", "a", "0", "1", "2", "3", "force"})),
            errc::returns_too_much);
  EXPECT_EQ(run("xinfo groups s"),
            "&1 %6 name g consumers :0 pending :0 last-delivered-id 0-0 entries-read $-1 lag :3");
}

TEST_P(streams, do_not_count_trimmed_entries_in_the_lag_of_a_group) {
  add(10);
  run("xreadgroup group g a count 1 streams s >");
  run("xtrim s maxlen 3");
  EXPECT_TRUE(run("xinfo groups s").ends_with("entries-read :1 lag :3"));
  run("xreadgroup group g a count 1 streams s >");
  EXPECT_TRUE(run("xinfo groups s").ends_with("entries-read :8 lag :2"));
  run("xdel s 9 10");
  EXPECT_TRUE(run("xinfo groups s").ends_with("lag :0"));
}

TEST_P(streams, correct_the_lag_that_version_1_has_left) {
  m.set_version(version_1);
  add(10);
  run("xreadgroup group g a count 1 streams s >");
  run("xtrim s maxlen 3");
  run("xreadgroup group g a streams s >");
  EXPECT_TRUE(m.transaction({{"xinfo", "groups", "s"}}).ends_with("lag\r\n:6\r\n"));
  m.set_version(version_2);
  EXPECT_TRUE(run("xinfo groups s").ends_with("lag :0"));
  run("xadd s 11 f v");
  run("xreadgroup group g a streams s >");
  run("xadd s 12 f v");
  EXPECT_TRUE(run("xinfo groups s").ends_with("entries-read :11 lag :1"));
}

TEST_P(streams, can_be_given_a_pending_entry_that_was_deleted) {
  add(0);
  m.set_time(100);
  EXPECT_EQ(run("xclaim s g a 0 5 force justid"), "*0");
  EXPECT_EQ(run("xclaim s g a 0 5 keepdeleted"), "-ERR KEEPDELETED requires FORCE and JUSTID");
  EXPECT_EQ(run("xclaim s g a 0 5 time 60 retrycount 3 force justid keepdeleted"), "*1 5-0");
  EXPECT_EQ(run("xpending s g - + 9"), "*1 *4 5-0 a :40 :3");
  EXPECT_EQ(run("xreadgroup group g a streams s 0"), "@1 ;2 s *1 *2 5-0 *-1");
  EXPECT_EQ(run("xautoclaim s g b 0 -"), "*3 0-0 *0 *1 5-0");
}

TEST_P(streams, refuse_names_that_are_too_long) {
  add(1);
  const std::string name(max_key_bytes + 1, 'n');
  for (const auto& line : {"xgroup create s " + name + " 0", "xgroup createconsumer s g " + name,
                           "xreadgroup group g " + name + " streams s >",
                           "xclaim s g " + name + " 0 1", "xautoclaim s g " + name + " 0 -"})
    EXPECT_EQ(run(line), "-ERR the name of a group or consumer is longer than 65536 bytes");
}

INSTANTIATE_TEST_SUITE_P(on, streams, both_kinds, name_of_kind);

TEST(stream_keys, are_behind_the_option_and_not_behind_a_name_like_it) {
  const std::string_view command[] = {"xreadgroup", "GROUP", "streams", "streams", "STREAMS",
                                      "a",          "b",     "0",       ">"};
  std::vector<size_t> keys;
  each_key(*find_command(command[0]), command, [&](size_t at, key_use) {
    keys.push_back(at);
    return true;
  });
  EXPECT_EQ(keys, (std::vector<size_t>{5, 6}));
}

}  // namespace
}  // namespace troupe::kv
