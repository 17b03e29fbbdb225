// Which commands and keys clients use most, as either machine tells it.
#include "tools/node/kv/engine/busiest.h"

#include <map>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

using counts = std::map<std::string, std::string>;

class busiest_commands : public machine_test {
 protected:
  // What the machine tells. All that was counted has an empty name.
  counts told(busiest_flag what) {
    const auto reply = m.run(op::busiest, {encode_number(1)}, what);
    const auto begin = reply.find("\r\n") + 2;
    arguments args(std::string_view(reply).substr(begin, reply.size() - begin - 2));
    counts all = {{"", std::string(args.take())}};
    while (!args.done()) {
      const std::string name(args.take());
      all[name] = args.take();
    }
    return all;
  }
  void begin() { EXPECT_EQ(m.run(op::busiest, {encode_number(1)}), "+OK\r\n"); }
};

TEST_P(busiest_commands, are_counted_from_the_moment_that_somebody_asks) {
  m.run(op::get, {"early"});
  begin();
  m.run(op::set, {"k", "v"});
  m.run(op::get, {"k"});
  m.run(op::get, {"l"});
  EXPECT_EQ(told(of_commands), (counts{{"", "3"}, {"get", "2"}, {"set", "1"}}));
  EXPECT_EQ(told(of_keys), (counts{{"", "3"}, {"k", "2"}, {"l", "1"}}));
  begin();
  EXPECT_EQ(told(of_commands), (counts{{"", "0"}}));
}

TEST_P(busiest_commands, have_the_names_that_clients_know_and_their_first_key) {
  begin();
  say({"rpush", "list", "a"});
  ask({"lrange", "list", "0", "1"});
  ask({"sintercard", "2", "one", "two"});
  m.run(op::wait, {encode_number(1), "blpop", "list", "0"});
  m.run(op::dbsize, {});
  m.run(op::scan, {encode_number(0), encode_number(9)});
  EXPECT_EQ(told(of_commands), (counts{{"", "6"},
                                       {"blpop", "1"},
                                       {"dbsize", "1"},
                                       {"lrange", "1"},
                                       {"rpush", "1"},
                                       {"scan", "1"},
                                       {"sintercard", "1"}}));
  EXPECT_EQ(told(of_keys), (counts{{"", "6"}, {"list", "3"}, {"one", "1"}}));
}

TEST_P(busiest_commands, are_told_only_to_the_one_who_began_the_count) {
  EXPECT_TRUE(m.run(op::busiest, {encode_number(1)}, of_keys).starts_with("-ERR another"));
  begin();
  EXPECT_TRUE(m.run(op::busiest, {encode_number(2)}, of_keys).starts_with("-ERR another"));
}

TEST_P(busiest_commands, take_little_memory_and_time) {
  begin();
  const std::string prefix(busiest::key_bytes, 'k');
  for (uint32_t i = 0; i <= busiest::most_commands; ++i)
    m.run(op::get, {prefix + std::to_string(i)});
  const auto all = std::to_string(busiest::most_commands);
  EXPECT_EQ(told(of_keys), (counts{{"", all}, {prefix, all}}));
}

TEST_P(busiest_commands, are_no_part_of_the_log) {
  std::string question;
  const std::string name = encode_number(1);
  const std::string_view only[] = {name};
  encode(op::busiest, 0, only, question);
  EXPECT_TRUE(m.apply(question).starts_with("-ERR"));
}

INSTANTIATE_TEST_SUITE_P(Both, busiest_commands, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
