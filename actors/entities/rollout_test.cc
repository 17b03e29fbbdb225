// A shard whose members run different releases of a program.
#include <gmock/gmock.h>

#include "actors/entities/outcomes_fixture.h"
#include "actors/programs/effects/call_courier.h"
#include "actors/types/value_hash.h"

namespace samples::rollout {

template <class Number>
struct put {
  static constexpr const char* log_name = "put";
  Number count = 0;
  friend auto inspect(auto& f, put& m) { return TROUPE_FIELDS(f, m.count); }
};
struct square {};
struct reject {
  int status = 0;
  friend auto inspect(auto& f, reject& m) { return TROUPE_FIELDS(f, m.status); }
};

template <class Number>
struct stock {
  static constexpr const char* log_name = "stock";
  static constexpr size_t shard_count = 4;
  using messages = troupe::types<put<Number>, square, reject, get>;
  Number count = 0;

  int64_t on(const put<Number>& m) { return count += m.count; }
  Number on(const square& /*m*/) { return count * count; }
  int64_t on(const reject& m) {
    if (count == 0) throw troupe::http_error(m.status, "it is empty");
    return count;
  }
  int64_t on(const get& /*m*/, const troupe::entity_context& context) const {
    return static_cast<int64_t>(100 * context.version() + context.type_version());
  }
  void on(const troupe::response<square, Number>& /*r*/) {}
  friend auto inspect(auto& f, stock& s) { return TROUPE_FIELDS(f, s.count); }
};

struct versioned {
  static constexpr size_t shard_count = 4;
  static constexpr troupe::version_range versions{0, 2};
  using messages = troupe::types<>;
};

struct retired_counter {
  static constexpr size_t shard_count = 4;
  static constexpr const char* log_name = "samples::counter";
  using retired = troupe::whole_type;
  using messages = counter::messages;
  using timers = counter::timers;
  int64_t total = 0;
  std::string padding;

  int64_t on(const add& m) { return total += m.n; }
  int64_t on(const get& /*m*/) const { return total; }
  static int64_t on(const plan& /*p*/) { return 0; }
  friend auto inspect(auto& f, retired_counter& c) { return TROUPE_FIELDS(f, c.total, c.padding); }
};
struct dropped_counter {
  static constexpr const char* log_name = "samples::counter";
  static constexpr size_t shard_count = 4;
  using retired = troupe::whole_type;
  using messages = troupe::types<>;
};

}  // namespace samples::rollout

namespace troupe::entity_detail {
namespace {

using samples::rollout::put;
using samples::rollout::square;
using narrow_stock = samples::rollout::stock<uint32_t>;
using wide_stock = samples::rollout::stock<int64_t>;
using testing::EndsWith;
using testing::HasSubstr;

class rollout_test : public outcomes_test {
 protected:
  rollout_test() {
    leader_ = machine_of_entities<narrow_stock>();
    follower_ = machine_of_entities<narrow_stock>();
    write_all({});
  }

  // As the front of a host with that program sends it.
  template <class E, class M>
  std::string send(M m, const std::string& key = "") {
    using request = request_to<E, M>;
    const auto& type = codec::description_of<request>();
    const auto& result = shard_description<E>().types.messages.at(id_of<request>()).result;
    const used_types used{{id_of<request>(), {type.schema, codec::hash_of(result)}}},
        results{{id_of<request>(), {result}}};
    auto entry = to<E>("a", std::move(m));
    const auto fingerprint =
        codec::hash_of_value(type.with_cpp_names, parse_entry(entry).value().body);
    if (!key.empty())
      entry = bytes_of(
          {own_request::idempotent{}, codec::encode(idempotent_request{key, fingerprint, entry})});
    const auto envelope = codec::encode(
        types_envelope{.types = codec::encode(used), .target = codec::encode(results)});
    return write_all({bytes_of({own_request::types{1}, envelope}), entry}).back();
  }
  std::string put_wide(int64_t count) { return send<wide_stock>(put<int64_t>{count}); }
  uint64_t stored_counters() {
    return value_in_result<shard_summary>(query(bytes_of({for_shard(shard_request::summary)})))
        .value()
        .counts.at("samples::counter");
  }
};

const auto waits_for_upgrade = EndsWith("; try again after the upgrade");

TEST_F(rollout_test, a_wider_number_passes_if_it_fits_and_otherwise_after_the_rollout) {
  EXPECT_EQ(put_wide(5), "5");
  EXPECT_THAT(put_wide(-9), waits_for_upgrade) << "the leader cannot read it";
  ASSERT_TRUE(restart<wide_stock>(leader_).ok());
  EXPECT_THAT(put_wide(-9), waits_for_upgrade) << "the follower cannot read it";
  EXPECT_THAT(put_wide(UINT32_MAX), waits_for_upgrade) << "the follower cannot read the sum";
  EXPECT_EQ(put_wide(2), "7");
  ASSERT_TRUE(restart<narrow_stock>(leader_).ok()) << "a rollback";
  ASSERT_TRUE(restart<wide_stock>(leader_).ok() && restart<wide_stock>(follower_).ok());
  EXPECT_EQ(put_wide(-9), "-2");
  EXPECT_FALSE(restart<narrow_stock>(follower_).ok());
}

TEST_F(rollout_test, a_write_has_no_effect_while_a_member_could_not_pass_its_result_on) {
  ASSERT_TRUE(restart<wide_stock>(leader_).ok());
  put_wide(100'000);
  EXPECT_THAT(send<wide_stock>(square{}), HasSubstr("node 2 cannot read the result of stock/"));
  ASSERT_TRUE(restart<wide_stock>(follower_).ok());
  EXPECT_EQ(send<wide_stock>(square{}), "10000000000");
}

TEST_F(rollout_test,
       a_write_has_no_effect_if_a_sender_that_is_no_member_could_not_read_its_result) {
  ASSERT_TRUE(restart<wide_stock>(leader_).ok() && restart<wide_stock>(follower_).ok());
  put_wide(3);
  EXPECT_EQ(send<narrow_stock>(square{}), "9");
  put_wide(100'000);
  EXPECT_THAT(send<narrow_stock>(square{}),
              testing::AllOf(HasSubstr("the sender cannot read"), waits_for_upgrade));
}

TEST_F(rollout_test, a_refusal_says_what_to_declare_for_a_lost_type_of_entity) {
  for (auto* replica : {&leader_, &follower_})
    ASSERT_TRUE((restart<narrow_stock, counter>(*replica).ok()));
  write(to("a", add{1}));
  EXPECT_THAT(std::string(restart<narrow_stock>(leader_).message()),
              HasSubstr(R"(former_names{"samples::counter"})"));
}

TEST_F(rollout_test, a_response_waits_for_a_leader_that_can_read_its_result) {
  const numbered_entries calls{{1, to<narrow_stock>("a", square{})}};
  const used_types wide{
      {id_of<request_to<wide_stock, square>>(), {codec::description_of<int64_t>().schema}}};
  const auto responses = [&](int64_t result) {
    return responses_to(shard_description<narrow_stock>(), calls,
                        {.types = codec::encode(wide), .messages = {{1, result_with(result)}}});
  };
  EXPECT_EQ(responses(4).size(), 1U);
  EXPECT_EQ(responses(10'000'000'000).size(), 0U);
}

TEST_F(rollout_test, a_repeated_write_is_recognized_although_its_number_has_become_wider) {
  EXPECT_EQ(send<narrow_stock>(put<uint32_t>{5}, "key"), "5");
  EXPECT_EQ(send<wide_stock>(put<int64_t>{5}, "key"), "5");
  EXPECT_THAT(send<wide_stock>(put<int64_t>{6}, "key"), HasSubstr("another message"));
}

TEST_F(rollout_test, an_idempotency_key_keeps_the_status_of_an_error_unless_that_is_429) {
  using samples::rollout::reject;
  EXPECT_EQ(send<narrow_stock>(reject{404}, "first"), "http 404: it is empty");
  EXPECT_EQ(send<narrow_stock>(reject{429}, "second"), "http 429: it is empty");
  put_wide(5);
  EXPECT_EQ(send<narrow_stock>(reject{404}, "first"), "http 404: it is empty");
  EXPECT_EQ(send<narrow_stock>(reject{429}, "second"), "5");
  EXPECT_EQ(codec::bare_text_of_error("http 404: it is: empty"), "it is: empty");
}

TEST_F(rollout_test, the_version_of_a_type_is_never_that_of_another) {
  members_.version = machine_version(2);
  for (auto* replica : {&leader_, &follower_})
    ASSERT_TRUE((restart<narrow_stock, samples::rollout::versioned>(*replica).ok()));
  write_all({});
  EXPECT_EQ(read<narrow_stock>("a"), "200");
}

TEST_F(rollout_test, a_retired_type_loses_its_entities_and_timers_and_then_its_code) {
  using samples::rollout::dropped_counter, samples::rollout::retired_counter;
  for (auto* replica : {&leader_, &follower_})
    ASSERT_TRUE((restart<narrow_stock, counter>(*replica).ok()));
  texts many{to("timed", plan{.delay_ms = 1'000'000, .later = {plan{}}})};
  for (int i = 0; i < 3000; ++i) many.push_back(to(std::to_string(i), add{1}));
  for (const auto& entry : many) write(entry);
  put_wide(5);
  EXPECT_FALSE((restart<narrow_stock, dropped_counter>(leader_).ok()));
  ASSERT_TRUE((restart<narrow_stock, retired_counter>(leader_).ok()));
  EXPECT_EQ(write(to("0", add{1})), "2") << "a rollback is still possible";
  ASSERT_TRUE((restart<narrow_stock, retired_counter>(follower_).ok()));
  EXPECT_THAT(write(to("0", add{1})), EndsWith("is retired"));
  EXPECT_THAT(read("0"), EndsWith("is retired"));
  for (int step = 0; step < 3000 && stored_counters() != 0; ++step) pass(1);
  EXPECT_EQ(stored_counters(), 0U);
  for (auto* replica : {&follower_, &leader_}) {
    ASSERT_EQ((restart<narrow_stock, dropped_counter>(*replica)), absl::OkStatus());
    EXPECT_THAT(write(to("0", add{1})), EndsWith("is retired"));
    put_wide(1);
  }
  EXPECT_EQ(put_wide(0), "7");
}

TEST_F(rollout_test, a_freeze_keeps_retired_entities_and_after_a_rollback_one_member_erases_none) {
  using samples::rollout::retired_counter;
  const auto freeze = [&](uint64_t is_on) {
    write(bytes_of({for_shard(shard_request::freeze, is_on)}));
  };
  const auto restart_all = [&]<class E>(std::type_identity<E>) {
    ASSERT_TRUE(
        (restart<narrow_stock, E>(leader_).ok() && restart<narrow_stock, E>(follower_).ok()));
    write_all({});
  };
  restart_all(std::type_identity<counter>());
  write(to("a", add{1}));
  freeze(1);
  restart_all(std::type_identity<retired_counter>());
  EXPECT_EQ(stored_counters(), 1U);
  restart_all(std::type_identity<counter>());
  freeze(0);
  ASSERT_TRUE((restart<narrow_stock, retired_counter>(leader_).ok()));
  write_all({});
  EXPECT_EQ(read("a"), "1");
}

}  // namespace
}  // namespace troupe::entity_detail
