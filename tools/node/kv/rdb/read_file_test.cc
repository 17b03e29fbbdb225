#include "tools/node/kv/rdb/read_file.h"

#include <gtest/gtest.h>

#include "tools/node/kv/rdb/format.h"
#include "tools/node/kv/rdb/output.h"

namespace troupe::kv::rdb {
namespace {

using namespace std::string_literals;

std::string file_of(const std::string& records, const std::string& header = "REDIS0011") {
  std::string file = header + records + '\xff';
  append_little_endian(checksum(file), 8, file);
  return file;
}

std::string counted(const std::string& bytes) {
  std::string size;
  append_little_endian(__builtin_bswap32(bytes.size()), 4, size);
  return '\x80' + size + bytes;
}

std::string record(type of, const std::string& value) {
  return static_cast<char>(of) + "\1k"s + value;
}

// The commands but DEL, or the error.
std::string decoded(const std::string& file) {
  std::string all;
  const auto end = read_file(file, [&](const origin&, std::span<const std::string_view> words) {
    if (words[0] == "del") return absl::OkStatus();
    for (const auto word : words) all.append(word) += ' ';
    all.back() = ';';
    return absl::OkStatus();
  });
  return end.ok() ? all : std::string(end.message());
}

struct sample {
  type of;
  std::string value, commands;
};

std::vector<sample> samples() {
  const auto ziplist = counted("\x12\0\0\0\x0d\0\0\0\2\0\0\1m\3\xc0\xd4\xfe\xff"s);
  const auto listpack = counted("\x0d\0\0\0\2\0\x81m\2\xde\xd4\2\xff"s);
  const auto with_dates = counted("\x15\0\0\0\6\0\x81m\2\1\1\7\1\x81n\2\2\1\0\1\xff"s);
  const auto id = "\0\0\0\0\0\0\0\5\0\0\0\0\0\0\0\1"s, date = "\7\0\0\0\0\0\0\0"s;
  const auto entries =
      "\1\x10" + id +
      counted("\x1d\0\0\0\x0a\0\1\1\0\1\1\1\x81m\2\0\1\2\1\0\1\0\1\x81v\2\4\1\xff"s);
  const auto pending = '\1' + id + date + "\3\1\1c" + date;
  const auto stream = [](const std::string& added, const std::string& read) {
    return "xadd k 5-1 m v;xsetid k 6-0 entriesadded " + added +
           ";xgroup create k g 5-1 entriesread " + read +
           ";xgroup createconsumer k g c;"
           "xclaim k g c 0 5-1 time 7 retrycount 3 justid force keepdeleted;";
  };
  const auto counters = "\1\6\0\5\1\6\0\2\1\1g\5\1\1"s;
  return {
      {type::string, "\xc1\xd4\xfe", "set k -300;"},
      {type::string, "\xc3\5\x0a\0m\xe0\0\0"s, "set k mmmmmmmmmm;"},
      {type::list, "\2\1m\xc0\7", "rpush k m 7;"},
      {type::list_ziplist, ziplist, "rpush k m -300;"},
      {type::list_ziplists, '\2' + ziplist + ziplist, "rpush k m -300 m -300;"},
      {type::list_listpacks, "\2\1\1p\2" + listpack, "rpush k p m -300;"},
      {type::set, "\1\1m", "sadd k m;"},
      {type::set_intset, counted("\2\0\0\0\2\0\0\0\xd4\xfe\7\0"s), "sadd k -300 7;"},
      {type::set_listpack, listpack, "sadd k m -300;"},
      {type::hash, "\1\1m\1v", "hset k m v;"},
      {type::hash_zipmap, counted("\1\1m\1\2v..\xff"), "hset k m v;"},
      {type::hash_ziplist, ziplist, "hset k m -300;"},
      {type::hash_listpack, listpack, "hset k m -300;"},
      {type::expiring_hash_1, "\2\0\1m\1v\7\1n\1w"s, "hset k m v;hsetex k pxat 7 fields 1 n w;"},
      {type::expiring_hash_2, date + "\2\3\1m\1v\0\1n\1w"s,
       "hsetex k pxat 9 fields 1 m v;hset k n w;"},
      {type::expiring_hash_listpack_1, with_dates, "hsetex k pxat 7 fields 1 m 1;hset k n 2;"},
      {type::expiring_hash_listpack_2, date + with_dates,
       "hsetex k pxat 7 fields 1 m 1;hset k n 2;"},
      {type::sorted_set, "\1\1m\0\0\0\0\0\0\xf8\x3f"s, "zadd k 1.5 m;"},
      {type::sorted_set_with_texts, "\2\1m\0031.5\1n\xff", "zadd k 1.5 m -inf n;"},
      {type::sorted_set_ziplist, ziplist, "zadd k -300 m;"},
      {type::sorted_set_listpack, listpack, "zadd k -300 m;"},
      {type::stream_1, entries + "\1\6\0\1\1g\5\1"s + pending + '\1' + id,
       stream("1 maxdeletedid 0-0", "-1")},
      {type::stream_2, entries + counters + pending + '\1' + id, stream("2 maxdeletedid 6-0", "1")},
      {type::stream_3, entries + counters + pending + date + '\1' + id,
       stream("2 maxdeletedid 6-0", "1")},
      {type::stream_5,
       entries + counters + pending + date + '\1' + id + "\0\1\1\1\1p\1\1i\5\1\1\0"s,
       stream("2 maxdeletedid 6-0", "1")},
  };
}

std::string file_of_samples() {
  std::string records = "\xfa\1a\1b\xfe\0\xfb\1\1\xfd\1\0\0\0\xf8\1\xf9\1"s;
  for (const auto& s : samples()) records += record(s.of, s.value);
  return file_of(records);
}

TEST(rdb_file, has_the_checksum_of_redis) { EXPECT_EQ(checksum("123456789"), 0xe9c6d914c4b8d9ca); }

TEST(rdb_file, becomes_commands_whatever_the_encoding) {
  for (const auto& s : samples()) EXPECT_EQ(decoded(file_of(record(s.of, s.value))), s.commands);
}

TEST(rdb_file, gives_a_date_only_to_the_next_key_and_after_its_value) {
  const auto key = record(type::set, "\1\1m");
  EXPECT_EQ(decoded(file_of("\xfd\2\0\0\0"s + key + key)), "sadd k m;pexpireat k 2000;sadd k m;");
}

TEST(rdb_file, of_valkey_has_the_date_of_a_field_behind_its_value) {
  const auto fields = "\2\1m\1v\7\0\0\0\0\0\0\0\1n\1w"s + std::string(8, '\xff');
  EXPECT_EQ(decoded(file_of(record(type::expiring_hash_1, fields), "VALKEY080")),
            "hsetex k pxat 7 fields 1 m v;hset k n w;");
}

TEST(rdb_file, tells_the_database_of_each_key) {
  const auto key = record(type::string, "\1v");
  std::vector<uint64_t> databases;
  const auto note = [&](const origin& at, auto) {
    databases.push_back(at.database);
    return absl::OkStatus();
  };
  EXPECT_TRUE(read_file(file_of(key + "\xfe\x09" + key), note).ok());
  EXPECT_EQ(databases, (std::vector<uint64_t>{0, 9}));
}

TEST(rdb_file, becomes_short_commands_however_large_a_collection) {
  const auto file = file_of(record(type::list, "\x43\xe8" + std::string(1000, 0)));
  size_t elements = 0;
  const auto count = [&](const origin&, std::span<const std::string_view> words) {
    EXPECT_LT(words.size(), 200U);
    elements += words.size() - 2;
    return absl::OkStatus();
  };
  EXPECT_TRUE(read_file(file, count).ok());
  EXPECT_EQ(elements, 1000U);
}

TEST(rdb_file, is_called_truncated_wherever_it_is_cut) {
  const auto file = file_of_samples();
  ASSERT_TRUE(decoded(file).starts_with("set k -300;pexpireat k 1000;"));
  for (size_t size = 0; size < file.size(); ++size)
    EXPECT_TRUE(decoded(file.substr(0, size)).starts_with("truncated")) << size;
}

TEST(rdb_file, is_refused_whichever_bit_is_flipped) {
  const auto whole = file_of_samples();
  const auto ignore = [](const origin&, auto) { return absl::OkStatus(); };
  for (size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    auto file = whole;
    file[bit / 8] = static_cast<char>(file[bit / 8] ^ 1 << bit % 8);
    EXPECT_FALSE(read_file(file, ignore).ok()) << bit;
  }
}

TEST(rdb_file, is_taken_as_each_version_and_tool_writes_it) {
  const auto key = record(type::string, "\1v");
  for (const auto& file :
       {"REDIS0004" + key + '\xff', "REDIS0009" + key + '\xff' + std::string(8, 0),
        file_of(key, "REDIS0014"), file_of(key, "VALKEY080"), file_of(key) + std::string(40, 'e')})
    EXPECT_EQ(decoded(file), "set k v;");
}

TEST(rdb_file, has_its_functions_and_modules_counted_if_they_are_skipped) {
  const auto values = "\1\7\2\x43\xe8\3....\4........\5\xc1..\5\xc3\2\x0a..\5"s +
                      counted(std::string((33 << 20), 'x')) + '\0';
  const auto module = "\x81\x45\xe2\x52\x38\xdf\x91\x2c\3" + values;
  const auto file = file_of("\xf5\1f\xf5\1g\xf7" + module + "\xfd\2\0\0\0"s +
                            record(type::module, module) + record(type::string, "\1v"));
  std::vector<std::string> commands;
  const auto note = [&](const origin&, std::span<const std::string_view> words) {
    commands.emplace_back(words[0]);
    return absl::OkStatus();
  };
  extensions skipped;
  ASSERT_EQ(read_file(file, note, &skipped), absl::OkStatus());
  EXPECT_EQ(commands, std::vector<std::string>{"set"});
  EXPECT_EQ(skipped.function_libraries, 2U);
  EXPECT_EQ(skipped.module_keys, 1U);
  EXPECT_EQ(skipped.module_records, 1U);
  EXPECT_FALSE(read_file(file.substr(0, 100), note, &skipped).ok());
}

TEST(rdb_file, is_refused_with_the_cause_and_the_key) {
  const std::string module = "\x81\x45\xe2\x52\x38\xdf\x91\x2c\3", at_key = ", at the key \"k\"";
  const auto too_long = counted(std::string(65'537, 'x'));
  const std::pair<std::string, std::string> cases[] = {
      {"\x1f\x8b", "not an RDB file: it does not begin with REDIS or VALKEY"},
      {file_of("", "REDIS0015"), "not supported: RDB version 15"},
      {file_of("") + "*2\r\n", "not supported: data after the end, as in an append-only file"},
      {file_of("\xf5\1f"), "not supported: functions, which FUNCTION FLUSH removes"},
      {file_of("\xf3"), "not supported: a record of the unknown kind 243"},
      {file_of(record(type::module, module)),
       "not supported: data of the module type ReJSON-RL" + at_key},
      {file_of(record(type::set, '\1' + too_long)),
       "not supported: a field or member of more than 64 KiB" + at_key},
      {file_of(record(type::string, counted(std::string((32 << 20) + 1, 'x')))),
       "not supported: a value of more than 32 MiB" + at_key},
      {file_of(record(type::string, "\xc3\1\x81\x7f\xff\xff\xff\xff\xff\xff\xffx")),
       "corrupt: a compressed string has an impossible length" + at_key},
      {file_of(record(type::sorted_set_with_texts, "\1\1m\xfd")),
       "corrupt: a score is not a number" + at_key},
  };
  for (const auto& [file, error] : cases) EXPECT_EQ(decoded(file), error);
}

}  // namespace
}  // namespace troupe::kv::rdb
