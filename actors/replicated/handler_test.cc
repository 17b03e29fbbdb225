// Which handler a message reaches. tools/package/mistakes has the programs that must not compile.
#include "actors/programs/handler.h"

#include <gtest/gtest.h>

#include "actors/replicated_actor.h"

namespace dispatch {

struct article {
  friend auto inspect(auto& f, article& /*m*/) { return troupe::fields(f); }
};
struct restock : article {
  std::optional<std::variant<int, std::string>> amount;

  friend auto inspect(auto& f, restock& m) { return TROUPE_FIELDS(f, m.amount); }
};
struct audit : article {
  friend auto inspect(auto& f, audit& /*m*/) { return troupe::fields(f); }
};

struct shelf {
  using messages = troupe::types<article, restock, audit>;
  int level = 0;

  int on(const article& /*m*/) const { return level; }
  int on(const restock& m) { return level += std::get<int>(m.amount.value_or(0)); }
  static int on(const audit& /*m*/) { throw 42; }  // NOLINT: no std::exception
  friend auto inspect(auto& f, shelf& s) { return TROUPE_FIELDS(f, s.level); }
};

}  // namespace dispatch

TROUPE_MESSAGE_TYPES(240, dispatch::article, dispatch::restock, dispatch::audit);

namespace troupe {
namespace {

TEST(handler_test, a_write_that_derives_from_a_read_is_a_write) {
  EXPECT_FALSE((handler<dispatch::shelf, dispatch::restock>::is_read));
  const auto m = machine_of<dispatch::shelf>();
  frames one, written, level;
  one.add(entry_of(dispatch::restock{{}, 5}));
  m->apply(log_index(1), one, written);
  m->query(entry_of(dispatch::article{}), level);
  EXPECT_EQ(value_in_result<int>(*level.begin()), 5);
}

TEST(handler_test, any_exception_of_a_read_is_its_result_also_in_the_log) {
  const auto m = machine_of<dispatch::shelf>();
  frames one, results;
  one.add(entry_of(dispatch::audit{}));
  m->query(*one.begin(), results);
  m->apply(log_index(1), one, results);
  ASSERT_EQ(results.size(), 2U);
  for (const auto result : results) EXPECT_EQ(error_in(result), caf::sec::runtime_error);
}

}  // namespace
}  // namespace troupe
