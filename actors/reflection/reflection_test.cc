// A plain struct behaves as the same service with `inspect` and message structs does.
#include <gmock/gmock.h>

#include "actors/entities.h"
#include "actors/reflect.h"
#include "actors/types/conversion.h"
#include "actors/types/json/json.h"
#include "actors/workflow.h"

using namespace std::chrono_literals;
using testing::HasSubstr;
using troupe::codec::description_of;

// -- fields ---------------------------------------------------------------------------------------

namespace fields {

enum class speed : uint16_t { slow, fast [[=troupe::formerly_named("quick")]], warp = 200 };
struct base {
  int32_t id = 7;
};
struct plain : base {
  [[=troupe::formerly_named("title"), =troupe::is_required]] std::string name = "x";
  [[=troupe::is_removed]] int64_t old = 3;
  [[=troupe::is_transient]] std::string cache;
  [[=troupe::is_optional]] std::map<std::string, std::vector<base>> parts{{"a", {{1}, {2}}}};
  std::variant<base, speed> either = speed::warp;
};
struct by_hand : base {
  std::string name = "x";
  std::map<std::string, std::vector<base>> parts{{"a", {{1}, {2}}}};
  std::variant<base, speed> either = speed::warp;
};
auto inspect(auto& f, by_hand& x) {
  int64_t old = 3;
  troupe::former_name(f, x.name, "title");
  troupe::required_field(f, x.name);
  troupe::removed_field(f, old);
  troupe::optional_field(f, x.parts);
  return TROUPE_FIELDS(f, x.id, x.name, old, x.parts, x.either);
}

template <class T>
std::string json_of(const T& x) {
  return troupe::codec::to_json(description_of<T>().with_cpp_names, troupe::codec::encode(x)).value();
}

TEST(fields_test, both_styles_have_equal_bytes_and_json_and_read_each_other) {
  EXPECT_EQ(troupe::codec::encode(plain{}), troupe::codec::encode(by_hand{}));
  EXPECT_EQ(json_of(plain{}), json_of(by_hand{}));
  const auto &own = description_of<plain>().with_cpp_names, &other = description_of<by_hand>().with_cpp_names;
  for (const auto& [a, b] : std::views::zip(own.root().parts, other.root().parts))
    EXPECT_TRUE(a.name == b.name && a.declared == b.declared) << a.name;
  EXPECT_EQ(troupe::codec::conversion::between(other.bytes(), own.bytes(), "x").status(), absl::OkStatus());
  EXPECT_EQ(troupe::codec::conversion::between(own.bytes(), other.bytes(), "x").status(), absl::OkStatus());
}

TEST(fields_test, no_handler_sees_a_removed_or_transient_field) {
  plain changed;
  changed.old = 9;
  changed.cache = "c";
  const auto loaded = troupe::codec::decode<plain>(troupe::codec::encode(changed)).value();
  EXPECT_EQ(loaded.old, 3);
  EXPECT_EQ(loaded.cache, "");
}

TEST(fields_test, an_enumerator_is_read_under_its_former_name) {
  EXPECT_EQ(troupe::codec::from_json(description_of<speed>().with_cpp_names, R"("quick")").value(),
            troupe::codec::encode(speed::fast));
}

struct swapped {
  int32_t a = 1, b = 2;
};
auto inspect(auto& f, swapped& x) { return TROUPE_FIELDS(f, x.b, x.a); }
class [[=troupe::stored_class]] hidden {
  [[maybe_unused]] int32_t secret_ = 5;
};

TEST(fields_test, an_own_inspect_wins_and_a_class_may_have_private_members) {
  EXPECT_EQ(json_of(swapped{}), R"({"b":2,"a":1})");
  EXPECT_EQ(json_of(hidden{}), R"({"secret_":5})");
}

}  // namespace fields

// -- entities -------------------------------------------------------------------------------------

namespace bank {

struct mailer {
  std::string send(std::string to, const troupe::task_context& task) const {
    return to + " " + std::to_string(task.attempt());
  }
  std::expected<void, std::string> bounce() const { return std::unexpected("no such mailbox"); }
};

struct account {
  int64_t cents = 0;

  [[=troupe::http_api]] int64_t credit(uint32_t amount) { return cents += amount; }
  [[=troupe::formerly_named("take")]] std::expected<int64_t, troupe::http_error> debit(uint32_t amount) {
    if (!covers(amount)) return std::unexpected(troupe::http_error(402, "not enough money"));
    return cents -= amount;
  }
  std::string label(std::string_view prefix, const troupe::entity_context& context) const {
    return std::string(prefix) + context.key();
  }
  const int64_t& view() const { return cents; }

 private:
  bool covers(int64_t amount) const { return cents >= amount; }
};

struct [[=troupe::http_api]] subscription {
  using effects = troupe::entity_effects<subscription>;
  using workers = troupe::types<mailer>;
  std::vector<std::string> events;

  auto view() const { return events; }
  void subscribe(effects& fx) { renew(fx); }
  void on(const troupe::response_to<^^account::debit>& r, effects& fx) {
    events.push_back(r.result ? "paid" : r.error_text());
    if (r.result) fx.after(10s).renew();
    if (!r.result) fx.run<mailer>().send(fx.key());
    fx.notify<account>("bank").credit(1);
  }
  void on(const troupe::response_to<^^mailer::send>& r) { events.push_back(r.result.value()); }

 private:
  [[=troupe::timer_handler]] void renew(effects& fx) { fx.call<account>(fx.key()).debit(100); }
};

struct credit {
  uint32_t amount = 0;
};
auto inspect(auto& f, credit& m) { return TROUPE_FIELDS(f, m.amount); }
struct view {};

template <std::meta::info... Methods>
using messages = troupe::types<troupe::message_of<Methods>...>;

TEST(methods_test, public_methods_are_the_messages_and_annotated_ones_are_served) {
  EXPECT_TRUE((std::same_as<troupe::messages_of<account>,
                            messages<^^account::credit, ^^account::debit, ^^account::label, ^^account::view>>));
  EXPECT_TRUE((std::same_as<decltype(troupe::public_messages_of<account>()), messages<^^account::credit>>));
  EXPECT_TRUE((std::same_as<decltype(troupe::public_messages_of<subscription>()),
                            messages<^^subscription::view, ^^subscription::subscribe>>));
}

TEST(methods_test, a_method_has_the_log_name_and_schema_of_a_struct_in_its_namespace) {
  using with_field = troupe::message_of<^^account::credit>;
  using empty = troupe::message_of<^^account::view>;
  EXPECT_EQ(troupe::log_name_of<with_field>(), troupe::log_name_of<credit>());
  EXPECT_EQ(description_of<with_field>().schema, description_of<credit>().schema);
  EXPECT_EQ(description_of<empty>().schema, description_of<view>().schema);
  EXPECT_EQ(troupe::log_name_of<troupe::message_of<^^account::debit>>(), "bank::take");
}

TEST(methods_test, parameters_contexts_and_errors_reach_their_places) {
  troupe::entity_world<account> world;
  EXPECT_EQ(*world.ask<account>("ann").credit(5), 5);
  EXPECT_THAT(world.ask<account>("ann").debit(6).error(),
              testing::FieldsAre(troupe::raft_errc::none, 402, "not enough money"));
  EXPECT_EQ(*world.ask<account>("ann").label("of "), "of ann");
}

struct fake_mailer : mailer {
  troupe::entity_client<account> accounts;

  std::string send(const std::string& to, const troupe::task_context& task) const {
    const auto credit = [&] { return accounts.with_idempotency_key(task.id())[to].credit(1).get(); };
    return std::format("{} and {} for {}", credit().value(), credit().value(), to);
  }
};

TEST(methods_test, a_derived_worker_stands_in_for_its_base_and_calls_the_world) {
  troupe::entity_world<account, subscription> world;
  ASSERT_TRUE(world.ask<subscription>("ann").subscribe());
  EXPECT_EQ(world.run_tasks(fake_mailer{{}, world.client<account>()}), 1U);
  EXPECT_EQ(world.ask<subscription>("ann").view()->back(), "1 and 1 for ann");
}

TEST(methods_test, the_idempotency_keys_of_a_world_are_those_of_a_host) {
  troupe::entity_world<account, subscription> world;
  const auto credit = [&](int cents) {
    return world.client<account>().with_idempotency_key("k")["ann"].credit(cents).get();
  };
  EXPECT_EQ(credit(5), 5);
  EXPECT_EQ(credit(5), 5);
  EXPECT_THAT(credit(6).error().text, testing::HasSubstr("idempotency key"));
  world.advance(std::chrono::days(30));
  EXPECT_EQ(credit(6), 11);
}

TEST(methods_test, timers_calls_notifications_and_tasks_are_methods) {
  troupe::entity_world<account, subscription> world;
  ASSERT_TRUE(world.ask<account>("ann").credit(150));
  ASSERT_TRUE(world.ask<subscription>("ann").subscribe());
  world.advance(10s);
  EXPECT_EQ(world.run_tasks(mailer{}), 1U);
  EXPECT_THAT(*world.ask<subscription>("ann").view(),
              testing::ElementsAre("paid", "not enough money", "ann 1"));
  EXPECT_EQ(*world.ask<account>("bank").view(), 2);
}

struct [[=troupe::formerly_named("old::note")]] note {
  using key = uint32_t;
  std::string text;
};
struct with_size {
  uint32_t size = 0;
  uint32_t count() const { return size; }
  int32_t kind() const { return 1; }
};
struct [[=troupe::http_api]] book : with_size {
  using rows = troupe::types<note>;

  int32_t kind() const { return 2; }
  void write(const std::string& text, troupe::entity_effects<book>& fx) {
    fx.rows<note>().put(size++, {text});
  }
  static book blank() { return {}; }
  static std::string read(uint32_t page, const troupe::entity_context& context) {
    return context.rows<note>().get(page).value().text;
  }
};

TEST(methods_test, rows_are_plain_structs_and_a_base_class_brings_its_methods) {
  troupe::entity_world<book> world;
  ASSERT_TRUE(world.ask<book>("b").write("first"));
  EXPECT_EQ(*world.ask<book>("b").read(0), "first");
  EXPECT_EQ(*world.ask<book>("b").count(), 1U);
  EXPECT_EQ(*world.ask<book>("b").kind(), 2);
  EXPECT_EQ(troupe::log_name_of<note>(), "old::note");
  EXPECT_TRUE((std::same_as<decltype(troupe::public_messages_of<book>()),
                            messages<^^book::kind, ^^book::write, ^^book::read>>));
}

enum class refusal { too_late };
struct [[=troupe::http_api]] clock {
  using effects = troupe::entity_effects<clock>;
  std::vector<std::string> rung;

  auto view() const { return rung; }
  [[=troupe::timer_handler]] void ring([[=troupe::defaults_to("ding")]] std::string sound,
                                       std::optional<int32_t> times) {
    rung.insert(rung.end(), times.value_or(1), sound);
  }
  std::expected<void, refusal> stop() const { return std::unexpected(refusal::too_late); }
  void set(effects& fx) {
    fx.at(2000y / 1 / 1).ring("dong", 2);
    fx.call(fx.key()).ring();
    fx.call(fx.key()).stop();
  }
  void on(const troupe::response_to<^^clock::ring>& r) { rung.push_back("after " + r.request.sound); }
  void on(const troupe::response_to<^^stop>& r) { rung.push_back(r.error_text()); }
  [[=troupe::is_retired, =troupe::since_version(2), =troupe::ignores_unknown_fields]] void wind([[=troupe::defaults_to(false)]] bool fully) {
    static_cast<void>(fully);
  }
};

TEST(methods_test, a_public_timer_is_a_message_too_and_callers_may_leave_out_defaults) {
  troupe::entity_world<clock> world;
  ASSERT_TRUE(world.ask<clock>("c").set());
  world.advance(1s);
  EXPECT_THAT(*world.ask<clock>("c").view(),
              testing::ElementsAre("ding", "after ding", "too_late", "dong", "dong"));
  EXPECT_FALSE(decltype(troupe::public_messages_of<clock>())::has<troupe::message_of<^^clock::ring>>);
}

TEST(methods_test, annotations_do_what_the_members_of_a_message_struct_do) {
  using wind = troupe::entity_detail::request_to<clock, troupe::message_of<^^clock::wind>>;
  const auto& types = troupe::entity_detail::shard_description<clock>().types;
  EXPECT_TRUE(types.retired.contains(troupe::id_of<wind>()));
  EXPECT_TRUE(types.public_forms->at(troupe::id_of<wind>()).ignores_unknown_fields);
  EXPECT_EQ(wind::since_version, 2U);
  EXPECT_TRUE(types.public_forms->at(troupe::id_of<wind>()).rules.required_fields.empty());
}

struct pager {
  void send(std::string to) const { static_cast<void>(to); }
};
struct alarm {
  using workers = troupe::types<pager>;
  void ring(troupe::entity_effects<alarm>& fx) { fx.run<pager>().send(fx.key()); }
};
struct shelf {
  void credit(std::vector<std::string> amount) { static_cast<void>(amount); }
};

TEST(methods_test, two_tasks_cannot_share_a_name_and_two_messages_can) {
  using troupe::entity_detail::shard_description;
  EXPECT_THAT(std::string(shard_description<account, subscription, alarm>().mistake.message()),
              HasSubstr("two workers have a task `bank::send`"));
  const auto name_of_schema = []<class M>(M) {
    const auto& outer = description_of<std::vector<M>>().with_cpp_names;
    const auto all = troupe::codec::json_schemas(outer, "m", description_of<bool>().with_cpp_names, "r", {});
    return all.substr(all.find("credit_input#"), 29);
  };
  EXPECT_NE(name_of_schema(troupe::message_of<^^account::credit>()),
            name_of_schema(troupe::message_of<^^shelf::credit>()));
}

// -- workflows ------------------------------------------------------------------------------------

struct [[=troupe::http_api]] purchase {
  using public_messages = troupe::types<troupe::list_entities>;
  using workers = troupe::types<mailer>;
  uint32_t cents = 0;

  auto run(troupe::flow<purchase>& w) const {
    w.call<account>("ann").debit(cents).get();
    w.on_undo().call<account>("refund", "ann").credit(cents);
    if (cents == 13) w.run<mailer>().bounce().get();
    return w.run<mailer>("receipt").send("ann").get();
  }
};

struct review {
  std::string title;

  [[=troupe::http_api]] std::string approve(std::string by) const { return title + " by " + by; }
  void skip() const {}
  std::expected<std::string, std::string> run(troupe::flow<review>& w) const {
    const auto approval = w.receive<^^approve>(1h);
    if (w.first_of(approval, w.receive<^^review::skip>("skipped", 2h)) == 1) return std::unexpected("skipped");
    return approval.get().value_or("late");
  }
};

TEST(workflow_test, a_run_receives_its_methods) {
  using reviews = troupe::workflow<review>;
  troupe::entity_world<reviews> world;
  for (const auto* key : {"a", "b", "c", "d"}) ASSERT_TRUE(world.ask<reviews>(key).start({"plan"}));
  ASSERT_TRUE(world.ask<reviews>("a").approve("ann"));
  ASSERT_TRUE(world.ask<reviews>("b").skip());
  ASSERT_TRUE(world.ask<reviews>("c").cancel());
  world.advance(1h);
  EXPECT_EQ(world.ask<reviews>("a").result(), "plan by ann");
  EXPECT_EQ(world.ask<reviews>("b").result().error().text, "skipped");
  EXPECT_EQ(world.ask<reviews>("c").result().error().http_status, 410);
  EXPECT_EQ(world.ask<reviews>("d").result(), "late");
  EXPECT_TRUE((std::same_as<reviews::public_messages, messages<^^review::approve>>));
}

TEST(workflow_test, steps_are_methods_and_have_their_names) {
  using purchases = troupe::workflow<purchase>;
  static_assert(purchases::public_messages::has<purchase> && purchases::public_messages::size == 6);
  troupe::entity_world<account, purchases> world;
  ASSERT_TRUE(world.ask<account>("ann").credit(20));
  const auto buy = [&](uint32_t cents) {
    const auto key = std::to_string(cents);
    EXPECT_TRUE(world.ask<purchases>(key).start({cents}));
    world.run_tasks(mailer{});
    const auto result = world.ask<purchases>(key).result();
    return result ? *result : result.error().text;
  };
  EXPECT_THAT(buy(13), HasSubstr("the step 'bounce' has failed: no such mailbox"));
  EXPECT_EQ(buy(5), "ann 1");
  EXPECT_THAT(buy(16), HasSubstr("the step 'take' has failed: not enough money"));
  EXPECT_EQ(*world.ask<account>("ann").view(), 15);
}

}  // namespace bank
