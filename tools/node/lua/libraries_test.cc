#include "tools/node/lua/test_bench.h"

namespace troupe::lua {
namespace {

TEST(Libraries, PrintNumbersAsLua51) {
  expect_values({
      {"1e15, 2^53, 1700000000123, 0.1, 3 .. '', 1/3 .. ''",
       "1e+15 9.007199254741e+15 1700000000123 0.1 3 0.33333333333333"},
      {"string.format('%d %d %x %05d', 2^53, 1.9, -1, '-3')",
       "9007199254740992 1 ffffffffffffffff -0003"},
      {"string.format('%.0f %.2f %g%% %-3s|%c', 2.5, 0.125, 1e20, 'a', 65)", "2 0.12 1e+20% a  |A"},
      {"string.format('%q', 'a\\0\\r\"')", R"("a\000\r\"")"},
      {"#string.format('%99.99f', -1e308)", "410"},
      {"string.format('%100d', 1)", "invalid format (width or precision too long)"},
      {"string.format('%n', 1)", "invalid option '%n' to 'format'"},
      {"string.format('%', 1)", "invalid option '% ' to 'format'"},
  });
}

TEST(Libraries, MatchPatterns) {
  expect_values({
      {"('a.b'):find('.', 1, true)", "2 2"},
      {"('abc'):find('', 10)", "4 3"},
      {"('k:12:x'):find('(%d+):()', -5)", "3 5 12 6"},
      {"('  a b '):match('^%s*(.-)%s*$')", "a b"},
      {"('f(a(b))c'):match('%b()'), ('x]-'):match('[]-]+'), ('ab1'):match('[^a-b]')",
       "(a(b)) ]- 1"},
      {"('say \"a\" b'):match('([\"])(.*)%1')", "\" a"},
      {"('ab cd'):gsub('%f[%w]%w', string.upper)", "Ab Cd 2"},
      {"('abc'):gsub('x*', '-')", "-a-b-c- 4"},
      {"('aaa'):gsub('^a', '%0%%')", "a%aa 1"},
      {"('abc'):gsub('.', {a = 1, b = false, c = 'x'}, 2)", "1bc 2"},
      {"('a=1'):gsub('(.)=(.)', '%2=%1')", "1=a 1"},
      {"(function(f) return f(), f(), f() end)(('a,bc'):gmatch('%a+'))", "a bc"},
      {"('a'):match('[a')", "malformed pattern (missing ']')"},
      {"('a'):match('a%')", "malformed pattern (ends with '%')"},
      {"('a'):match('(a')", "unfinished capture"},
      {"('a'):match('%1')", "invalid capture index"},
      {"('a'):match(('()'):rep(33))", "too many captures"},
  });
}

TEST(Libraries, HaveTheStandardFunctions) {
  expect_values({
      {"pcall(math.max, 1, 2)", "true 2"},
      {"pcall(redis.call, 'reply', '-X y\\r\\n')", "false X y"},
      {"xpcall(function() return 1, 2 end, error)", "true 1 2"},
      {"xpcall(function() error('a', 0) end, string.upper)", "false A"},
      {"xpcall(error, error)", "false error in error handling"},
      {"(function(t) table.sort(t) table.insert(t, 2, 9) table.insert(t, 0) return unpack(t) "
       "end){3, 1, 2}",
       "1 9 2 3 0"},
      {"(function(t) table.sort(t, function(a, b) return a > b end) return unpack(t) end){1, 3, 2}",
       "3 2 1"},
      {"setmetatable({}, {__tostring = function() return 'x' end})", "x"},
      {"bit.tohex(bit.bxor(5, 1)), getmetatable('').__index == string", "00000004 true"},
      {"redis.sha1hex('')", "da39a3ee5e6b4b0d3255bfef95601890afd80709"},
      {"redis.log(redis.LOG_NOTICE, 'a'), redis.set_repl(redis.REPL_ALL), "
       "redis.replicate_commands()",
       "nil nil true"},
  });
}

// The values are those of Redis 7.0.15.
TEST(Libraries, TakeTheirArgumentsAsLua51) {
  expect_values({
      {"('hello'):sub(1, 2^31), #('hello'):sub(2^31), ('hello'):sub(-2^32, -2)", "hello 0 hell"},
      {"('ab'):byte(1, 2^32)", "97 98"},
      {"math.log(8, 2) == math.log(8), ('a'):rep(3, '-')", "true aaa"},
      {"tonumber('0b11'), tonumber(' -0B1'), tonumber('0b', 16), tonumber(' 0x1F ')",
       "nil nil 11 31"},
      {"math.min(1, 0/0), math.max(1, 0/0), math.min(3, '2', 4)", "1 1 2"},
      {"(function(t) for i = 1, 7997 do t[i] = 1 end return #redis.call('echo', unpack(t)) end){}",
       "7997"},
  });
}

TEST(Libraries, CountTheNilsInsideAListAsLua51) {
  expect_values({
      {"(function(...) return #{...}, unpack({0, ...}) end)(1, nil, 3)", "3 0 1 nil 3"},
      {"(function(t) table.insert(t, 'y') return cjson.encode(t) end){'x', nil, 'z'}",
       R"(["x",null,"z","y"])"},
      {"#{1 == 1, nil, 1 ~= 2,}, #{[[a}]], --[=[ } ]=] nil, '\\'}'}", "3 3"},
      {"#'{1, 2}', ({1, 2, n = 3}).n, #{1, function(a, b) end}", "6 3 2"},
  });
  expect_replies({{"local t = {1, 2} (type)(t) return #t", ":2\r\n"}});
}

TEST(Libraries, IgnoreTheBackslashOfAnUnknownEscape) {
  expect_values({{R"('\.\d\u0041\xZ\\.\x41', [[\.]])", R"(.du0041xZ\.A \.)"}});
}

TEST(Libraries, VisitKeysInAnOrderThatDependsOnThemAlone) {
  expect_values({
      {"cjson.encode{id = 1, user = 2, room = 3, day = 4, kind = 5, [10] = 6, [9] = 7}",
       R"({"9":7,"10":6,"day":4,"id":1,"kind":5,"room":3,"user":2})"},
      {"cmsgpack.pack{f = 0, b = 0, e = 0, a = 0, d = 0, c = 0}:gsub('%A', '')", "abcdef 13"},
      {"(function(t, s) for k in pairs(t) do s = s .. tostring(k) t.c = nil end return s end)"
       "({7, f = 0, b = 0, e = 0, a = 0, d = 0, c = 0, [true] = 0}, '')",
       "1abdeftrue"},
  });
  expect_replies({{"return {set = {d = 1, b = 1, c = 1, a = 1}}",
                   "~4\r\n$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n$1\r\nd\r\n"}});
}

TEST(Libraries, ReadAndWriteJson) {
  expect_values({
      {"cjson.encode{1, nil, {}, {a = 0.1}, '/\\1', cjson.null, {[1.5] = true}}",
       R"([1,null,{},{"a":0.1},"\/\u0001",null,{"1.5":true}])"},
      {R"(cjson.encode(cjson.decode' {"a": [1e3, null, false, {"b": []}]} '))",
       R"({"a":[1000,null,false,{"b":{}}]})"},
      {R"(cjson.decode[["\u00e9\ud83d\ude00\n"]])", "é😀\n"},
      {"cjson.encode{[1e9] = 1}", "Cannot serialise table: excessively sparse array"},
      {"cjson.encode(0/0)", "Cannot serialise number: must not be NaN or Inf"},
      {"cjson.decode'[1 2]'", "Expected comma or array end but found T_NUMBER at character 4"},
      {"cjson.decode'[1,]'", "Expected value but found T_ARR_END at character 4"},
      {R"(cjson.decode[["\ud800"]])",
       "Expected value but found invalid unicode escape code at character 2"},
      {R"(cjson.decode[["\]])", "Expected value but found invalid escape code at character 2"},
  });
}

TEST(Libraries, ReadAndWriteMessagePack) {
  expect_values({
      {"cmsgpack.pack({1, -33, 'a'}, {[0] = 256}, 1.5):byte(1, -1)",
       "147 1 208 223 161 97 129 0 205 1 0 202 63 192 0 0"},
      {"cmsgpack.unpack(cmsgpack.pack(2^40, -2^40, 0.1, nil, true, -129))",
       "1099511627776 -1099511627776 0.1 nil true -129"},
      {R"(cmsgpack.unpack'\222\0\1\161k\196\2ab'.k)", "ab"},
      {R"(cmsgpack.unpack'\147\1\192\3'[3])", "3"},
      {R"(cmsgpack.unpack'\203\255\255\255\255\255\255\255\255')", "nan"},
      {R"(cmsgpack.unpack_one'\1\2')", "1 1"},
      {R"(cmsgpack.unpack_limit('\1\2\3', 5, 1))", "-1 2 3"},
      {R"(cmsgpack.unpack'\221\255\255\255\255\1')", "Missing bytes in input."},
      {R"(cmsgpack.unpack'\193')", "Bad data format in input."},
      {R"(cmsgpack.unpack'\129\192\1')", "table index is nil"},
  });
}

TEST(Libraries, PackStructs) {
  expect_values({
      {"struct.pack('>Hx<i3s', 258, -2, 'a'):byte(1, -1)", "1 2 0 254 255 255 97 0"},
      {"struct.unpack('!bdBc0l', struct.pack('!bdBc0l', -1, 0.1, 2, 'ab', -5))", "-1 0.1 ab -5 33"},
      {"struct.size('!4bd'), struct.size('bd')", "12 9"},
      {"struct.unpack('s', 'a')", "unfinished string in data"},
      {"struct.size('c99999999999')", "integral size overflow"},
      {"(pcall(struct.unpack, 'bc0', '\\255')), (pcall(struct.unpack, 'b', 'a', 2^62))",
       "false false"},
  });
}

}  // namespace
}  // namespace troupe::lua
