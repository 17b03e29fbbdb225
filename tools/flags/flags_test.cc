#include "tools/flags/flags.h"

#include <cstdlib>
#include <fstream>

#include <gtest/gtest.h>

#include "absl/flags/flag.h"
#include "absl/flags/reflection.h"
#include "absl/time/time.h"
#include "tools/flags/path.h"
#include "tools/flags/values.h"

ABSL_FLAG(std::optional<troupe::tools::byte_size>, quota, std::nullopt, "");
ABSL_FLAG(troupe::tools::path, config, {}, "");
ABSL_FLAG(troupe::tools::path, place, {}, "");
ABSL_FLAG(absl::Duration, patience, absl::Seconds(1), "");
ABSL_FLAG(uint64_t, members, 1, "");
ABSL_FLAG(bool, loud, false, "");

namespace troupe::tools {
namespace {

void parse(std::vector<std::string> line) {
  std::vector<char*> argv{const_cast<char*>("tool")};
  for (auto& word : line) argv.push_back(word.data());
  parse_flags({"tool", "", "tools/flags/", "TOOL_"}, static_cast<int>(argv.size()), argv.data());
}

// A variable of the environment, for as long as this lives.
class variable {
 public:
  variable(const char* name, const char* value) : name_(name) { ::setenv(name, value, 1); }
  ~variable() { ::unsetenv(name_); }

 private:
  const char* const name_;
};

std::string file_with(const std::string& text) {
  const auto name = testing::TempDir() + "/settings.conf";
  std::ofstream(name) << text;
  return name;
}

TEST(Flags, AValueThatIsNoneIsToldWhatWouldBe) {
  const auto refused = testing::ExitedWithCode(2);
  EXPECT_EXIT(parse({"--patience=5"}), refused, "--patience: '5' is not a duration such as 5s");
  EXPECT_EXIT(parse({"--members=x"}), refused, "--members: 'x' is not a whole number");
  EXPECT_EXIT(parse({"--loud=maybe"}), refused, "--loud: 'maybe' is not true or false");
  EXPECT_EXIT(parse({"--quota="}), refused, "--quota: '' is not a size such as 64MiB");
}

TEST(Flags, ASlipOfTheFingersIsTold) {
  const std::string known[] = {"get", "members", "remove"};
  for (const auto* word : {"memebrs", "member", "mmbers", "members2", "Members"})
    EXPECT_EQ(did_you_mean(word, known), ", did you mean 'members'?") << word;
  for (const auto* word : {"", "x", "frobnicate", "mebmesr2"})
    EXPECT_EQ(did_you_mean(word, known), "") << word;
  EXPECT_EXIT(parse({"--memebrs=3"}), testing::ExitedWithCode(2), "did you mean 'members'");
}

TEST(Flags, TheCommandLineIsStrongerThanTheEnvironmentAndThatThanTheFile) {
  const absl::FlagSaver as_they_were;
  const auto file = file_with("members = 3\npatience = 3s\nloud = true\n");
  const variable members("TOOL_MEMBERS", "2"), patience("TOOL_PATIENCE", "2s");
  const variable config("TOOL_CONFIG", file.c_str());
  parse({"--members=1"});
  EXPECT_EQ(absl::GetFlag(FLAGS_members), 1u);
  EXPECT_EQ(absl::GetFlag(FLAGS_patience), absl::Seconds(2));
  EXPECT_TRUE(absl::GetFlag(FLAGS_loud));
  EXPECT_EQ(as_given("--members: too few"), "--members: too few");
  EXPECT_EQ(as_given("--patience: too long"), "TOOL_PATIENCE: too long");
  EXPECT_EQ(as_given("--loud: too loud"), file + ": line 3: loud: too loud");
  EXPECT_EQ(as_given("the disk: is full"), "the disk: is full");
}

TEST(Flags, AWrongValueIsToldWithWhereItStands) {
  const auto refused = testing::ExitedWithCode(2);
  const auto config = [](const std::string& text) { return "--config=" + file_with(text); };
  EXPECT_EXIT(parse({config("\nmembers = x")}), refused,
              "conf: line 2: members: 'x' is not a whole");
  EXPECT_EXIT(parse({config("memebrs = 1")}), refused, "line 1: memebrs: .* mean 'members'");
  EXPECT_EXIT(parse({config("config = /x")}), refused,
              "line 1: config: a file cannot name another");
  const variable members("TOOL_MEMBERS", "many");
  EXPECT_EXIT(parse({}), refused, "TOOL_MEMBERS: 'many' is not a whole number");
}

TEST(Flags, AVariableOfTheEnvironmentThatSetsNoFlagStopsNothing) {
  const variable other("TOOL_PORT_6371_TCP", "tcp://10.0.0.1:6371"), slip("TOOL_MEMBER", "2");
  testing::internal::CaptureStderr();
  parse({});
  EXPECT_EQ(testing::internal::GetCapturedStderr(),
            "tool: TOOL_MEMBER: sets no flag, did you mean 'TOOL_MEMBERS'?\n");
}

TEST(Flags, SwitchesAndDurationsAreReadAsPeopleTypeThem) {
  const absl::FlagSaver as_they_were;
  for (const auto* off : {"--loud=off", "--loud=No", "--no-loud"}) {
    parse({"--loud=ON"});
    EXPECT_TRUE(absl::GetFlag(FLAGS_loud));
    parse({off});
    EXPECT_FALSE(absl::GetFlag(FLAGS_loud)) << off;
  }
  parse({"--patience=2 s"});
  EXPECT_EQ(absl::GetFlag(FLAGS_patience), absl::Seconds(2));
}

TEST(Flags, ATildeIsTheHomeDirectory) {
  const absl::FlagSaver as_they_were;
  const variable home("HOME", "/home/me");
  const auto read = [](const std::string& text) {
    parse({"--place=" + text});
    return absl::GetFlag(FLAGS_place).text;
  };
  EXPECT_EQ(read("~/data"), "/home/me/data");
  for (const auto* text : {"/a/~/b", "~data", "", "a"}) EXPECT_EQ(read(text), text);
  const variable nowhere("HOME", "");
  EXPECT_EXIT(read("~/data"), testing::ExitedWithCode(2), "not a path where .HOME is not set");
}

TEST(Flags, WhatUsersWriteStaysOneLineOfText) {
  EXPECT_EXIT(parse({"--members=1\n\x1b[31mred"}), testing::ExitedWithCode(2),
              "--members: '1.x0a.x1b.31mred' is not a whole number\n$");
  EXPECT_EXIT(parse({"--members=" + std::string(100000, '7')}), testing::ExitedWithCode(2),
              "^tool: --members: '7{100}…' is not a whole number\n$");
}

}  // namespace
}  // namespace troupe::tools
