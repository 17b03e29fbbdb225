// What clients with users see: AUTH, HELLO … AUTH and ACL through a session. The texts are those of
// Redis 7.0.
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "tools/node/gateway/connection/fixture.h"

namespace troupe::redis {
namespace {

constexpr std::string_view no_auth = "-NOAUTH Authentication required.\r\n";
constexpr std::string_view wrong =
    "-WRONGPASS invalid username-password pair or user is disabled.\r\n";

std::shared_ptr<const users> users_of(std::string_view file) { return *users::parse(file); }

class with_users : public testing::Test {
 protected:
  // The answer to one or several lines typed by hand, as far as there is one at once.
  std::string say(const std::string& lines) {
    s.on_bytes(lines + "\r\n");
    return s.take_output();
  }

  current_users now{
      users_of("user alice on >secret ~app:* +@read +set +acl|whoami\n"
               "user root on >toor ~* +@all")};
  budget all{SIZE_MAX};
  connection s{{.id = 7}, {}, all, [] {}, &now};
};

TEST_F(with_users, nothing_happens_before_a_client_logs_in) {
  EXPECT_EQ(say("PING"), no_auth);
  EXPECT_EQ(say("SET app:1 v"), no_auth);
  EXPECT_EQ(say("READ stale GET app:1"), no_auth);
  EXPECT_EQ(say("SESSION me 1 SET app:1 v"), no_auth);
  EXPECT_EQ(say("ACL LOAD"), no_auth);
  EXPECT_EQ(say("STATUS"), no_auth);
  EXPECT_TRUE(say("HELLO").starts_with("-NOAUTH HELLO must be called with the client already "));
  EXPECT_EQ(say("AUTH alice wrong"), wrong);
  EXPECT_EQ(say("AUTH nobody secret"), wrong);
  EXPECT_EQ(say("AUTH secret"), wrong);
  EXPECT_EQ(say("AUTH a b c"), "-ERR syntax error\r\n");
  EXPECT_EQ(say("AUHT alice secret"),
            "-ERR unknown command 'AUHT', with args beginning with: \r\n");
  EXPECT_TRUE(s.take_actions().empty());
  EXPECT_EQ(say("QUIT"), "+OK\r\n");
}

TEST_F(with_users, commands_are_short_before_a_client_logs_in) {
  const std::string long_value(20'000, 'x');
  EXPECT_EQ(say("AUTH alice secret\r\nSET app:1 " + long_value), "+OK\r\n");
  connection other(
      {.id = 8}, {}, all, [] {}, &now);
  other.on_bytes("*2\r\n$4\r\nAUTH\r\n$20000\r\n");
  EXPECT_EQ(other.take_output(), "-ERR Protocol error: a command is longer than 16384 bytes\r\n");
  EXPECT_TRUE(other.finished());
  connection third(
      {.id = 9}, {}, all, [] {}, &now);
  third.on_bytes("*11\r\n");
  EXPECT_EQ(third.take_output(), "-ERR Protocol error: invalid multibulk length\r\n");
}

TEST_F(with_users, each_command_of_a_pipeline_is_checked) {
  EXPECT_EQ(say("GET app:1\r\nAUTH alice secret\r\nACL WHOAMI"),
            std::string(no_auth) + "+OK\r\n$5\r\nalice\r\n");
  EXPECT_EQ(say("DEL app:1"), "-NOPERM this user has no permissions to run the 'del' command\r\n");
  EXPECT_EQ(say("GET other"),
            "-NOPERM this user has no permissions to access one of the keys used as arguments\r\n");
  EXPECT_TRUE(s.take_actions().empty());
  say("SET app:1 v\r\nSET other v\r\nSET app:2 v");
  EXPECT_EQ(shapes(s.take_actions()), "P1 P1");
}

TEST_F(with_users, hello_logs_in) {
  EXPECT_EQ(say("HELLO 2 AUTH alice wrong"), wrong);
  EXPECT_EQ(say("HELLO 4 AUTH alice secret"), "-NOPROTO unsupported protocol version\r\n");
  EXPECT_EQ(say("HELLO 2 AUTH alice"), "-ERR Syntax error in HELLO option 'AUTH'\r\n");
  EXPECT_EQ(say("PING"), no_auth);
  EXPECT_TRUE(say("HELLO 2 AUTH root toor SETNAME bob").starts_with("*14\r\n$6\r\nserver\r\n"));
  EXPECT_EQ(say("CLIENT GETNAME"), "$3\r\nbob\r\n");
}

TEST_F(with_users, acl_tells_about_users) {
  say("AUTH root toor");
  EXPECT_EQ(say("ACL USERS"), "*3\r\n$5\r\nalice\r\n$7\r\ndefault\r\n$4\r\nroot\r\n");
  EXPECT_NE(say("ACL LIST").find("\r\nuser default off -@all\r\n"), std::string::npos);
  EXPECT_TRUE(say("ACL GETUSER alice").starts_with("*12\r\n$5\r\nflags\r\n*1\r\n$2\r\non\r\n"));
  EXPECT_EQ(say("ACL GETUSER nobody"), "$-1\r\n");
  EXPECT_TRUE(say("ACL CAT").starts_with("*21\r\n$8\r\nkeyspace\r\n"));
  EXPECT_NE(say("ACL CAT write").find("$6\r\ngetset\r\n"), std::string::npos);
  EXPECT_EQ(say("ACL CAT nosuch"), "-ERR Unknown category 'nosuch'\r\n");
  EXPECT_EQ(say("ACL USERS x"), "-ERR wrong number of arguments for 'acl|users' command\r\n");
  say("ACL LOAD");
  const auto actions = s.take_actions();
  ASSERT_EQ(shapes(actions), "A0");
  EXPECT_EQ(actions[0].admin, admin_request::load_users);
}

TEST_F(with_users, new_users_count_at_once) {
  say("AUTH alice secret");
  now.set(users_of("user alice on >secret +ping"));
  EXPECT_EQ(say("PING"), "+PONG\r\n");
  EXPECT_EQ(say("ACL WHOAMI"),
            "-NOPERM this user has no permissions to run the 'acl|whoami' command\r\n");
  now.set(users_of("user alice on >changed +ping"));
  EXPECT_EQ(say("PING\r\nPING"), no_auth);
  EXPECT_TRUE(s.finished());
}

TEST(without_users, auth_answers_as_redis_without_a_password) {
  lone_connection s(7);
  const auto say = [&s](const std::string& line) {
    s.on_bytes(line + "\r\n");
    return s.take_output();
  };
  EXPECT_TRUE(say("AUTH x").starts_with("-ERR AUTH <password> called without any password "));
  EXPECT_EQ(say("AUTH default x"), "+OK\r\n");
  EXPECT_EQ(say("AUTH alice x"), wrong);
  EXPECT_TRUE(say("HELLO 2 AUTH default x").starts_with("*14\r\n"));
  EXPECT_EQ(say("ACL WHOAMI"), "$7\r\ndefault\r\n");
  EXPECT_EQ(say("ACL LIST"), "*1\r\n$34\r\nuser default on nopass ~* &* +@all\r\n");
  EXPECT_EQ(say("ACL LOAD"), "-ERR this node has no ACL file; --users names one\r\n");
}

// A command that access control does not know could be run by nobody.
TEST(without_users, all_commands_have_permissions) {
  lone_connection s(7);
  s.on_bytes("COMMAND COUNT\r\n");
  const auto is_command = [](const permission& p) {
    return p.name.find('|') == std::string_view::npos;
  };
  EXPECT_EQ(s.take_output(),
            ":" + std::to_string(std::ranges::count_if(kv::all_commands(), is_command)) + "\r\n");
  for (const permission& p : kv::all_commands()) {
    if (!is_command(p)) continue;
    client who;
    request out;
    const std::string_view command[] = {p.name};
    translate(command, who, out);
    EXPECT_FALSE(out.bytes.starts_with("-ERR unknown")) << p.name;
  }
}

}  // namespace
}  // namespace troupe::redis
