// An API port whose messages have random types, by the seed in TROUPE_SEED. Each responds with the
// message that it has got. It ends with its input.
//
// The types of /exact/ have nothing that OpenAPI cannot say. Those of /loose/ also have tuples,
// maps with numbers as keys, sets of any type, and times of any unit.
#include <array>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <random>
#include <set>

#include "actors/operations/api/api_port.h"
#include "actors/programs/api/json_message.h"
#include "actors/replicated.h"

namespace troupe {
namespace {

using codec::schema;
using kind = schema::kind;

class random_type {
 public:
  random_type(std::mt19937_64& rng, bool is_loose) : rng_(rng), is_loose_(is_loose) {
    add_struct(0);
  }

  schema made;

 private:
  size_t below(size_t count) { return rng_() % count; }
  uint32_t add(schema::type t) {
    made.types.push_back(std::move(t));
    return made.types.size() - 1;
  }
  uint32_t add_around(schema::type t, const std::vector<uint32_t>& parts) {
    for (const auto part : parts) t.parts.push_back({.type = part, .initial = zero_of(part)});
    return add(std::move(t));
  }

  uint32_t add_integer() {
    return add({below(2) == 0 ? kind::signed_number : kind::unsigned_number, 8U << below(4)});
  }
  uint32_t add_time() {
    const std::string what = below(2) == 0 ? "duration" : "time point";
    const std::array units{"1/1000", "1/1000000000", "1/1", "3600/1", "1/3"};
    const auto count = is_loose_ ? add_integer() : add({kind::signed_number, 64});
    return add_around({kind::structure, 0, what + " in " + units[below(is_loose_ ? 5 : 2)] + " s"},
                      {count});
  }
  uint32_t add_enum() {
    const std::array<std::optional<std::set<int64_t>>, 3> unnamed{std::nullopt, std::set<int64_t>(),
                                                                  std::set<int64_t>{100}};
    const auto which = below(unnamed.size());
    return add({.what = kind::unsigned_number,
                .size = 8,
                .names = {{0, "slow"}, {2, "fast"}},
                .cpp_name = absl::StrCat("shop::speed", which),
                .unnamed_enumerators = unnamed.at(which)});
  }
  uint32_t add_scalar() {
    switch (below(6)) {
      case 0:
        return add({kind::boolean, 1});
      case 1:
        return add({kind::real, 32U << below(2)});
      case 2:
        return add({kind::text});
      case 3:
        return add_enum();
      case 4:
        return add_time();
      default:
        return add_integer();
    }
  }

  // Few names for many types, so that some must share one.
  uint32_t add_struct(int depth) {
    const auto index = add({.cpp_name = absl::StrCat("n", rng_(), "::part<", below(3), ">")});
    for (auto left = 1 + below(4); left > 0; --left) {
      const auto type =
          below(12) == 0 ? add_around({kind::container}, {index}) : add_any(depth + 1);
      made.types[index].parts.push_back({.type = type,
                                         .name = absl::StrCat("f", left),
                                         .initial = zero_of(type),
                                         .declared = {.is_required = below(8) == 0}});
    }
    return index;
  }

  uint32_t add_any(int depth) {
    const auto inner = [&] { return add_any(depth + 1); };
    switch (depth > 3 ? 0 : below(is_loose_ ? 11 : 10)) {
      case 1:
        return add_struct(depth);
      case 2:
        return add_around({kind::container}, {inner()});
      case 3:
        return add_around({kind::container, 0, "set"}, {is_loose_ ? inner() : add_integer()});
      case 4:
        return add_around(
            {kind::container, 0, "map"},
            {add_around({}, {is_loose_ ? add_scalar() : add({kind::text}), inner()})});
      case 5:
        return add_around({kind::array, 1 + below(2)}, {inner()});
      case 6:
        return add_around({kind::variant}, {add({}), inner()});
      case 7:
        return add_around({kind::variant}, {add_scalar(), inner(), inner()});
      case 10:
        return add_around({}, {inner(), inner()});
      default:
        return add_scalar();
    }
  }

  std::string zero_of(uint32_t index) const {
    const auto& t = made.types[index];
    std::string bytes(t.what == kind::structure || t.what == kind::array ? 0 : 1, '\0');
    if (t.what == kind::variant) bytes += t.parts.front().initial;
    for (uint64_t i = 0; t.what == kind::array && i < t.size; ++i) bytes += t.parts.front().initial;
    for (size_t i = 0; t.what == kind::structure && i < t.parts.size(); ++i)
      bytes += t.parts[i].initial;
    return bytes;
  }

  std::mt19937_64& rng_;
  const bool is_loose_;
};

// What a json_message refers to.
struct echo {
  echo(std::mt19937_64& rng, const std::string& type, const std::string& name)
      : described(random_type(rng, type == "loose").made) {
    program.types.public_forms = {{{1, {{type}, {name}, rng() % 4 == 0, rng() % 2 == 0}}}};
    program.types.is_read[1] = true;
    program.is_readable[1] = [](std::string_view /*body*/) { return true; };
  }

  schema described;
  actor_description program;
  actor_description::public_message which{1, {}, &described, &described};
};

api_operation operation_of(const std::shared_ptr<echo>& e) {
  const json_message message(e->program, e->which);
  auto made = message.describe("", "");
  made.call = [e, message](const api_request& request, const http::responder& respond) {
    const auto value = message.read(request);
    respond(value.ok() ? message.reply_for(raft_errc::none, value_follows + *value)
                       : api_error(400, std::string(value.status().message())));
    return api_call();
  };
  return made;
}

}  // namespace
}  // namespace troupe

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  using namespace troupe;
  const auto port = value_or_exit(api_port::open(system, value_or_exit(options_of(config))));
  const char* seed =
      std::getenv("TROUPE_SEED");  // NOLINT(concurrency-mt-unsafe): no thread sets one
  std::mt19937_64 rng(codec::hash_of(seed != nullptr ? seed : ""));
  absl::Status served;
  for (int n = 0; n < 40; ++n)
    for (const auto* type : {"exact", "loose"})
      served.Update(
          port->add(operation_of(std::make_shared<echo>(rng, type, absl::StrCat("t", n)))));
  const caf::scoped_actor root(system);
  shutdown_hook hook;
  served.Update(port->serve(caf::actor_cast<caf::actor>(root), hook));
  if (!served.ok()) exit_with_error(served);
  std::cin.get();
}
CAF_MAIN()
