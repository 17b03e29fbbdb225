// Draws commands from the registry, so that a new one is covered without a change here. Their words
// are keys, extreme numbers and sizes, and the options that tools/node/kv/commands spells.
//
// TROUPE_SEED repeats a run, and ROUNDS says how many commands it has.
#include <malloc.h>

#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <random>
#include <regex>
#include <set>

#include <gtest/gtest.h>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "testing/seeds.h"
#include "tools/node/kv/engine/executor.h"
#include "tools/node/kv/engine/opcodes.h"
#include "tools/node/kv/testing/any_machine.h"

namespace {

// Of this thread: RocksDB's own threads work when they like.
thread_local int64_t allocated = 0, peak = 0;

}  // namespace

void* operator new(size_t size) {
  void* memory = std::malloc(size);
  if (memory == nullptr) throw std::bad_alloc();
  peak = std::max(peak, allocated += static_cast<int64_t>(::malloc_usable_size(memory)));
  return memory;
}
// A sanitizer has one of its own, which would not call the operator above.
void* operator new(size_t size, const std::nothrow_t& /*tag*/) noexcept {
  return operator new(size);
}
[[gnu::noinline]] void operator delete(void* memory) noexcept {
  allocated -= static_cast<int64_t>(::malloc_usable_size(memory));
  std::free(memory);
}
void operator delete(void* memory, size_t /*size*/) noexcept { operator delete(memory); }

namespace troupe::kv {
namespace {

using texts = std::vector<std::string>;

uint64_t from_environment(const char* name, uint64_t otherwise) {
  const char* value = std::getenv(name);
  return value != nullptr ? std::stoull(value) : otherwise;
}

// Words by chance would hardly ever get these commands beyond their syntax. K is a key, I an id of
// an entry, N any number, and O any option.
constexpr std::string_view forms[] = {
    "geoadd K N N N",
    "geodist K 1 N km",
    "georadius K N N N km O",
    "georadius K 1 1 N km storedist K",
    "georadius_ro K 1 1 N mi withcoord count N",
    "georadiusbymember K 1 N km store K",
    "georadiusbymember_ro K N N km withdist",
    "geosearch K fromlonlat N N bybox N N km O",
    "geosearchstore K K frommember 1 byradius N km",
    "hexpire K N O fields 2 1 N",
    "hexpireat K N fields 1 N",
    "hexpiretime K fields 1 N",
    "hgetdel K fields 2 N N",
    "hgetex K px N fields 1 N",
    "hpersist K fields 2 1 N",
    "hpexpire K N fields 2 1 N",
    "hpexpireat K N fields 1 N",
    "hpexpiretime K fields 1 N",
    "hpttl K fields 1 N",
    "hsetex K O ex N fields 1 N N",
    "hsetex K px N fields 2 N N N N",
    "httl K fields 1 N",
    "xack K g I I",
    "xadd K * N N",
    "xadd K maxlen N * N N",
    "xautoclaim K g N N I count N",
    "xclaim K g N N I I O",
    "xclaim K g c 0 I force justid keepdeleted idle N",
    "xdel K I I",
    "xgroup create K N I mkstream",
    "xgroup createconsumer K g N",
    "xgroup delconsumer K g c",
    "xgroup destroy K N",
    "xgroup setid K g I entriesread N",
    "xinfo consumers K g",
    "xinfo groups K",
    "xinfo stream K full count N",
    "xpending K g",
    "xpending K g I + N",
    "xrange K I +",
    "xread count N streams K K I I",
    "xreadgroup group g N count N streams K >",
    "xreadgroup group g c streams K K I >",
    "xrevrange K + I count N",
    "xsetid K I entriesadded N",
    "xtrim K minid ~ I limit N",
};

class command_source {
 public:
  explicit command_source(uint64_t seed) : rng_(seed) {
    for (const auto& file : std::filesystem::directory_iterator("tools/node/kv/commands"))
      read_words(file.path());
    for (const command& c : all_commands())
      if (c.run.in_machine != nullptr) commands_.push_back(&c);
  }

  // `extreme`: with words that are huge, or very many.
  texts draw(bool extreme) {
    const command& c = *commands_[below(commands_.size())];
    const size_t least = std::abs(c.arity), more = c.arity > 0 ? 0 : below(2) * below(7);
    texts all{std::string(c.name)};
    while (all.size() < least + more) all.push_back(below(3) == 0 ? option_of(c) : number(extreme));
    if (below(4) != 0) take_form(c, extreme, all);
    const bool repeats = extreme && c.arity < 0 && below(8) == 0;
    for (size_t i = 0, period = std::min(1 + below(2), all.size() - 1);
         repeats && period > 0 && i < 3000; ++i)
      all.push_back(all[all.size() - period].substr(0, 100));
    if (const size_t at = c.keys.counted; at != 0)
      all[at] = std::to_string(repeats ? all.size() - at - 1 : 1 + below(2));
    const std::vector<std::string_view> views(all.begin(), all.end());
    std::vector<size_t> keys;
    each_key(c, views, [&](size_t at, key_use) {
      keys.push_back(at);
      return true;
    });
    const auto same = key_for(c);
    for (const size_t at : keys) all[at] = repeats ? same : key_for(c);
    return all;
  }
  size_t below(size_t bound) { return rng_() % bound; }

 private:
  // A file has the options of the commands whose names it has.
  void read_words(const std::filesystem::path& path) {
    std::ifstream file(path);
    const std::string source(std::istreambuf_iterator<char>(file), {});
    const std::regex quoted("\"([a-z_]+)\"");
    std::set<std::string> found;
    for (std::sregex_iterator it(source.begin(), source.end(), quoted), end; it != end; ++it)
      found.insert((*it)[1]);
    texts options{"ex", "pxat", "count", "match", "*",  "string*", "hash*->1",
                  "#",  "[1",   "+",     "-",     "u8", "i64"};
    for (const auto& word : found)
      if (find_command(word) == nullptr || word.size() <= 3) options.push_back(word);
    for (const auto& word : found)
      if (source.find("{{\"" + word + '"') != std::string::npos) options_[word] = options;
  }
  // If the command has any.
  void take_form(const command& c, bool extreme, texts& all) {
    std::vector<std::string_view> own;
    for (const auto form : forms)
      if (form.substr(0, form.find(' ')) == c.name) own.push_back(form);
    if (own.empty()) return;
    all = absl::StrSplit(std::string(own[below(own.size())]), ' ');
    for (std::string& word : all) {
      if (word == "I") word = below(2) == 0 ? number(extreme) : std::to_string(below(200)) + "-0";
      if (word == "N") word = number(extreme);
      if (word == "O") word = option_of(c);
    }
  }
  std::string option_of(const command& c) {
    const texts& options = options_.at(std::string(c.name));
    return options[below(options.size())];
  }
  std::string number(bool extreme) {
    static const texts usual{"0", "1", "-1", "2", "7", "-5", "100", "4096", "5000", "0.5", "x", ""};
    static const texts large{"1000000",
                             "-1000000",
                             "10000000",
                             "-10000000",
                             "33554431",
                             "268435455",
                             "-1000000000",
                             "9223372036854775807",
                             "-9223372036854775808",
                             "inf",
                             "-inf",
                             "1e4000",
                             std::string(65'536, '7'),
                             std::string(1 << 20, '7'),
                             "*" + std::string(1000, '7') + "x"};
    const texts& from = extreme && below(2) == 0 ? large : usual;
    return from[below(from.size())];
  }
  std::string key_for(const command& c) {
    static const texts types{"string",    "hash",   "list", "set",
                             "sortedset", "stream", "geo",  "hyperloglog"};
    size_t type = below(types.size());
    for (size_t i = 0; i < types.size(); ++i)
      if (c.is_in(1U << (std::ranges::find(categories, types[i]) - std::begin(categories))) &&
          below(4) != 0)
        type = i;
    return types[c.is_in(in("bitmap")) ? 0 : type] + std::to_string(below(3));
  }

  std::mt19937_64 rng_;
  std::vector<const command*> commands_;
  std::map<std::string, texts> options_;
};

std::string shown(const texts& words) {
  const auto cut = [](std::string* out, const std::string& word) { *out += word.substr(0, 30); };
  return absl::StrJoin(std::span(words).first(std::min<size_t>(words.size(), 12)), " ", cut) +
         " (" + std::to_string(words.size()) + " words)";
}

// The group g has a consumer c, with pending entries.
void fill_streams(any_machine& m, int many, const std::string& text) {
  for (int i = 1; i <= many / 2; ++i) m.command({"xadd", "stream0", std::to_string(i), "f", "1"});
  m.command({"xadd", "stream1", "1", "f", text});
  for (const char* key : {"stream0", "stream1"}) {
    m.command({"xgroup", "create", key, "g", "0"});
    m.command(
        {"xreadgroup", "group", "g", "c", "count", std::to_string(many / 4), "streams", key, ">"});
  }
}

// Of each type: many small elements, and a few long ones.
void fill(any_machine& m, int many, size_t long_bytes) {
  const std::string text(long_bytes, '7');
  m.command({"flushall"});
  m.command({"mset", "string0", "12", "string1", text});
  for (int i = 0; i < many; i += 100) {
    texts pairs, ones, places{"geoadd", "geo0"};
    for (int j = i; j < i + 100; ++j) {
      pairs.insert(pairs.end(), 2, std::to_string(j));
      ones.emplace_back("1");
      places.insert(places.end(), {std::to_string(j % 70), std::to_string(j / 70), pairs.back()});
    }
    m.command(places);
    for (const texts& head : {texts{"hset", "hash0"},
                              {"sadd", "set0"},
                              {"zadd", "sortedset0"},
                              {"rpush", "list0"},
                              {"pfadd", "hyperloglog0"}}) {
      texts words = head[0] == "rpush" ? ones : pairs;
      words.insert(words.begin(), head.begin(), head.end());
      m.command(words);
    }
  }
  m.command({"hset", "hash1", "1", text});
  m.command({"rpush", "list1", text, text});
  m.command({"sadd", "set1", text.substr(0, 65'536)});
  m.command({"zadd", "sortedset1", "1", text.substr(0, 65'536)});
  m.command({"geoadd", "geo1", "1", "1", text.substr(0, 65'536)});
  m.command({"pfadd", "hyperloglog1", text});
  fill_streams(m, many, text);
}

class drawn_commands : public testing::Test {
 protected:
  const uint64_t seed = from_environment("TROUPE_SEED", 1),
                 rounds = from_environment("ROUNDS", seeds_to_run(12'000));
  const testing::ScopedTrace replay{
      __FILE__, __LINE__,
      "replay: tools/bazel test //tools/node/kv:registry_test --test_env=TROUPE_SEED=" +
          std::to_string(seed) + " --test_env=ROUNDS=" + std::to_string(rounds)};
  command_source source{seed};
};

// The time is that of the processor, and far above what the budget allows on a slow one.
TEST_F(drawn_commands, stay_within_their_budget_and_do_the_same_on_both_stores) {
  constexpr int64_t budget = 4 << 20, values_and_replies = 4 * max_reply_bytes;
  any_machine memory(machine_kind::memory), disk(machine_kind::rocksdb);
  int refusals = 0;
  for (auto* m : {&memory, &disk}) {
    m->set_time(1);
    m->set_limits({.command_budget = budget});
  }
  for (uint64_t round = 0; round < rounds; ++round) {
    if (round % 400 == 0) {
      ASSERT_EQ(memory.digest(), disk.digest());
      fill(memory, 5000, 1 << 20);
      fill(disk, 5000, 1 << 20);
    }
    std::vector<texts> commands(source.below(5) == 0 ? 3 : 1);
    for (texts& words : commands) words = source.draw(/*extreme=*/true);
    SCOPED_TRACE(shown(commands[0]) + (commands.size() > 1 ? " in a transaction" : ""));
    const auto before = memory.data().used();
    texts replies;
    for (auto* m : {&memory, &disk}) {
      const auto began = std::clock();
      peak = allocated = 0;
      replies.push_back(commands.size() > 1 ? m->transaction(commands) : m->command(commands[0]));
      ASSERT_LT(peak, 4 * budget + values_and_replies);
      if (m == &memory) {
        ASSERT_LT(std::clock() - began, 5 * CLOCKS_PER_SEC);
      }
    }
    ASSERT_TRUE(replies[0] == replies[1])
        << replies[0].substr(0, 200) << " and " << replies[1].substr(0, 200);
    ASSERT_EQ(memory.data().used(), disk.data().used());
    ASSERT_LE(memory.data().used(), before + budget + max_value_bytes + 1000);
    if (error_in(replies[0]) != errc::over_budget) continue;
    ++refusals;
    ASSERT_EQ(memory.data().used(), before);
  }
  EXPECT_GT(refusals, 0);
}

// Alone, most commands run without the buffer, and by their op. Only random replies may differ.
TEST_F(drawn_commands, do_the_same_in_a_transaction_as_alone_and_as_words) {
  any_machine alone(machine_kind::memory), together(machine_kind::memory);
  for (auto* m : {&alone, &together}) m->set_time(1);
  const std::set<std::string> by_index{"spop",        "srandmember", "hrandfield",
                                       "zrandmember", "randomkey",   "logindex",
                                       "scan",        "keys",        "memory"};
  for (uint64_t round = 0; round < rounds; ++round) {
    if (round % 50 == 0) {
      fill(alone, 200, 10'000);
      fill(together, 200, 10'000);
    }
    texts parts{""};
    frames replies;
    std::string trace;
    while (parts.size() < 9) {
      const texts words = source.draw(/*extreme=*/false);
      if (by_index.contains(words[0])) continue;
      const std::vector<std::string_view> views(words.begin(), words.end());
      encode_as_words({find_command(words[0]), views}, parts.emplace_back());
      replies.add(alone.command(words));
      trace += shown(words) + "\n";
    }
    std::string expected;
    resp::append_replies(expected, replies);
    ASSERT_EQ(together.run(op::transact, {parts.begin(), parts.end()}), expected) << trace;
    ASSERT_EQ(together.data().size(), alone.data().size()) << trace;
  }
}

TEST_F(drawn_commands, with_a_form_get_beyond_their_errors) {
  any_machine m(machine_kind::memory);
  m.set_time(1);
  std::set<std::string_view> only_errors;
  for (const auto form : forms) only_errors.insert(form.substr(0, form.find(' ')));
  for (int round = 0; round < 100'000 && !only_errors.empty(); ++round) {
    if (round % 1000 == 0) fill(m, 200, 100);
    const texts words = source.draw(/*extreme=*/false);
    if (only_errors.contains(words[0]) && m.command(words)[0] != '-') only_errors.erase(words[0]);
  }
  EXPECT_EQ(only_errors, std::set<std::string_view>());
}

TEST(memory, a_value_that_grows_takes_little_more_than_its_length) {
  any_machine m(machine_kind::memory);
  const int64_t before = allocated;
  m.command({"setrange", "k", "9999999", "x"});
  m.command({"append", "k", "y"});
  EXPECT_LT(allocated - before, 12'000'000);
}

// A member that lacks a command would apply it differently.
TEST(registry, a_command_that_no_release_has_names_its_version) {
  size_t in_version_0 = 0;
  for (const command& c : all_commands()) {
    EXPECT_LE(c.is.since, kv_versions.newest.value) << c.name << ": raise kv_versions";
    in_version_0 += c.run.in_machine != nullptr && c.is.since == 0 ? 1 : 0;
  }
  EXPECT_EQ(in_version_0, 149U) << "a new command needs .since";
}

TEST_F(drawn_commands, that_no_op_can_have_are_errors) {
  for (uint64_t round = 0; round < 50 * rounds; ++round) {
    const texts words = source.draw(/*extreme=*/round % 100 == 0);
    const std::vector<std::string_view> views(words.begin(), words.end());
    const invocation i{find_command(words[0]), views};
    std::string bytes;
    if (!has_opcode(*i.what) || encode_as_opcode(i, bytes)) continue;
    reply_builder reply;
    dry_run(i, reply);
    ASSERT_EQ(reply.status(), errc::invalid) << shown(words);
  }
}

}  // namespace
}  // namespace troupe::kv
