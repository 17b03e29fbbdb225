#include "tools/node/resp/reply_form.h"

#include <gtest/gtest.h>

namespace troupe::resp {
namespace {

std::string form_of(std::string_view reply, int protocol) {
  std::string out = "before ";
  append_reply(reply, protocol, out);
  return out.substr(7);
}
std::string resp2_of(std::string_view reply) { return form_of(reply, 2); }
std::string resp3_of(std::string_view reply) { return form_of(reply, 3); }

TEST(resp3, has_one_kind_of_absence) {
  EXPECT_EQ(resp3_of("$-1\r\n"), "_\r\n");
  EXPECT_EQ(resp3_of("*-1\r\n"), "_\r\n");
  for (const auto* same : {"+OK\r\n", ":1\r\n", "-ERR x\r\n", "$0\r\n\r\n", "*0\r\n", "_\r\n",
                           "%1\r\n+a\r\n:1\r\n", "=9\r\ntxt:a\r\n-1\r\n"})
    EXPECT_EQ(resp3_of(same), same);
}

TEST(reply_form, bytes_of_strings_are_left_alone) {
  EXPECT_EQ(resp3_of("*3\r\n$-1\r\n$5\r\n$-1\r\n\r\n*1\r\n$-1\r\n"),
            "*3\r\n_\r\n$5\r\n$-1\r\n\r\n*1\r\n_\r\n");
  EXPECT_EQ(resp2_of("~1\r\n$5\r\n~1\r\n!\r\n"), "*1\r\n$5\r\n~1\r\n!\r\n");
}

TEST(reply_form, any_bytes_are_taken) {
  for (const auto* odd : {"", "x", "$", "$99\r\nabc", "$-1", "\n\n", "$99999999999999999999\r\n"}) {
    EXPECT_EQ(resp3_of(odd), odd);
    EXPECT_EQ(resp2_of(odd), odd);
  }
  for (const auto* odd : {"%", "^9", "&1\r\n%", "~x\r\n,"}) {
    resp2_of(odd);
    resp3_of(odd);
  }
}

struct forms {
  std::string_view marked, resp2, resp3;
};

TEST(reply_form, marked_replies_become_what_the_client_speaks) {
  const forms all[] = {
      {"%1\r\n$1\r\na\r\n$-1\r\n", "*2\r\n$1\r\na\r\n$-1\r\n", "%1\r\n$1\r\na\r\n_\r\n"},
      {"~2\r\n:1\r\n:2\r\n", "*2\r\n:1\r\n:2\r\n", "~2\r\n:1\r\n:2\r\n"},
      {",1.5\r\n", "$3\r\n1.5\r\n", ",1.5\r\n"},
      {"^2\r\n+a\r\n,1\r\n+b\r\n,2\r\n", "*4\r\n+a\r\n$1\r\n1\r\n+b\r\n$1\r\n2\r\n",
       "*2\r\n*2\r\n+a\r\n,1\r\n*2\r\n+b\r\n,2\r\n"},
      {"&2\r\n^1\r\n+a\r\n,1\r\n:3\r\n", "*2\r\n*2\r\n+a\r\n$1\r\n1\r\n:3\r\n",
       "*2\r\n*1\r\n*2\r\n+a\r\n,1\r\n:3\r\n"},
      {"@2\r\n;2\r\n+a\r\n*1\r\n:1\r\n;2\r\n+b\r\n*-1\r\n",
       "*2\r\n*2\r\n+a\r\n*1\r\n:1\r\n*2\r\n+b\r\n*-1\r\n", "%2\r\n+a\r\n*1\r\n:1\r\n+b\r\n_\r\n"},
  };
  for (const auto& [marked, resp2, resp3] : all) {
    EXPECT_EQ(resp2_of(marked), resp2);
    EXPECT_EQ(resp3_of(marked), resp3);
  }
}

}  // namespace
}  // namespace troupe::resp
