#include <pthread.h>

#include "tools/node/lua/test_bench.h"

namespace troupe::lua {
namespace {

bool contains(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

void expect_aborts(limits l, std::string_view why, std::initializer_list<std::string> sources) {
  test_bench bench(l);
  for (const std::string& source : sources) {
    const outcome o = bench.run({source});
    EXPECT_TRUE(o.aborted && contains(o.reply, why))
        << source.substr(0, 200) << ": " << o.reply.substr(0, 200);
  }
}

// The interpreter works on after each.
void expect_errors(examples all) {
  test_bench bench;
  for (const auto& [source, part] : all) {
    const outcome o = bench.run({source});
    EXPECT_TRUE(!o.aborted && contains(o.reply, part))
        << source.substr(0, 200) << ": " << o.reply.substr(0, 200);
    EXPECT_EQ(bench.reply("return 1"), ":1\r\n");
  }
}

std::string repeated(std::string_view part, int count) {
  std::string all;
  while (count-- > 0) all += part;
  return all;
}

TEST(Sandbox, HidesWhatIsUnsafe) {
  test_bench bench;
  for (const std::string name :
       {"ffi", "jit", "io", "os", "debug", "package", "require", "module", "dofile", "loadfile",
        "load", "loadstring", "getfenv", "setfenv", "newproxy", "coroutine", "print"}) {
    const auto error = "Script attempted to access nonexistent global variable '" + name + "'";
    EXPECT_EQ(bench.show(name), error);
    EXPECT_EQ(bench.show("_G." + name), error);
  }
  EXPECT_EQ(bench.show("string.dump, ('').dump, table.move"), "nil nil nil");
}

TEST(Sandbox, RefusesBytecodeAndLiteralsOfTheFfi) {
  for (const std::string source : {"\x1bLJ\x02\x0a", "\x1bLuaQ", "#!lua\n\x1bLJ\x02",
                                   "#\n\x1bLJ\x02", "return 1LL", "return 1i", "return 1ULL +"}) {
    EXPECT_TRUE(contains(check(source), "Error compiling")) << source;
    expect_errors({{source, "Error compiling"}});
  }
}

TEST(Sandbox, LetsNothingSharedBeChanged) {
  expect_errors({{"x = 1", "readonly"}, {"KEYS = 1", "readonly"}, {"type = 1", "readonly"}});
  for (const std::string shared :
       {"_G", "redis", "string", "table", "math", "bit", "cjson", "cmsgpack", "struct",
        "getmetatable('')", "getmetatable('').__index"}) {
    expect_errors({{shared + ".x = 1", "readonly"},
                   {"getmetatable(" + shared + ").__index = 1", "a boolean value"},
                   {"rawset(" + shared + ", 'x', 1)", "table expected"},
                   {"setmetatable(" + shared + ", {})", "table expected"},
                   {"table.insert(" + shared + ", 1)", "table expected"},
                   {"table.remove(" + shared + ")", "table expected"},
                   {"table.sort(" + shared + ")", "table expected"}});
  }
}

TEST(Sandbox, KeepsNothingFromCallToCall) {
  test_bench bench;
  const std::string source =
      "local t = {1} local seen = {#KEYS, t[1], getmetatable(ARGV) == nil, false, math.random(99)} "
      "KEYS[1] = 1 t[1] = 2 setmetatable(ARGV, {}) return seen";
  const std::string first = bench.reply(source);
  EXPECT_TRUE(first.starts_with("*5\r\n:0\r\n:1\r\n:1\r\n$-1\r\n")) << first;
  bench.reply("redis.setresp(3) math.randomseed(5) collectgarbage('stop')");
  EXPECT_EQ(bench.reply(source), first);
}

TEST(Sandbox, LetsTheHandlerAbort) {
  test_bench bench;
  EXPECT_TRUE(bench.run({"pcall(redis.pcall, 'abort') redis.call('echo')"}).aborted);
  EXPECT_EQ(bench.commands(), 1);
  EXPECT_EQ(bench.reply("return 1"), ":1\r\n");
}

// Each would run for minutes at least.
TEST(Sandbox, LimitsTime) {
  const std::string long_text = "local s = ('a'):rep(4e6) ";
  expect_aborts(
      {.time = std::chrono::milliseconds(30), .memory = size_t{1} << 40, .reply = size_t{1} << 40},
      "time limit",
      {"while true do end",
       "local function f() return f() end f()",
       "local function f() while true do end end while true do pcall(f) end",
       "local function f() while true do end end xpcall(f, f)",
       "local function f() while true do end end xpcall(error, f)",
       "local function f() pcall(f) pcall(f) end f()",
       "local t = setmetatable({}, {__call = xpcall}) while true do t(t) end",
       "while true do redis.call('echo') end",
       "while true do collectgarbage() end",
       "string.find(('a'):rep(99), ('a*'):rep(20) .. 'b')",
       "string.match(('a'):rep(99), ('.-'):rep(20) .. 'b')",
       long_text + "s:gsub('a*b', '')",
       long_text + "for _ in s:gmatch('%bab') do end",
       long_text + "s:find('(a*)%1b')",
       long_text + "s:find('[' .. ('b'):rep(1e6) .. ']')",
       long_text + "local part = ('a'):rep(2e6) .. 'b' while true do s:find(part, 1, true) end",
       long_text + "local other = s .. 'b' while s < other do end",
       long_text + "local t = {} for i = 1, 1e5 do t[i] = s end table.sort(t)",
       "table.insert({}, -2^31, 1) table.insert({}, -2^31, 1)",
       "while true do string.rep('', 2^31 - 1, '') end",
       "local t = {} for i = 1, 60 do t = {t, t} end cjson.encode(t)",
       "local t = {} for i = 1, 9 do t[i] = t end cmsgpack.pack(t)",
       "local t = {} t[1] = t t[2] = t return t",
       repeated("do local a = function(x) return x" + repeated(" or x", 9000) + " end end ", 300)});
}

TEST(Sandbox, LimitsTheTimeToReadNumbers) {
  for (const std::string call :
       {"math.max(", "math.min(", "bit.band(", "bit.bor(", "bit.bxor(", "string.char(",
        "struct.pack(('b'):rep(7000), ", "string.format(('%d'):rep(7000), "}) {
    // The command would be reached if the limit were noticed only by the next hook.
    test_bench bench({.time = std::chrono::milliseconds(30)});
    const std::string source =
        "local s, t = (' '):rep(9e5) .. 1, {} for i = 1, 7000 do t[i] = s end " + call +
        "unpack(t)) redis.call('echo')";
    EXPECT_TRUE(bench.run({source}).aborted) << call;
    EXPECT_EQ(bench.commands(), 0) << call;
  }
}

TEST(Sandbox, LimitsMemory) {
  const std::string long_text = "local s = ('a'):rep(1e5) ";
  expect_aborts(
      {.time = ample_time, .memory = 2 << 20}, "memory limit",
      {"local s = 'a' while true do s = s .. s .. s end",
       "local t = {} for i = 1, 1e9 do t[i] = i end",
       "local t = {} for i = 1, 1e9 do t[i + 0.5] = i end", "local t while true do t = {t} end",
       "local f while true do local g = f f = function() return g end end",
       "pcall(string.rep, 'a', 1e9)", "pcall(string.rep, 'aaaa', 2^31 - 1)",
       "xpcall(function() return ('a'):rep(1e9) end, type)",
       long_text + "local t = {} for i = 1, 1e4 do t[i] = s end table.concat(t)",
       long_text + "s:gsub('', s)",
       long_text + "string.format(('%s'):rep(30), " + repeated("s, ", 29) + "s)",
       long_text + "redis.call('echo'" + repeated(", s", 30) + ")",
       "local t = {} for i = 1, 60 do t = {t, t} end cjson.encode(t)",
       "local t = {} for i = 1, 9 do t[i] = t end cmsgpack.pack(t)",
       "cjson.decode('[' .. ('[],'):rep(1e5) .. '1]')",
       "return '" + std::string(3 << 20, 'a') + "'"});
}

TEST(Sandbox, SurvivesRunningOutOfMemoryAnywhere) {
  for (size_t memory = 0; memory < 150'000; memory += 499) {
    expect_aborts({.time = ample_time, .memory = memory}, "memory limit",
                  {"local t = {} while true do "
                   "t = {t, cjson.decode(cjson.encode{redis.call('echo', #t)}), pcall(error, {})} "
                   "end"});
  }
}

TEST(Sandbox, DoesNotChargeForGarbage) {
  test_bench bench({.time = ample_time, .memory = 4 << 20});
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(
        bench.reply("local s = ('a'):rep(2e5) for i = 1, 200 do local _ = s .. i end return 1"),
        ":1\r\n");
  }
}

TEST(Sandbox, LimitsTheReply) {
  expect_aborts(
      {.time = ample_time, .reply = 100'000}, "reply size limit",
      {"return ('a'):rep(1e5)", "error(('a'):rep(1e5))", "return {ok = ('a'):rep(1e5)}",
       "local t = {} t[1] = t t[2] = t return t", "local t = {} t.map = {[t] = t} return t"});
}

TEST(Sandbox, LimitsDepth) {
  expect_errors({
      {"local function f() return 1 + f() end f()", "stack overflow"},
      {"local function f() assert(pcall(f)) end f()", "stack overflow"},
      {"local function f() string.gsub('a', 'a', f) end f()", "stack overflow"},
      {"local function f() table.sort({1, 2}, f) end f()", "stack overflow"},
      {"local t = setmetatable({}, {__index = function(t, k) return t[k] + 1 end}) return t.a",
       "stack overflow"},
      {"tostring(setmetatable({}, {__tostring = tostring}))", "stack overflow"},
      {"pairs(setmetatable({}, {__pairs = pairs})) ipairs(setmetatable({}, {__ipairs = ipairs})) "
       "return 1",
       ":1"},
      {"string.find('', ('a?'):rep(1e6))", "stack overflow"},
      {"unpack({}, -2^31, 2^31 - 1)", "too many results"},
      {"string.byte(('a'):rep(1e6), 1, -1)", "too long"},
      {"local t = {} t[1] = t return t", "reached lua stack limit"},
      {"local t = {} t.a = t cjson.encode(t)", "excessive nesting"},
      {"cjson.decode(('['):rep(1e6))", "too many nested"},
      {"cmsgpack.unpack(('\\145'):rep(1e6))", "stack overflow"},
      {"cmsgpack.unpack(('\\1'):rep(1e6))", "stack overflow"},
      {"struct.unpack(('b'):rep(1e5), ('a'):rep(1e5))", "stack overflow"},
      {"return " + repeated("(", 100'000), "Error compiling"},
  });
}

// Each recursion must end in a reply, and not in a crash.
std::string reply_after_recursions(size_t stack_bytes) {
  const auto recurse = [](void* reply) -> void* {
    test_bench bench;
    for (const std::string& source : std::initializer_list<std::string>{
             "local function f() string.gsub('a', 'a', f) end f()",
             "local function f() redis.call('echo', ('%99.99f'):format(1e308)) pcall(f) end f()",
             "local t = {} t[1] = t return t", "local t = {} t.map = {t} return t",
             "local t = {} t.a = t cjson.encode(t)", "cjson.decode(('['):rep(1e6))",
             "return " + repeated("(", 1000), repeated("function f()", 1000)})
      bench.reply(source);
    *static_cast<std::string*>(reply) = bench.reply("return 1");
    return nullptr;
  };
  std::string reply;
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, stack_bytes);
  if (pthread_t thread{}; pthread_create(&thread, &attributes, recurse, &reply) == 0)
    pthread_join(thread, nullptr);
  pthread_attr_destroy(&attributes);
  return reply;
}

TEST(Sandbox, FitsIntoTheStackOfItsThread) {
#ifdef __SANITIZE_THREAD__
  constexpr bool gets_its_size = false;  // the sanitizer enlarges small stacks
#else
  constexpr bool gets_its_size = true;
#endif
  EXPECT_EQ(contains(reply_after_recursions(144 << 10), "ulimit -s"), gets_its_size);
  for (const size_t kib : {192, 256, 1024})
    EXPECT_EQ(reply_after_recursions(kib << 10), ":1\r\n") << kib;
}

// Where the Lua stack ends decides whether the script, a library or the hook meets its end.
TEST(Sandbox, SurvivesTheEndOfTheStackAnywhere) {
  for (int locals = 0; locals < 40; ++locals) {
    expect_errors({{"local function f(...) " + repeated("local a ", locals) +
                        "pcall(tostring, {}) return 1 + f(...) end "
                        "xpcall(f, f) f(1)",
                    "-ERR"}});
  }
}

}  // namespace
}  // namespace troupe::lua
