// What a CAF program gets of its command line and its configuration file.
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
// NOLINTEND(concurrency-mt-unsafe)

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
