// Which addresses a client keeps.
#include "actors/hosts/client/address_book.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

constexpr instant start{1h};

TEST(address_book_test, a_member_that_has_left_is_dropped_and_another_name_of_one_is_kept) {
  address_book book({"balancer:1", "b:1"});
  book.on_answer("b:1", {2, {{"b:1", 2}, {"c:1", 3}}}, start);
  book.on_answer("c:1", {3, {{"a:1", 1}}}, start + 1s);
  EXPECT_THAT(book.addresses(), ElementsAre("balancer:1", "b:1", "a:1", "c:1"));
  book.on_answer("a:1", {1, {{"a:1", 1}}}, start + address_book::lifetime);
  EXPECT_THAT(book.addresses(), ElementsAre("balancer:1", "a:1"));
}

TEST(address_book_test, a_stranger_at_a_learned_address_is_not_believed) {
  address_book book({"a:1"});
  book.on_answer("a:1", {1, {{"a:1", 1}, {"b:1", 2}, {"c:1", 0}}}, start);
  EXPECT_FALSE(book.on_answer("b:1", {7, {{"b:1", 7}, {"x:1", 8}}}, start));
  EXPECT_FALSE(book.on_answer("c:1", {0, {{"x:1", 8}}}, start));
  EXPECT_THAT(book.addresses(), ElementsAre("a:1", "b:1", "c:1"));
  EXPECT_TRUE(book.on_answer("b:1", {2}, start));
}

TEST(address_book_test, an_outage_drops_nothing_and_brings_the_given_addresses_back) {
  address_book book({"a:1"});
  book.on_answer("a:1", {1, {{"a:1", 1}, {"b:1", 2}}}, start);
  book.on_answer("b:1", {2, {{"b:1", 2}}}, start + 2min);
  book.on_tick(start + 2min + 1s);
  EXPECT_THAT(book.addresses(), ElementsAre("b:1"));
  book.on_tick(start + 1h);
  EXPECT_THAT(book.addresses(), ElementsAre("a:1", "b:1"));
}

TEST(address_book_test, a_stranger_at_a_given_address_is_believed_only_when_the_cluster_is_gone) {
  address_book book({"a:1", "balancer:1"});
  book.on_answer("a:1", {1, {{"a:1", 1}, {"b:1", 2}}}, start);
  const address_report stranger{7, {{"a:1", 7}}};
  EXPECT_FALSE(book.accepts_any_node_at("a:1"));
  EXPECT_FALSE(book.on_answer("a:1", stranger, start));
  EXPECT_TRUE(book.on_answer("balancer:1", {2, {{"b:1", 2}}}, start));
  EXPECT_FALSE(book.on_answer("balancer:1", stranger, start));
  EXPECT_TRUE(book.on_answer("balancer:1", {1, {{"a:1", 1}}}, start));

  book.on_tick(start + address_book::max_silence);
  EXPECT_TRUE(book.on_answer("a:1", stranger, start + address_book::max_silence));
  EXPECT_THAT(book.addresses(), ElementsAre("a:1", "balancer:1"));
}

}  // namespace
}  // namespace troupe
