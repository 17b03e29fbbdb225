#include "actors/programs/agreement/release_review.h"

#include <gmock/gmock.h>
#include <google/protobuf/api.pb.h>
#include <gtest/gtest.h>

#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/replicated_actor.h"

namespace reviewing {

enum class step { placed };
enum class more_steps { placed, shipped };

template <class Number = int32_t, class Step = step, Number Initial = 1>
struct plain {
  static constexpr const char* log_name = "put";
  Number count = Initial;
  Step at = {};
  std::chrono::seconds delay = {};
  friend auto inspect(auto& f, plain& m) { return TROUPE_FIELDS(f, m.count, m.at, m.delay); }
};
struct unnamed : plain<> {
  friend auto inspect(auto& f, unnamed& m) { return troupe::fields(f, m.count, m.at, m.delay); }
};
struct lenient : plain<> {
  static constexpr bool ignores_unknown_fields = true;
};
struct store {
  static constexpr std::array former_names{"put"};
  int32_t amount = 1;
  step at = {};
  friend auto inspect(auto& f, store& m) {
    std::chrono::seconds delay = {};
    troupe::former_name(f, m.amount, "count");
    troupe::removed_field(f, delay);
    troupe::required_field(f, m.amount);
    return TROUPE_FIELDS(f, m.amount, m.at, delay);
  }
};
template <bool IsDeclared>
struct longer : plain<> {
  int32_t limit = 0;
  friend auto inspect(auto& f, longer& m) {
    if (IsDeclared) troupe::optional_field(f, m.limit);
    return TROUPE_FIELDS(f, m.count, m.at, m.delay, m.limit);
  }
};
struct forgetful {
  static constexpr const char* log_name = "put";
  int32_t amount = 1;
  friend auto inspect(auto& f, forgetful& m) { return TROUPE_FIELDS(f, m.amount); }
};

template <class Message, class State = int32_t, bool IsPublic = true, bool HasText = false>
struct shelf {
  static constexpr const char* log_name = "shelf";
  static constexpr bool times_as_text = HasText;
  using messages = troupe::types<Message>;
  using public_messages = std::conditional_t<IsPublic, messages, troupe::types<>>;
  State count = 0;

  Message on(const Message& m) {
    ++count;
    return m;
  }
  friend auto inspect(auto& f, shelf& s) { return TROUPE_FIELDS(f, s.count); }
};

}  // namespace reviewing

namespace troupe {
namespace {

using namespace reviewing;  // NOLINT(google-build-using-namespace)
using testing::Contains;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using first = shelf<plain<>>;

template <class Before, class Now>
std::vector<std::string> warnings() {
  const auto description = machine_of<Before>()->format()->description();
  const auto review = machine_of<Now>()->format()->review_release({description, true, true});
  EXPECT_THAT(review.refusals, ElementsAre());
  return review.warnings;
}

TEST(release_review_test, the_same_program_and_a_more_lenient_one_break_no_caller) {
  EXPECT_THAT((warnings<first, first>()), ElementsAre());
  EXPECT_THAT((warnings<first, shelf<lenient>>()), ElementsAre());
}

TEST(release_review_test, it_names_what_a_request_can_no_longer_do) {
  EXPECT_THAT((warnings<first, shelf<plain<>, int32_t, false>>()),
              ElementsAre("HTTP callers of shelf/put may break: it is no longer served"));
  EXPECT_THAT((warnings<shelf<lenient>, first>()),
              ElementsAre(EndsWith("unknown fields are refused")));
  EXPECT_THAT((warnings<first, shelf<plain<int32_t, step, 2>>>()),
              ElementsAre(EndsWith("field 1 (count) has another value if it is missing")));
  EXPECT_THAT((warnings<shelf<unnamed>, first>()), Contains(EndsWith("no longer an array")));
  const auto dropped = warnings<shelf<store>, shelf<forgetful>>();
  EXPECT_THAT(dropped, Contains("HTTP callers of shelf/store may break: it is no longer served"));
  EXPECT_THAT(dropped, Contains(EndsWith("in the request, the field `count` is gone")));
}

TEST(release_review_test, it_names_an_appended_field_that_a_write_needs) {
  EXPECT_THAT((warnings<first, shelf<longer<false>>>()),
              ElementsAre(HasSubstr("field 4 (limit) is new and required")));
  EXPECT_THAT((warnings<first, shelf<longer<true>>>()), ElementsAre());
  EXPECT_THAT((warnings<shelf<longer<true>>, shelf<longer<false>>>()),
              ElementsAre(EndsWith("field 4 (limit) is required")));
}

TEST(release_review_test, it_names_what_release_0_7_has_taken_and_this_one_refuses) {
  const auto format = machine_of<first>()->format();
  auto of_0_7 = program_types::parse(format->description()).value();
  for (auto& [id, form] : of_0_7.public_forms.value()) form.rules = {};
  EXPECT_THAT(
      format->review_release({of_0_7.bytes(), true}).warnings,
      ElementsAre(EndsWith("`at` takes only its enumerators"), EndsWith("field 2 (at) is required"),
                  EndsWith("field 3 (delay) is required")));
}

TEST(release_review_test, it_names_what_is_new_in_a_result) {
  EXPECT_THAT((warnings<first, shelf<store>>()),
              ElementsAre(EndsWith("in the request, field 1 (amount) is required"),
                          EndsWith("in the result, the field `delay` is gone")));
  EXPECT_THAT((warnings<first, shelf<plain<int64_t, more_steps>>>()),
              ElementsAre(EndsWith("`count` is int64, and no longer int32"),
                          EndsWith("it may have the enumerator `shipped`")));
  EXPECT_THAT((warnings<first, shelf<plain<>, int32_t, true, true>>()),
              ElementsAre(EndsWith("dates and durations have another form")));
}

TEST(release_review_test, it_names_a_renamed_field_of_protobuf) {
  const auto format = machine_of<shelf<google::protobuf::Api>>()->format();
  auto before = program_types::parse(format->description()).value();
  auto& bytes = before.messages.begin()->second.schema;
  bytes.replace(bytes.find("request_streaming"), 7, "inbound");
  EXPECT_THAT(format->review_release({before.bytes()}).warnings,
              Contains(HasSubstr("`request_streaming` gets the values of `inbound_streaming`")));
}

TEST(release_review_test, it_says_if_a_release_cannot_be_rolled_out_host_by_host) {
  EXPECT_THAT((warnings<first, shelf<plain<>, int64_t>>()),
              ElementsAre(HasSubstr("without a new version")));
}

TEST(release_review_test, a_snapshot_has_the_names_of_the_program_that_has_made_it) {
  const auto next = machine_of<shelf<forgetful>>();
  ASSERT_EQ(next->restore(*machine_of<first>()->begin_snapshot()), absl::OkStatus());
  const auto format = next->format();
  EXPECT_THAT(format->review_release({hooks_of(*next).predecessor()}).refusals,
              ElementsAre(HasSubstr("put: `amount` has the place of the field `count`")));
}

}  // namespace
}  // namespace troupe
