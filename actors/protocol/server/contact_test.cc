#include "actors/protocol/server/contact.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

constexpr node_id learner(4);

TEST(contact_test, the_id_and_the_data_directory_must_be_those_of_the_member) {
  for (const bool is_elsewhere : {false, true}) {
    const contact c{learner, {}, 7, is_elsewhere};
    EXPECT_TRUE(c.is_sender_of({.id = learner, .incarnation = 7, .run = 1}));
    EXPECT_FALSE(c.is_sender_of({.id = learner, .incarnation = 8, .run = 1}));
    EXPECT_FALSE(c.is_sender_of({.id = node_id(5), .incarnation = 7, .run = 1}));
  }
}

// The member is not registered yet, or tells no incarnation.
TEST(contact_test, the_id_alone_is_enough_only_at_the_known_address) {
  for (const auto& [known, told] : {std::pair(0U, 7U), {7U, 0U}, {0U, 0U}}) {
    const status s{.id = learner, .incarnation = told, .run = 1};
    EXPECT_TRUE((contact{learner, {}, known, false}.is_sender_of(s)));
    EXPECT_FALSE((contact{learner, {}, known, true}.is_sender_of(s)));
  }
}

}  // namespace
}  // namespace troupe
