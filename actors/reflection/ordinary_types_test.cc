// Dates, bytes, ids and documents in plain structs, and what Troupe says about such structs.
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>
#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include "actors/entities.h"
#include "actors/operations/api/openapi.h"
#include "actors/programs/api/json_message.h"
#include "actors/programs/description/initial_values.h"
#include "actors/programs/description/renames.h"
#include "actors/reflect.h"

using testing::HasSubstr;

// -- ordinary types -------------------------------------------------------------------------------

namespace diary {

using namespace std::chrono;

class [[=troupe::strong_id]] author {
 public:
  author() = default;
  explicit author(int32_t number) : number_(number) {}
  auto operator<=>(const author&) const = default;

 private:
  int32_t number_ = 0;
};
struct [[=troupe::doc("One day's text")]] page {
  using key = std::tuple<year_month_day, author, std::vector<std::byte>>;
  troupe::json_document text;
};
struct [[=troupe::http_api, =troupe::doc("A book of pages")]] book {
  using rows = troupe::types<page>;
  using public_messages = troupe::types<troupe::list_entities>;
  sys_seconds changed;

  [[=troupe::doc("Adds a page")]]
  sys_seconds write(page::key key, [[=troupe::doc("What happened")]] page what, troupe::entity_effects<book>& fx) {
    fx.rows<page>().put(key, what);
    return changed = fx.now();
  }
  std::vector<page::key> keys(const troupe::entity_context& context) const {
    return context.rows<page>().scan() | std::views::keys | std::ranges::to<std::vector>();
  }
};

TEST(ordinary_types_test, rows_sort_by_dates_ids_and_bytes_and_the_time_converts) {
  const auto start = sys_days(2030y / 1 / 31) + 5s;
  troupe::entity_world<book> world(start + 999ms);
  std::set<page::key> all;
  using bytes = std::vector<std::byte>;
  for (const auto date : {2030y / 1 / 31, 2029y / 12 / 1, year(-1) / 2 / 3, 2030y / 2 / 1})
    for (const int32_t who : {5, -5})
      for (const auto& tag : {bytes{std::byte(200)}, bytes{}, bytes(2), bytes(1)})
        EXPECT_EQ(world.ask<book>("b").write(*all.emplace(date, author(who), tag).first, {}), start);
  EXPECT_EQ(world.ask<book>("b").keys(), all | std::ranges::to<std::vector>());
}

template <class T>
void expect_to_pass_caf(T sent) {
  std::conditional_t<std::constructible_from<caf::binary_serializer, std::nullptr_t, std::vector<char>&>,
                     std::vector<char>, std::vector<std::byte>> wire;
  caf::binary_serializer sink(nullptr, wire);
  ASSERT_TRUE(troupe::compat::apply(sink, sent));
  caf::binary_deserializer source(nullptr, wire);
  T got;
  ASSERT_TRUE(troupe::compat::apply(source, got));
  EXPECT_EQ(troupe::codec::encode(got), troupe::codec::encode(sent));
}

TEST(ordinary_types_test, typed_handles_can_send_them) {
  expect_to_pass_caf(troupe::message_of<^^book::write>(page::key(2030y / 1 / 31, author(5), {std::byte(200)}),
                                                       page{*troupe::json_document::parse("[]")}));
}

TEST(ordinary_types_test, typed_handles_can_send_the_messages_of_the_library) {
  expect_to_pass_caf(troupe::list_entities{"a", "ab", 5});
  expect_to_pass_caf(troupe::entity_keys{{"a"}, true});
  expect_to_pass_caf(troupe::read_changes{"cursor"});
  expect_to_pass_caf(troupe::cancel_workflow{.abandon = true});
}

TEST(ordinary_types_test, the_texts_of_annotations_reach_openapi) {
  const auto& program = troupe::entity_detail::shard_description<book>();
  const std::vector operations{troupe::json_message(program, program.public_messages[0]).describe("", "key")};
  const auto document = nlohmann::json::parse(troupe::openapi_document(operations, false));
  const auto at = [&](const char* path) { return document.at(nlohmann::json::json_pointer(path)); };
  EXPECT_EQ(at("/tags/0/description"), "A book of pages");
  EXPECT_EQ(at("/paths/~1book~1{key}~1write/post/description"), "Adds a page");
  EXPECT_THAT(at("/components/schemas/book.write/properties/what/description").dump(), HasSubstr("What happened"));
  EXPECT_EQ(at("/components/schemas/page_input/description"), "One day's text");
  EXPECT_TRUE(decltype(troupe::public_messages_of<book>())::has<troupe::list_entities>);
}

}  // namespace diary

// -- advice ---------------------------------------------------------------------------------------

namespace advice {

enum class old_speed { fast };
enum class speed { express };
struct old_part { int32_t a = 0; };
struct part { int32_t b = 0; };
auto inspect(auto& f, part& x) { return TROUPE_FIELDS(f, x.b); }
struct old_order { int32_t percent = 0; old_speed delivery{}; old_part inner; };
struct order { int32_t rate = 1; speed delivery{}; part inner; };

template <class T>
troupe::actor_description program_with() {
  troupe::description_builder made("order");
  made.set_state(troupe::described_type::of<T>());
  return made.fields();
}

TEST(advice_test, each_type_gets_advice_in_its_own_style) {
  const auto before = troupe::program_types::parse(program_with<old_order>().types.bytes()).value();
  EXPECT_THAT(troupe::undeclared_renames(before, program_with<order>().types),
              testing::AllOf(testing::SizeIs(3),
                  testing::Contains(HasSubstr(R"(give it `[[=troupe::formerly_named("percent")]]`. Otherwise keep `percent` with)")),
                  testing::Contains(HasSubstr(R"(give it `[[=troupe::formerly_named("fast")]]`)")),
                  testing::Contains(HasSubstr(R"(write `troupe::former_name(f, x.b, "a");` in `inspect`)"))));
  EXPECT_THAT(troupe::changed_initial_values(before.state, program_with<order>()),
              testing::ElementsAre(testing::EndsWith("`[[=troupe::has_variable_initial_value]]`")));
}

}  // namespace advice
