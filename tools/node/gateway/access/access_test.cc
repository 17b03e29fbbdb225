#include "tools/node/gateway/access/access.h"

#include <gtest/gtest.h>

namespace troupe::redis {
namespace {

std::string refusal_of(const access& rights, words command) {
  required_rights needs;
  return rights.refusal(command, needs);
}

// SHA-256 of `secret`.
constexpr std::string_view hash =
    "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b";

std::shared_ptr<const users> parsed(const std::string& file) {
  auto all = users::parse(file);
  EXPECT_TRUE(all.ok()) << all.status();
  return all.ok() ? *all : users::everyone();
}

std::string why_not(const std::string& file) {
  return std::string(users::parse(file).status().message());
}

// Logs in as the only user of this line, and tries the command.
std::string outcome(const std::string& rules, std::vector<std::string_view> command) {
  access rights;
  rights.adopt(parsed("user alice on >secret " + rules));
  EXPECT_TRUE(rights.log_in("alice", "secret"));
  const auto error = refusal_of(rights, command);
  if (error.empty()) return "may";
  EXPECT_TRUE(error.starts_with("NOPERM this user has no permissions to ")) << error;
  return error.find("one of the keys") == std::string::npos ? "command" : "key";
}

TEST(access, follows_commands_and_categories_in_their_order) {
  const std::string rules = "~app:* +@read +set -@dangerous";
  EXPECT_EQ(outcome(rules, {"GET", "app:1"}), "may");
  EXPECT_EQ(outcome(rules, {"SET", "app:1", "v"}), "may");
  EXPECT_EQ(outcome(rules, {"SET", "other", "v"}), "key");
  EXPECT_EQ(outcome(rules, {"MGET", "app:1", "other"}), "key");
  EXPECT_EQ(outcome(rules, {"DEL", "app:1"}), "command");
  EXPECT_EQ(outcome("~* +@all -@dangerous", {"FLUSHALL"}), "command");
  EXPECT_EQ(outcome("~* -@dangerous +@all", {"FLUSHALL"}), "may");
  EXPECT_EQ(outcome("allkeys allcommands nocommands", {"PING"}), "command");
}

TEST(access, tells_subcommands_apart) {
  EXPECT_EQ(outcome("+client|id", {"CLIENT", "ID"}), "may");
  EXPECT_EQ(outcome("+client|id", {"client", "getname"}), "command");
  EXPECT_EQ(outcome("+client -client|id", {"client", "getname"}), "may");
  EXPECT_EQ(outcome("+client -client|id", {"client", "id"}), "command");
  EXPECT_EQ(outcome("+@all -@dangerous", {"acl", "whoami"}), "may");
  EXPECT_EQ(outcome("+@all -@dangerous", {"acl", "list"}), "command");
}

TEST(access, checks_commands_inside_others) {
  const std::string rules = "~app:* +@all -del -mget";
  EXPECT_EQ(outcome(rules, {"READ", "stale", "GET", "app:1"}), "may");
  EXPECT_EQ(outcome(rules, {"READ", "stale", "GET", "other"}), "key");
  EXPECT_EQ(outcome(rules, {"READ", "stale", "MGET", "app:1"}), "command");
  EXPECT_EQ(outcome(rules, {"SESSION", "me", "1", "INCR", "app:1"}), "may");
  EXPECT_EQ(outcome(rules, {"SESSION", "me", "1", "INCR", "other"}), "key");
  EXPECT_EQ(outcome(rules, {"SESSION", "me", "1", "DEL", "app:1"}), "command");
  EXPECT_EQ(outcome(rules, {"SESSION", "NEW"}), "may");
  EXPECT_EQ(outcome("~* +get", {"READ", "stale", "GET", "k"}), "command");
  EXPECT_EQ(outcome("~* +@all", {"READ", "stale", "nosuch"}), "command");
}

// As Redis 7.0 answers.
TEST(access, tells_reading_from_writing) {
  const std::string rules = "%R~r* %W~w* %R~b %W~b +@all";
  EXPECT_EQ(outcome(rules, {"GET", "r"}), "may");
  EXPECT_EQ(outcome(rules, {"SET", "r", "v"}), "key");
  EXPECT_EQ(outcome(rules, {"GET", "w"}), "key");
  EXPECT_EQ(outcome(rules, {"SET", "w", "v"}), "may");
  EXPECT_EQ(outcome(rules, {"SET", "w", "v", "GET"}), "key");
  EXPECT_EQ(outcome(rules, {"SET", "w", "GET"}), "may");
  EXPECT_EQ(outcome(rules, {"APPEND", "w", "v"}), "may");
  EXPECT_EQ(outcome(rules, {"INCR", "w"}), "key");
  EXPECT_EQ(outcome(rules, {"CAS", "w", "a", "b"}), "key");
  EXPECT_EQ(outcome(rules, {"CAS", "b", "a", "b"}), "may");
  EXPECT_EQ(outcome(rules, {"BITFIELD", "r", "GET", "u8", "0", "get", "u8", "8"}), "may");
  EXPECT_EQ(outcome(rules, {"BITFIELD", "w", "GET", "u8", "0"}), "key");
  EXPECT_EQ(outcome(rules, {"BITFIELD", "r", "GET", "u8", "0", "SET", "u8", "0", "1"}), "key");
  EXPECT_EQ(outcome(rules, {"BITFIELD", "b", "GET", "u8", "0", "SET", "u8", "0", "1"}), "may");
  EXPECT_EQ(outcome(rules, {"EXISTS", "r", "w"}), "may");
  EXPECT_EQ(outcome(rules, {"EXISTS", "other"}), "key");
  EXPECT_EQ(outcome(rules, {"MSET", "w", "other", "w2", "other"}), "may");
  EXPECT_EQ(outcome(rules, {"MSET", "w", "v", "r", "v"}), "key");
}

TEST(access, a_comparison_reads_the_value) {
  EXPECT_EQ(outcome("%W~k +@all", {"SET", "k", "v", "IFEQ", "guess"}), "key");
  EXPECT_EQ(outcome("%W~k +@all", {"DELIFEQ", "k", "guess"}), "key");
  EXPECT_EQ(outcome("~k +@all", {"SET", "k", "v", "IFEQ", "guess"}), "may");
}

TEST(access, a_pattern_of_sort_needs_every_key_that_it_can_name) {
  const std::string rules = R"(~app:* %W~w:* ~a*z ~e\* ~[c* ~q? +@all)";
  for (const char* option : {"BY", "get"}) {
    for (const char* pattern : {"#", "nosort", "app:*", "app:h*->f"})
      EXPECT_EQ(outcome(rules, {"SORT", "app:l", option, pattern}), "may") << pattern;
    for (const char* pattern : {"*", "app*", "*app:", "*->f", "w:*", "az*", "e*", "c*", "q*"}) {
      EXPECT_EQ(outcome(rules, {"READ", "stale", "SORT_RO", "app:l", option, pattern}), "key")
          << pattern;
      EXPECT_EQ(outcome(rules, {"SORT", "app:l", "GET", "by", option, pattern}), "key") << pattern;
      EXPECT_EQ(outcome("%R~* +@all", {"SORT", "l", option, pattern}), "may") << pattern;
    }
  }
}

TEST(access, asks_for_a_password) {
  access rights;
  EXPECT_FALSE(rights.limited());
  EXPECT_EQ(rights.who()->name(), "default");
  EXPECT_TRUE(rights.adopt(parsed("user alice on >one >two\nuser bob off >one\nuser eve on")));
  EXPECT_EQ(rights.who(), nullptr);
  const std::string_view ping[] = {"PING"};
  const std::string_view auth[] = {"auth", "x"};
  EXPECT_EQ(refusal_of(rights, ping), "NOAUTH Authentication required.");
  EXPECT_EQ(refusal_of(rights, auth), "");
  EXPECT_FALSE(rights.log_in("alice", "three"));
  EXPECT_FALSE(rights.log_in("bob", "one"));
  EXPECT_FALSE(rights.log_in("eve", ""));
  EXPECT_FALSE(rights.log_in("nobody", "one"));
  EXPECT_FALSE(rights.log_in("default", ""));
  EXPECT_TRUE(rights.log_in("alice", "one"));
  EXPECT_FALSE(rights.log_in("alice", "three"));
  EXPECT_EQ(rights.who()->name(), "alice");
  EXPECT_TRUE(rights.log_in("alice", "two"));
}

TEST(access, follows_new_users) {
  access rights;
  rights.adopt(parsed("user default on nopass +ping\nuser alice on >secret"));
  EXPECT_EQ(rights.who()->name(), "default");
  ASSERT_TRUE(rights.log_in("alice", "secret"));
  const std::string_view ping[] = {"PING"};
  EXPECT_NE(refusal_of(rights, ping), "");
  EXPECT_TRUE(rights.adopt(parsed("user alice on >secret +ping")));
  EXPECT_EQ(refusal_of(rights, ping), "");
  access other = rights;
  EXPECT_FALSE(other.adopt(parsed("user alice on >changed +ping")));
  other = rights;
  EXPECT_FALSE(other.adopt(parsed("user alice off >secret +ping")));
  EXPECT_FALSE(rights.adopt(parsed("user bob on >secret +ping")));
}

TEST(users, reads_files_as_people_save_them) {
  const auto all = parsed(
      "\xef\xbb\xbf# who may do what\r\n\r\n"
      "  user alice on  >secret\t~a* +get  \r\n"
      "   # another\r\n"
      "USER bob ON ALLKEYS +@READ");
  ASSERT_EQ(all->all().size(), 3);
  EXPECT_EQ(all->find("alice")->line(), "user alice on #" + std::string(hash) + " ~a* -@all +get");
  EXPECT_EQ(all->find("bob")->line(), "user bob on ~* -@all +@read");
  EXPECT_EQ(all->fallback().line(), "user default off -@all");
}

TEST(users, reads_what_redis_writes) {
  const std::string h(hash);
  const auto all =
      parsed("user alice on #" + h + " ~app:* resetchannels -@all +@read -sort_ro +set -keys\n" +
             "user default on nopass sanitize-payload ~* &* +@all\n" + "user rw on #" + h +
             " %R~r:* %W~w:* resetchannels +@all -client|kill -xinfo|stream\n");
  EXPECT_TRUE(all->find("alice")->accepts("secret"));
  EXPECT_TRUE(all->fallback().accepts("anything"));
  // What this writes, it reads again as the same.
  for (const auto& [name, u] : all->all())
    EXPECT_EQ(parsed(u.line())->find(name)->line(), u.line());
}

TEST(users, rules_of_newer_servers_give_no_right) {
  const std::string rules = "~* alldbs +get +vsim +sentinel|failover +json.get +@json +@array";
  EXPECT_EQ(outcome(rules, {"GET", "k"}), "may");
  EXPECT_EQ(outcome(rules, {"SET", "k", "v"}), "command");
  EXPECT_EQ(outcome(rules, {"SENTINEL", "masters"}), "command");
}

TEST(users, have_the_encodings_and_comments_of_the_configuration) {
  const std::string text = "; first\ruser a on #" + std::string(hash) + " ~a#b +get # not +set\r";
  std::string utf16;
  for (const char c : text) utf16 += {c, '\0'};
  for (const auto& file : {text, "\u00a0" + text, "\xff\xfe" + utf16})
    EXPECT_EQ(parsed(file)->all().begin()->second.line(),
              "user a on #" + std::string(hash) + " ~a#b -@all +get");
  EXPECT_NE(why_not("\xff\xfe" + utf16 + "x").find("UTF-16"), std::string::npos);
}

TEST(users, a_wrong_file_revokes_what_it_lacks_and_grants_nothing) {
  const std::string same = "user same on >a +get\n";
  const auto before = parsed(same +
                             "user gone on >a\nuser changed on >a\nuser typo on >a +@all\n"
                             "user twice on >a\nuser default on nopass +@all");
  const auto after = before->unchanged_in(
      "nonsense\nuser changed on >b\nuser typo on >a +@all -flushal\nuser twice off\n"
      "user twice on >a\nuser new on >a\n" +
      same);
  ASSERT_EQ(after->all().size(), 2);
  EXPECT_TRUE(after->find("same")->accepts("a"));
  EXPECT_FALSE(after->fallback().on());
  EXPECT_EQ(before->unchanged_in("")->all().size(), 1);
}

TEST(users, no_rule_hides_in_a_subcommand) {
  for (const std::string rule :
       {"-debug|sleep,-flushall", "-function|flush\u00a0-flushall", "-debug|sleep|-flushall"})
    EXPECT_NE(why_not("user a +@all " + rule).find("names no command"), std::string::npos) << rule;
  EXPECT_EQ(why_not("user a +@all -debug|set-active-expire -function|flush"), "");
}

TEST(users, no_rule_hides_in_a_pattern) {
  for (const std::string rules :
       {"&*\u00a0-flushall", "~*\u00a0-flushall", "%R~a\u00a0b\u00a0off", "~*\u00a0 -flushall"})
    EXPECT_NE(why_not("user a +@all " + rules).find("U+00A0"), std::string::npos) << rules;
}

TEST(users, keys_and_passwords_may_have_a_no_break_space) {
  EXPECT_EQ(outcome(">a\u00a0-b ~new\u00a0york:* +get", {"GET", "new\u00a0york:1"}), "may");
}

TEST(users, names_the_line_and_the_reason) {
  const auto refused = [](const std::string& rule, const std::string& reason) {
    const auto why = why_not("# one\n\nuser alice on " + rule + "\n");
    EXPECT_TRUE(why.starts_with("line 3: rule 2 of this user: ")) << why;
    EXPECT_NE(why.find(reason), std::string::npos) << why;
  };
  refused("+gte", "'+gte' names no command");
  refused("-json.set,-flushall", "names no command");
  refused("-json.set\u00a0-flushall", "names no command");
  refused("+get|x", "'+get|x' names no command");
  refused("-@dangerouss", "'-@dangerouss' names no category");
  refused("db=1,2", "some databases");
  refused("resetdbs", "some databases");
  refused("&", "no channel pattern");
  refused("(+get ~x)", "selectors");
  refused("%X~a", "the ~ of a key pattern");
  refused("%R", "the ~ of a key pattern");
  refused("~", "no key pattern");
  refused("~" + std::string(1025, 'x'), "longer than 1024");
  refused("#123", "64 hexadecimal digits");
  refused("<secret", "without any");
  refused(">", "no password");
  EXPECT_NE(why_not("user a on\nuser a off").find("line 2: this user has a line"),
            std::string::npos);
  EXPECT_EQ(why_not("# nobody\n"), "there is no user in it");
  EXPECT_NE(why_not("alice on").find("line 1: it does not begin with"), std::string::npos);
  EXPECT_NE(why_not("user").find("line 1: it does not begin with"), std::string::npos);
  EXPECT_NE(why_not("user a ~* ~b").find("no effect"), std::string::npos);
  EXPECT_NE(why_not(std::string("user\0 a", 7)).find("plain text"), std::string::npos);
  EXPECT_NE(why_not("\n#" + std::string(users::max_line_bytes, 'x')).find("line 2: it is longer"),
            std::string::npos);
  EXPECT_NE(why_not(std::string(users::max_bytes + 1, '\n')).find("the file is"),
            std::string::npos);
}

TEST(users, repeats_no_password) {
  for (const std::string word : {"hunter2", "+hunter2", "-@hunter2", "<hunter2", "#hunter2",
                                 "!hunter2", "(hunter2", "%hunter2", "%hunter2~"}) {
    for (const auto& file : {"user alice on " + word, word + " x", "user " + word + " on x",
                             "user " + word + "\nuser " + word}) {
      const auto why = why_not(file);
      EXPECT_FALSE(why.empty()) << file;
      EXPECT_EQ(why.find("hunter"), std::string::npos) << why;
    }
  }
}

TEST(permissions, have_subcommands_behind_their_command) {
  std::string_view last;
  for (const permission& p : kv::all_commands()) {
    const auto command = p.name.substr(0, p.name.find('|'));
    EXPECT_TRUE(command == p.name || command == last) << p.name;
    last = command;
    const std::vector<std::string_view> words = {command, p.name.substr(p.name.find('|') + 1)};
    EXPECT_EQ(find_permission(words), &p);
  }
}

TEST(access, all_keys_need_no_other_pattern) {
  for (const std::string rules : {"%R~* ~app %W~*", "~app ~*", "%RW~* ~*"})
    EXPECT_EQ(parsed("user a " + rules)->find("a")->line(), "user a off ~* -@all") << rules;
}

}  // namespace
}  // namespace troupe::redis
