// Which releases of a program may serve the data of a shard.
#include "actors/protocol/state/program_fit.h"

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include <gmock/gmock.h>

#include "actors/entities/outcomes_fixture.h"
#include "actors/programs/description/initial_values.h"

namespace samples::fit {

template <class Number, Number Initial, bool IsDeclared = false>
struct daily {
  Number cents = Initial;
  friend auto inspect(auto& f, daily& l) {
    if (IsDeclared) troupe::variable_initial_value(f, l.cents);
    return TROUPE_FIELDS(f, l.cents);
  }
};
template <bool IsDeclared>
struct renamed {
  uint32_t amount = 1000;
  friend auto inspect(auto& f, renamed& l) {
    if (IsDeclared) troupe::former_name(f, l.amount, "cents");
    return TROUPE_FIELDS(f, l.amount);
  }
};
struct computed {
  static inline uint32_t last = 0;
  uint32_t cents = ++last;
  friend auto inspect(auto& f, computed& l) { return TROUPE_FIELDS(f, l.cents); }
};

// Its elements are in another order in each new struct.
struct hashed {
  static inline bool is_reversed = false;
  std::unordered_map<uint32_t, uint32_t> cents;
  hashed() {
    is_reversed = !is_reversed;
    for (const uint32_t day : {0, 1}) cents[is_reversed ? 1 - day : day] = 1000;
  }
  friend auto inspect(auto& f, hashed& l) { return TROUPE_FIELDS(f, l.cents); }
};
struct with_table {
  using messages = troupe::types<get>;
  hashed limits;
  static int64_t on(const get& /*m*/) { return 0; }
  friend auto inspect(auto& f, with_table& w) { return TROUPE_FIELDS(f, w.limits); }
};

struct card {
  int64_t number = 0;
  friend auto inspect(auto& f, card& c) { return TROUPE_FIELDS(f, c.number); }
};
template <int64_t Number, int64_t Fee>
struct card_with_fee {
  int64_t number = Number, fee = Fee;
  friend auto inspect(auto& f, card_with_fee& c) { return TROUPE_FIELDS(f, c.number, c.fee); }
};

template <class Limit, class Card = card, uint64_t Oldest = 0, uint64_t Newest = 0>
struct account {
  static constexpr const char* log_name = "account";
  static constexpr troupe::version_range versions{Oldest, Newest};
  using messages = troupe::types<add, get>;
  int64_t balance = 0;
  Limit limit;
  std::vector<Card> cards;

  int64_t on(const add& m) { return balance += m.n; }
  int64_t on(const get& /*m*/) const {
    const auto [cents] = limit;
    return cents;
  }
  friend auto inspect(auto& f, account& a) { return TROUPE_FIELDS(f, a.balance, a.limit, a.cards); }
};
using first = account<daily<uint32_t, 1000>>;

// NOLINTBEGIN(bugprone-derived-method-shadowing-base-method): it is another release of `first`
struct writes_at_get : first {
  int64_t on(const add& m) { return balance += m.n; }
  int64_t on(const get& /*m*/) { return ++balance; }
};
// NOLINTEND(bugprone-derived-method-shadowing-base-method)

}  // namespace samples::fit

namespace troupe::entity_detail {
namespace {

namespace fit = samples::fit;
using testing::ElementsAre;
using testing::HasSubstr;

class program_fit_test : public outcomes_test {
 protected:
  program_fit_test() { begin<fit::first>(cluster_version::newest); }

  template <class E>
  void begin(cluster_version version) {
    members_.cluster = version;
    leader_ = machine_of_entities<E>();
    follower_ = machine_of_entities<E>();
    write(to<E>("ann", add{1}));
  }
  template <class E>
  void roll_out() {
    ASSERT_THAT(conflicts<E>(), ElementsAre());
    ASSERT_TRUE(restart<E>(leader_).ok() && restart<E>(follower_).ok());
    write_all({});
  }
  template <class E>
  std::vector<std::string> conflicts() {
    const auto next = machine_of_entities<E>();
    next->set_version(members_.version);
    EXPECT_EQ(next->restore(*follower_->begin_snapshot()), absl::OkStatus());
    return review_of_loaded(*next->format(), *next).refusals;
  }
};

TEST_F(program_fit_test, a_former_name_is_needed_until_a_release_with_it_has_led) {
  using undeclared = fit::account<fit::renamed<false>>;
  using declared = fit::account<fit::renamed<true>>;
  EXPECT_THAT(conflicts<undeclared>(), ElementsAre(HasSubstr("`amount` has the place")));
  ASSERT_TRUE(restart<declared>(follower_).ok());
  EXPECT_THAT(conflicts<undeclared>(), ElementsAre(HasSubstr("`amount` has the place")));
  roll_out<declared>();
  EXPECT_THAT(conflicts<fit::first>(), ElementsAre()) << "a rollback";
  roll_out<undeclared>();
  EXPECT_THAT(conflicts<fit::first>(), ElementsAre(HasSubstr("`cents` has the place")));
}

TEST_F(program_fit_test, data_of_cluster_version_6_is_judged_by_the_program_of_its_snapshot) {
  using undeclared = fit::account<fit::renamed<false>>;
  begin<fit::first>(cluster_version::oldest_peer);
  EXPECT_THAT(conflicts<undeclared>(), ElementsAre(HasSubstr("`amount` has the place")));
  // Release 0.7.0 has let such a program run.
  ASSERT_TRUE(restart<undeclared>(leader_).ok() && restart<undeclared>(follower_).ok());
  members_.cluster = cluster_version::newest;
  roll_out<undeclared>();
  EXPECT_THAT(conflicts<undeclared>(), ElementsAre());
}

TEST_F(program_fit_test, an_initial_value_may_get_a_wider_type_but_no_other_value) {
  EXPECT_THAT((conflicts<fit::account<fit::daily<int64_t, 1000>>>()), ElementsAre());
  EXPECT_THAT((conflicts<fit::account<fit::daily<int64_t, 500>>>()),
              ElementsAre(HasSubstr("account: field 2 (limit): field 1 (cents) has another")));
}

TEST_F(program_fit_test, with_a_variable_initial_value_each_write_stores_its_entity) {
  using declared = fit::account<fit::daily<uint32_t, 5000, true>>;
  using later = fit::account<fit::daily<uint32_t, 7000>>;
  roll_out<declared>();
  write(to<declared>("bob", add{0}));
  roll_out<later>();
  EXPECT_EQ((texts{read<later>("ann"), read<later>("bob"), read<later>("eve")}),
            (texts{"1000", "5000", "7000"}));
}

TEST_F(program_fit_test, a_computed_initial_value_is_found_without_any_data) {
  EXPECT_THAT(computed_initial_values(shard_description<fit::account<fit::computed>>()),
              ElementsAre(HasSubstr("(cents) has no constant initial value")));
  EXPECT_THAT(computed_initial_values(shard_description<fit::first>()), ElementsAre());
}

TEST_F(program_fit_test, the_order_in_a_hash_table_is_no_change_of_an_initial_value) {
  const auto& program = shard_description<fit::with_table>();
  for (int i = 0; i < 2; ++i) {
    EXPECT_THAT(computed_initial_values(program), ElementsAre());
    const fit::hashed one_more;
  }
}

TEST_F(program_fit_test, an_appended_field_keeps_its_initial_value_although_it_was_never_logged) {
  using limit = fit::daily<uint32_t, 1000>;
  roll_out<fit::account<limit, fit::card_with_fee<0, 1>>>();
  EXPECT_THAT((conflicts<fit::account<limit, fit::card_with_fee<0, 2>>>()),
              ElementsAre(HasSubstr("field 2 (fee) has another initial value")));
  EXPECT_THAT((conflicts<fit::account<limit, fit::card_with_fee<7, 1>>>()), ElementsAre())
      << "each stored card has its number";
}

TEST_F(program_fit_test, a_shard_without_a_decision_refuses_no_release) {
  const auto empty = machine_of_entities<fit::first>();
  EXPECT_THAT(empty->format()->review_state(*empty).refusals, ElementsAre());
}

TEST_F(program_fit_test, a_handler_keeps_its_const) {
  EXPECT_THAT(conflicts<fit::writes_at_get>(), ElementsAre(HasSubstr("has lost `const`")));
}

TEST_F(program_fit_test, a_version_stays_while_an_entity_has_it) {
  using limit = fit::daily<uint32_t, 1000>;
  using without_0 = fit::account<limit, fit::card, 1, 1>;
  members_.version = machine_version(1);
  roll_out<fit::account<limit, fit::card, 0, 1>>();
  EXPECT_THAT(conflicts<without_0>(), ElementsAre(HasSubstr("the data has version 0")));
  members_.may_switch = true;
  write_all({});
  pass(1000);
  EXPECT_THAT(conflicts<without_0>(), ElementsAre());
}

}  // namespace
}  // namespace troupe::entity_detail
