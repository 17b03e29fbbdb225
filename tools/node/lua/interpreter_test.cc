#include "tools/node/lua/interpreter.h"

#include <array>

#include "tools/node/lua/test_bench.h"

namespace troupe::lua {
namespace {

TEST(Interpreter, PassesKeysAndArguments) {
  const std::array<std::string_view, 2> keys = {"a", {}};
  const std::array<std::string_view, 1> args = {std::string_view("\0\r\n", 3)};
  test_bench bench;
  const outcome o = bench.run({"return {KEYS[1], KEYS[2], ARGV[1]:byte(1, -1)}", keys, args});
  EXPECT_EQ(o.reply, "*5\r\n$1\r\na\r\n$0\r\n\r\n:0\r\n:13\r\n:10\r\n");
  EXPECT_FALSE(o.aborted);
  EXPECT_EQ(bench.reply("return #KEYS + #ARGV"), ":0\r\n");
}

TEST(Interpreter, TurnsValuesIntoReplies) {
  expect_replies({
      {"", "$-1\r\n"},
      {"return {true, false, -1.9, nil, 5}", "*3\r\n:1\r\n$-1\r\n:-1\r\n"},
      {"return 0/0", ":-9223372036854775808\r\n"},
      {"return {{ok = 'a\\r\\nb'}, {err = 'X y'}}", "*2\r\n+a  b\r\n-X y\r\n"},
      {"return {1, {{double = 1.5}}, {}}", "&3\r\n:1\r\n&1\r\n,1.5\r\n*0\r\n"},
      {"return {map = {[7] = {set = {a = 1}}}}", "%1\r\n:7\r\n~1\r\n$1\r\na\r\n"},
      {"return {big_number = '12'}", "$2\r\n12\r\n"},
      {"return {verbatim_string = {format = 'txt', string = 'a'}}", "$1\r\na\r\n"},
      {"redis.setresp(3) return false", ":0\r\n"},
      {"return setmetatable({}, {__index = error})", "*0\r\n"},
      {"return redis.error_reply('a')", "-ERR a\r\n"},
      {"return redis.error_reply('-A b')", "-A b\r\n"},
      {"return redis.status_reply('a')", "+a\r\n"},
  });
}

TEST(Interpreter, TurnsRepliesIntoValues) {
  const auto json = [](const std::string& reply, const std::string& protocol) {
    return "redis.setresp(" + protocol + ") or cjson.encode(redis.pcall('reply', ('" + reply +
           "'):gsub(' ', '\\r\\n'), ''))";
  };
  expect_values({
      {json("*5 :-3 $1 a $-1 *-1 +OK ", "2"), R"([-3,"a",false,false,{"ok":"OK"}])"},
      {json("-ERR ", "2"), R"({"err":"ERR"})"},
      {json("%1 $1 a ,1.5 ", "2"), R"(["a","1.5"])"},
      {json("%1 $1 a ,1.5 ", "3"), R"({"map":{"a":{"double":1.5}}})"},
      {json("&2 $-1 ~1 $1 a ", "3"), R"([null,{"set":{"a":true}}])"},
      {json("^1 $1 a :1 ", "2"), R"(["a",1])"},
      {json("^1 $1 a :1 ", "3"), R"([["a",1]])"},
      {"redis.setresp(3) or redis.call('reply', ',-inf\\r\\n').double", "-inf"},
      {"unpack(redis.call('echo', 1, 0.1, 2^53, 1e17))",
       "1 0.10000000000000001 9007199254740992 1e+17"},
  });
}

TEST(Interpreter, ReportsErrorsAsRedisDoes) {
  struct example {
    std::string source, text, line;
  };
  test_bench bench;
  for (const auto& [source, text, line] : std::initializer_list<example>{
           {"\nerror('a')\nreturn 1", "ERR user_script:2: a", "2"},
           {"#!lua\nerror({err = 'X y'})", "X y", "2"},
           {"error()", "ERR nil", "1"},
           {"error({})", "ERR unknown error", "1"},
           {"local a\nredis.call('reply', '-X y\\r\\n')\nreturn a", "X y", "2"},
           {"local a\nreturn redis.call('reply', '-X y\\r\\n')\n", "X y", "2"},
           {"redis.call({})", "ERR Lua redis lib command arguments must be strings or integers",
            "1"},
           {"redis.call()", "ERR Please specify at least one argument for this redis lib call",
            "1"},
           {"redis.setresp(4)", "ERR RESP version must be 2 or 3.", "1"},
       }) {
    const outcome o = bench.run({source});
    EXPECT_EQ(o.reply,
              "-" + text + " script: " + sha1_hex(source) + ", on @user_script:" + line + ".\r\n");
    EXPECT_FALSE(o.aborted);
  }
}

TEST(Interpreter, ChecksWithoutRunning) {
  test_bench bench;
  for (const auto& [source, error] : examples{
           {"return (",
            "ERR Error compiling script (new function): user_script:1: unexpected symbol near "
            "'<eof>'"},
           {"#!lua", "ERR Invalid script shebang"},
           {"#!js\n", "ERR Unexpected engine in script shebang: #!js"},
           {"#!lua a=b\n", "ERR Unknown lua shebang option: a=b"},
           {"#!lua flags=no-writes,x\n", "ERR Unexpected flag in script shebang: x"},
       }) {
    EXPECT_EQ(check(source), error);
    EXPECT_FALSE(declares_no_writes(source));
    EXPECT_EQ(bench.reply(source), "-" + error + "\r\n");
  }
  const char* const endless = "#!lua flags=allow-oom,no-writes\nwhile true do end";
  EXPECT_EQ(check(endless), "");
  EXPECT_TRUE(declares_no_writes(endless));
  EXPECT_FALSE(declares_no_writes("#!lua flags=\n-- no-writes"));
  EXPECT_FALSE(declares_no_writes("\n#!lua flags=no-writes\n"));
}

TEST(Interpreter, RunsMoreScriptsThanItsCacheHolds) {
  test_bench bench;
  for (int i = 0; i < 6000; ++i) {
    const std::string n = std::to_string(i % 3000);
    ASSERT_EQ(bench.reply("return " + n), ":" + n + "\r\n");
  }
}

TEST(Interpreter, SeedsEachCall) {
  test_bench bench;
  const auto draw = [&](uint64_t seed) {
    return bench.run({.source = "return math.random(1e9)", .seed = seed}).reply;
  };
  const std::string first = draw(1);
  EXPECT_NE(draw(2), first);
  EXPECT_NE(draw(uint64_t{3} << 40), draw(0));
  EXPECT_EQ(draw(1), first);
}

}  // namespace
}  // namespace troupe::lua
