#include "actors/programs/effects/client_table.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

constexpr client first_client{7, 1, 1000}, second_client{7, 2, 1000};

TEST(client_table_test, a_client_that_is_monitored_again_has_its_whole_timeout) {
  client_table table;
  table.monitor(first_client, log_time(5000));
  EXPECT_TRUE(table.demonitor(first_client));
  EXPECT_FALSE(table.demonitor(first_client));
  table.monitor(first_client, log_time(5999));
  EXPECT_EQ(table.due(), log_time(6999));
}

TEST(client_table_test, only_a_report_extends_a_session_and_by_the_timeout_of_its_handle) {
  client_table table;
  table.monitor(first_client, log_time(5000));
  table.monitor(second_client, log_time(5500));
  EXPECT_EQ(table.due(), log_time(6000));
  EXPECT_EQ(table.on_report({.session = 7, .gone = {2}}, log_time(5700)),
            std::vector{second_client});
  EXPECT_EQ(table.due(), log_time(6700));
  EXPECT_EQ(table.expire(log_time(6700)), std::vector{first_client});
}

TEST(client_table_test, a_client_that_loses_a_notice_is_told_though_it_is_not_monitored) {
  client_table table;
  table.add_notice(first_client, "notice", log_time(5000));
  EXPECT_TRUE(table.expire(log_time(6000)).empty());
  const auto news = table.news_for({.session = 7});
  ASSERT_EQ(news.notices.size(), 1U);
  EXPECT_EQ(news.notices.begin()->second.to, first_client.number);
  EXPECT_EQ(news.notices.begin()->second.entry, "");
  table.expire(table.due());
  EXPECT_EQ(table.bytes(), 0U);
  EXPECT_FALSE(table.due());
}

}  // namespace
}  // namespace troupe
