// The library's messages and their handlers behave as CAF's own classes would make them.
#include "actors/runtime/compat/shared_messages.h"

#include <string>
#include <type_traits>
#include <vector>

#include <gtest/gtest.h>

#include "actors/node.h"
#include "actors/protocol/messages/messages.h"
#include "caf/actor_system.hpp"
#include "caf/behavior.hpp"
#include "caf/binary_deserializer.hpp"
#include "caf/binary_serializer.hpp"
#include "caf/message_handler.hpp"

namespace troupe {
namespace {

// A text that is too long to be stored in its string, so that a copy has another address.
refuse_directory long_message() { return {std::string(100, 'x')}; }

bool uses_the_table(const caf::behavior& b) {
  return dynamic_cast<compat::handler_table*>(b.as_behavior_impl().get()) != nullptr;
}

TEST(shared_messages_test, only_the_librarys_types_use_the_shared_classes) {
  EXPECT_TRUE((std::is_base_of_v<compat::single_value_data, caf::detail::tuple_vals<propose>>));
  EXPECT_TRUE((std::is_base_of_v<compat::single_value_mail, caf::mailbox_element_vals<tick>>));
  EXPECT_FALSE((std::is_base_of_v<compat::single_value_data, caf::detail::tuple_vals<int>>));
  EXPECT_TRUE(uses_the_table({[](const outcome&) {}, [](caf::error&) {}}));
  EXPECT_FALSE(uses_the_table({[](int) {}, [](caf::error&) {}}));
  EXPECT_FALSE(uses_the_table({[](const outcome&) {}, [](int, int) {}}));
  EXPECT_FALSE(uses_the_table({[](const outcome&) {}, [](caf::ok_atom) {}}));
}

TEST(shared_messages_test, a_change_of_a_shared_message_leaves_the_other_holder_alone) {
  const auto original = caf::make_message(tick{1});
  auto changed = original;
  changed.get_mutable_as<tick>(0).epoch = 2;
  auto taken_apart = caf::message::copy(original);
  taken_apart.get_mutable_as<tick>(0).epoch = 3;
  EXPECT_EQ(original.get_as<tick>(0).epoch, 1);
  EXPECT_EQ(changed.get_as<tick>(0).epoch, 2);
  ASSERT_TRUE(taken_apart.match_elements<tick>());
  EXPECT_EQ(taken_apart.get_as<tick>(0).epoch, 3);
}

TEST(shared_messages_test, mail_becomes_a_message_by_copy_or_by_move) {
  const auto mail = caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, long_message());
  const void* const text = mail->content().get_as<refuse_directory>(0).why.data();
  const auto copied = mail->copy_content_to_message();
  const auto moved = mail->move_content_to_message();
  EXPECT_EQ(copied.get_as<refuse_directory>(0).why, long_message().why);
  EXPECT_NE(copied.get_as<refuse_directory>(0).why.data(), text);
  EXPECT_EQ(moved.get_as<refuse_directory>(0).why.data(), text);
}

TEST(shared_messages_test, cafs_serializers_carry_a_message_between_nodes) {
  caf::actor_system_config config;
  prepare(config);
  caf::actor_system system(config);
  const auto direct = caf::make_message(hash_log{log_index(7)});
  std::vector both{direct, caf::message::copy(direct)};
  for (auto& sent : both) {
    std::vector<char> bytes;
    caf::binary_serializer sink(system, bytes);
    ASSERT_FALSE(sink(sent));
    caf::message received;
    caf::binary_deserializer source(system, bytes);
    ASSERT_FALSE(source(received));
    ASSERT_TRUE(received.match_elements<hash_log>());
    EXPECT_EQ(received.get_as<hash_log>(0).index, log_index(7));
    EXPECT_EQ(to_string(sent), to_string(received));
  }
}

// A program that publishes a node's actors with CAF's broker compares these texts.
TEST(shared_messages_test, signatures_are_written_as_caf_writes_them) {
  caf::actor_system_config config;
  prepare(config);
  caf::actor_system system(config);
  const auto& names = system.types();
  const auto as_caf = [&]<class Request, class Response>() {
    return "caf::replies_to<" + caf::get_mpi_field<Request>(names) + ">::with<" +
           caf::get_mpi_field<Response>(names) + ">";
  };
  EXPECT_EQ(caf::get_rtti_from_mpi<replies_to<propose>::with<outcome>>(names),
            "caf::replies_to<troupe.propose>::with<troupe.outcome>");
  EXPECT_EQ(caf::get_rtti_from_mpi<reacts_to<tick>>(names), (as_caf.operator()<tick, void>()));
}

TEST(shared_behavior_test, the_first_handler_of_the_type_answers) {
  caf::behavior handlers{[](const done&) { return 1; }, [](const tick&) { return 2; },
                         [](const tick&) { return 3; }, [](int) { return 4; }};
  const auto answer_to = [&](caf::message m) {
    const auto answer = handlers(m);
    return answer ? answer->get_as<int>(0) : 0;
  };
  EXPECT_EQ(answer_to(caf::make_message(done{})), 1);
  EXPECT_EQ(answer_to(caf::make_message(tick{})), 2);
  EXPECT_EQ(answer_to(caf::make_message(5)), 4);
  EXPECT_EQ(answer_to(caf::make_message(wake{})), 0);
  EXPECT_EQ(answer_to(caf::make_message(5.0)), 0);
  EXPECT_EQ(answer_to(caf::make_message(tick{}, tick{})), 0);
  EXPECT_EQ(answer_to(caf::make_message()), 0);
}

TEST(shared_behavior_test, a_message_is_copied_only_for_a_handler_that_changes_a_shared_one) {
  const tick* seen = nullptr;
  caf::behavior reads{[&](const tick& t) { seen = &t; }};
  caf::behavior changes{[](tick& t) { ++t.epoch; }};
  auto message = caf::make_message(tick{1});
  changes(message);
  EXPECT_EQ(message.get_as<tick>(0).epoch, 2);
  const auto other_holder = message;
  reads(message);
  EXPECT_EQ(seen, &other_holder.get_as<tick>(0));
  changes(message);
  EXPECT_EQ(other_holder.get_as<tick>(0).epoch, 2);
}

TEST(shared_behavior_test, a_skipped_message_reaches_no_other_handler_but_an_unknown_one_does) {
  const caf::message_handler first{[](const tick&) -> caf::result<int> { return caf::skip(); }};
  auto both = first.or_else([](const tick&) { return 1; }, [](const done&) { return 2; });
  auto skipped = caf::make_message(tick{}), unknown = caf::make_message(done{});
  EXPECT_FALSE(both(skipped));
  EXPECT_EQ(both(unknown)->get_as<int>(0), 2);
}

}  // namespace
}  // namespace troupe
