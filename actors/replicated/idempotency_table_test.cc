#include "actors/programs/idempotency_table.h"

#include <gtest/gtest.h>

#include "actors/protocol/messages/errors.h"
#include "actors/runtime/compat/type_ids.h"

namespace troupe {
namespace {

class idempotency_table_test : public testing::Test {
 protected:
  idempotency_table_test() {
    compat::register_types();
    own_.messages[7] = {"m", "", codec::description_of<std::string>().schema};
  }

  auto record(int key) const {
    return table_.record_of({std::to_string(key), 0, entry_of(0, 7)}, "", 5000, own_);
  }
  void add(int key, uint64_t now) {
    table_.add(record(key), result_with(std::to_string(key)), log_time(now));
  }
  bool has(int key) const {
    return table_.answer_to(record(key), own_) == result_with(std::to_string(key));
  }
  void load(const section_content& saved) {
    std::string bytes;
    for (auto piece = saved.next(); !piece.empty(); piece = saved.next()) bytes += piece;
    ASSERT_EQ(bytes.size(), saved.size);
    EXPECT_FALSE(idempotency_table().load(bytes.substr(0, bytes.size() - 1)));
    table_ = {};
    ASSERT_TRUE(table_.load(bytes));
  }

  program_types own_;
  idempotency_table table_;
};

TEST_F(idempotency_table_test, keys_last_their_window_and_then_free_all_memory_in_steps) {
  for (int key = 0; key < 10'000; ++key) add(key, 999);
  load(table_.save());
  table_.expire(log_time(5999));
  for (int key = 0; key < 10'000; ++key) ASSERT_TRUE(has(key)) << key;
  table_.expire(log_time(6000));
  EXPECT_TRUE(!has(0) && has(9999));
  while (table_.due()) table_.expire(table_.due());
  EXPECT_EQ(table_.bytes(), 0U);
}

TEST_F(idempotency_table_test, a_postponement_moves_only_earlier_keys_and_is_in_the_snapshot) {
  add(1, 0);
  table_.postpone(70'500);
  add(2, 72'000);
  load(table_.save());
  table_.expire(log_time(76'499));
  EXPECT_TRUE(has(1));
  table_.expire(log_time(77'999));
  EXPECT_TRUE(!has(1) && has(2));
  table_.expire(log_time(78'000));
  EXPECT_FALSE(has(2));
}

TEST_F(idempotency_table_test, a_key_with_a_long_window_keeps_no_later_one) {
  auto lasting = record(1);
  lasting.window_ms = 1'000'000;
  table_.add(lasting, result_with(std::string("1")), {});
  add(2, 1);
  table_.expire(log_time(6000));
  EXPECT_TRUE(has(1) && !has(2));
}

TEST_F(idempotency_table_test, a_snapshot_has_no_key_that_came_after_its_beginning) {
  add(1, 1);
  const auto saved = table_.save();
  add(2, 1);
  load(saved);
  EXPECT_TRUE(has(1) && !has(2));
}

TEST_F(idempotency_table_test, a_key_whose_result_is_too_large_or_unreadable_still_stops_a_repeat) {
  table_.add(record(1), result_with(std::string(idempotency_table::max_result_bytes, 'x')), {});
  add(2, 1);
  EXPECT_TRUE(error_in(table_.answer_to(record(1), own_).value()) == raft_errc::outcome_unknown);
  own_.messages[7].result = codec::description_of<bool>().schema;
  EXPECT_NE(table_.answer_to(record(2), own_).value().find("cannot read"), std::string::npos);
}

}  // namespace
}  // namespace troupe
