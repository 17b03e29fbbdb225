// What a CAF program gets of its command line and its configuration file.
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>

#include "actors/member_options.h"
#include "actors/runtime/compat/system.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;

// `lines` are those of the group "troupe" in the file. Only CAF 0.17, whose settings have no
// prefix, has files with sections.
absl::StatusOr<member_options> parsed(std::vector<std::string> words,
                                      const std::string& lines = "") {
  for (auto& word : words) word.insert(0, "--troupe.");
  std::istringstream file(compat::setting("").empty() ? "[troupe]\n" + lines
                                                      : "troupe {\n" + lines + "}\n");
  host_config config;
  if (config.parse(std::move(words), file)) return absl::AbortedError("CAF refuses it");
  return options_of(config);
}

std::string error_for(const std::vector<std::string>& words, const std::string& lines = "") {
  return std::string(parsed(words, lines).status().message());
}

TEST(caf_options_test, the_released_names_keep_their_meaning) {
  const auto o = parsed({"id=2", "address=a:1", "listen=b:2", "election-timeout=600ms",
                         "manual-upgrade", "shared-port", "network=middleman", "skip-entries=4, 5",
                         "request-timeout=2min", "data-dir=007"})
                     .value();
  EXPECT_EQ(std::tuple(o.id, o.address, o.listen, o.data_dir), std::tuple(2U, "a:1", "b:2", "007"));
  EXPECT_EQ(o.node.timing.election_timeout_max, 1200ms);
  EXPECT_EQ(o.node.timing.heartbeat_interval, 200ms);
  EXPECT_TRUE(!o.node.auto_upgrade && o.network.shares_port && o.network.is_middleman());
  EXPECT_EQ(o.node.skip_entries, (std::set{log_index(4), log_index(5)}));
  EXPECT_EQ(o.request_timeout, 2min);
  EXPECT_FALSE(o.log_level) << "the program's own level stays";
}

TEST(caf_options_test, a_program_has_the_options_of_the_redis_node_and_those_of_hosts) {
  const auto o = parsed({"address=a:1", "snapshot-after-bytes=3mb", "keep-entries=7", "voter=false",
                         "balance-leaders=false", "log-budget=1.5 GiB", "election-timeout-min=1s",
                         "skip-entries=orders:9", "compression=3"})
                     .value();
  EXPECT_EQ(o.address, "a:1");
  EXPECT_EQ(o.node.compaction.snapshot_after_bytes, MiB(3));
  EXPECT_EQ(std::pair(o.node.compaction.keep_entries, o.node.compaction.compression),
            std::pair(7UL, 3U));
  EXPECT_FALSE(o.voter || o.balance_leaders);
  EXPECT_EQ(o.budgets.log_space, MiB(1536));
  EXPECT_EQ(o.node.timing.election_timeout_max, 2s);
  EXPECT_EQ(o.skip_entries_by_group.at("orders"), std::set{log_index(9)});
}

TEST(caf_options_test, a_file_may_have_a_plain_number_for_a_size_a_ratio_or_a_list) {
  const auto o =
      parsed({},
             "batch=4096\nwindow=\"2MiB\"\nclock-drift=2\nsample-ratio=0.0000001\nskip-entries=5\n")
          .value();
  EXPECT_EQ(o.node.limits.batch, KiB(4));
  EXPECT_EQ(o.node.limits.replication.window, MiB(2));
  EXPECT_EQ(o.node.limits.clock_drift, 2);
  EXPECT_DOUBLE_EQ(o.node.tracing.sample_ratio, 1e-7);
  EXPECT_EQ(o.node.skip_entries, std::set{log_index(5)});
}

TEST(caf_options_test, a_value_in_quotes_counts_and_a_wrong_one_is_refused) {
  const auto o = parsed({}, "id=\"2\"\nreplace-after=\"2h\"\nmanual-upgrade=\"true\"\n").value();
  EXPECT_EQ(o.id, 2U);
  EXPECT_EQ(o.management.replace_after, 2h);
  EXPECT_FALSE(o.node.auto_upgrade);
  for (const auto* line :
       {"id=-1\n", "id=1.5\n", "replace-after=5\n", "manual-upgrade=7\n", "id=[1,2]\n"})
    EXPECT_NE(error_for({}, line), "") << line;
}

TEST(caf_options_test, a_list_counts_and_a_misspelled_group_is_refused) {
  EXPECT_EQ(parsed({}, "join=[\"a:1\", \"b:1\"]\n").value().join, "a:1,b:1");
  EXPECT_EQ(error_for({}, compat::setting("").empty() ? "[Troupe]\nid=2\n" : "}\nTroupe {\nid=2\n"),
            "Troupe.id: Troupe reads its options only in the group troupe");
}

// NOLINTBEGIN(concurrency-mt-unsafe): the test has one thread
TEST(caf_options_test, a_variable_sets_what_the_config_leaves_out) {
  ::setenv("TROUPE_ADDRESS", "a:1", 1);
  ::setenv("TROUPE_REPLACE_AFTER", "2min", 1);
  EXPECT_EQ(parsed({}).value().address, "a:1");
  EXPECT_EQ(parsed({"address=b:1"}).value().address, "b:1");
  EXPECT_EQ(parsed({}).value().management.replace_after, 2min);
  ::setenv("TROUPE_REPLACE_AFTER", "soon", 1);
  EXPECT_TRUE(error_for({}).starts_with("TROUPE_REPLACE_AFTER: 'soon' is not"));
  ::unsetenv("TROUPE_ADDRESS");
  ::unsetenv("TROUPE_REPLACE_AFTER");
}

TEST(caf_options_test, a_misspelled_variable_is_named_but_not_one_of_another_program) {
  const auto log_with = [](const char* variable) {
    ::setenv(variable, "1", 1);
    testing::internal::CaptureStderr();
    EXPECT_TRUE(parsed({"address=a:1"}).ok());
    ::unsetenv(variable);
    return testing::internal::GetCapturedStderr();
  };
  for (const auto& [variable, meant] : {std::pair("TROUPE_DATADIR", "TROUPE_DATA_DIR"),
                                        {"troupe_data_dir", "TROUPE_DATA_DIR"},
                                        {"TROUPE_API_TOKENS_FILE", "TROUPE_API_TOKEN_FILE"},
                                        {"TROUPE_SECRET", "TROUPE_SECRET_FILE"},
                                        {"TROUPE_RAFT_ADDRESS", "use TROUPE_ADDRESS"}})
    EXPECT_NE(log_with(variable).find(meant), std::string::npos) << variable;
  for (const auto* variable : {"TROUPE_PORT", "TROUPE_SERVICE_HOST", "TROUPE_PORT_7101_TCP_ADDR",
                               "TROUPE_CTL_NODE", "TROUPE_SEED", "TROUPE_ZONE"})
    EXPECT_EQ(log_with(variable), "") << variable;
}
// NOLINTEND(concurrency-mt-unsafe)

absl::StatusOr<member_options> parsed_from_disk(const std::string& bytes) {
  std::string program = "program", flag = "--config-file=" + testing::TempDir() + "/config";
  std::ofstream(flag.substr(flag.find('=') + 1), std::ios::binary) << bytes;
  char* argv[] = {program.data(), flag.data()};
  host_config config;
  if (config.parse(2, argv)) return absl::AbortedError("CAF refuses it");
  return options_of(config);
}

TEST(caf_options_test, the_null_device_is_an_empty_file) {
  std::string program = "program", flag = "--config-file=/dev/null";
  char* argv[] = {program.data(), flag.data()};
  EXPECT_FALSE(host_config().parse(2, argv));
}

TEST(caf_options_test, a_file_has_the_encodings_and_comments_of_the_redis_nodes) {
  const std::string text =
      "# the shop\r\ntroupe { # ours\r\n; more\rdata-dir=\"/a\\\" #1\" # it's new\r\n}";
  std::string utf16 = "\xff\xfe";
  for (const char c : text) utf16 += {c, '\0'};
  for (const auto& bytes : {text, "\xef\xbb\xbf" + text, "\u00a0" + text, utf16})
    EXPECT_EQ(parsed_from_disk(bytes).value().data_dir, "/a\" #1");
}

TEST(caf_options_test, a_wrong_file_ends_the_program_for_good_and_its_line_is_named) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  EXPECT_EXIT(static_cast<void>(parsed_from_disk("# one\ntroupe {\ndata-dir=/a\n}\n")),
              testing::ExitedWithCode(2), "/config: .*line 3");
  if (!compat::setting("").empty()) return;  // only CAF 0.17 has files with sections
  EXPECT_EXIT(static_cast<void>(parsed_from_disk("[troupe]\ndata-dir=\"/a\nid=1\n")),
              testing::ExitedWithCode(2), "/config: .*line 2");
}

TEST(caf_options_test, a_mistake_is_named_as_the_option_is_spelled) {
  EXPECT_EQ(error_for({"keep-bytes=much"}),
            "keep-bytes: 'much' is not a size such as 64MiB or 4096");
  EXPECT_EQ(error_for({"max-pending-bytes=0"}), "max-pending-bytes: must be at least 1");
  EXPECT_EQ(error_for({"election-timeout=1s", "heartbeat-interval=5ms"}),
            "election-timeout: does not go with the options that it sets");
  EXPECT_EQ(error_for({}, "data_dir=\"x\"\n"), "data_dir: is no option of the group troupe");
}

}  // namespace
}  // namespace troupe
