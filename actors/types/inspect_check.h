// Finds an `inspect` that loses data: it leaves out a member of an aggregate, or takes a copy.
//
// A start runs `inspect`, and counts the members that it shows. The compiler cannot do that, since
// it is not constexpr, so it judges only an `inspect` with one TROUPE_FIELDS that names members.
#pragma once

#include <concepts>
#include <cstddef>
#include <map>
#include <memory>
#include <type_traits>

#include <absl/status/status.h>

#include "aggregate.h"
#include "compiler_notes.h"
#include "mistakes.h"
#include "object_style.h"
#include "reader.h"
#include "schema.h"

namespace troupe {

template <class T>
concept takes_own_snapshots = requires(T& state) {
  state.begin_snapshot();
};

}  // namespace troupe

namespace troupe::mistakes {

TROUPE_MISTAKE(member_left_out,
               "`inspect` leaves out a member, whose value would be lost: add it, or name it in "
               "TROUPE_TRANSIENT");
TROUPE_MISTAKE(inspect_of_copy, "`inspect` takes a copy, so nothing is loaded: add the `&`");

}  // namespace troupe::mistakes

namespace troupe::codec {
namespace copy_probe {

// This loses against an `inspect` that takes `T&`, and is ambiguous beside one that takes `T`.
template <class T>
void inspect(reader& f, const T& x);

// A type without a default constructor may be a proxy with a reference.
template <class T>
concept is_copied =
    !std::is_empty_v<T> && std::default_initializable<T> && !requires(reader & f, T& x) {
  inspect(f, x);
};

}  // namespace copy_probe

// The members that `inspect` must show.
struct with_data {
  template <class M>
  static constexpr bool has = !std::is_empty_v<M> && !compat::is_annotation<M> && !requires {
    typename M::troupe_not_stored;
  };
};
template <class T>
inline constexpr size_t members_of = aggregate::count<T, with_data>();
template <class T, class... Fields>
inline constexpr size_t members_in = (0 + ... + aggregate::weight<T, with_data, Fields>());

// Counts the members of one object that are shown while its `inspect` runs.
class member_tally {
 public:
  member_tally(const void* object, size_t size);
  ~member_tally();

  void add(const void* field, size_t members);
  void ignore(const void* field);
  bool has_fewer_than(size_t members) const;

 private:
  const void* object_;
  size_t size_;
  std::map<const void*, size_t> shown_;
};

// The compiler's notes about the calls in an `inspect`. Calls with equal types of fields leave only
// one note, unless their `Names` differ. Those are `void` for a call without names.
template <class Names, class... Fields>
struct shown_fields {};
template <class Names, size_t Members>
struct transient_fields {};
template <class T>
struct shown_of;
template <class T>
struct transient_of;

template <class T>
class field_counter : public object_style<field_counter<T>, false> {
 public:
  static constexpr bool counts_fields = true;

  explicit field_counter(member_tally& into) : tally_(into) {}

  template <class... Ts>
  caf::error operator()(const Ts&... values) {
    count<void>(value_of(values)...);
    return {};
  }
  template <class Names, class... Ts>
  void count(const Ts&... values) {
    static_assert(compiler_notes::add<shown_of<T>, shown_fields<Names, Ts...>>);
    (tally_.add(std::addressof(values), members_in<T, Ts>), ...);
  }
  template <class Names, class... Ts>
  void count_transient(Names /*names*/, const Ts&... values) {
    static_assert(
        compiler_notes::add<transient_of<T>, transient_fields<Names, members_in<T, Ts...>>>);
    (tally_.add(std::addressof(values), members_in<T, Ts>), ...);
  }
  void count_as_no_member(const void* field) { tally_.ignore(field); }

 private:
  // A field with a getter stays as it is, and so is no member.
  static const auto& value_of(const auto& x) { return x; }
  template <class Value, class Loaded>
  static const Value& value_of(const field_of<Value&, Loaded>& x) {
    return x.value;
  }

  member_tally& tally_;
};

// A field of another type is made of members, as by std::tie.
template <class T, class Field>
concept may_be_part = !with_data::has<Field> || std::is_base_of_v<Field, T> ||
                      aggregate::count<T, types<Field>>() != 0;

template <class T>
constexpr bool surely_leaves_out(auto /*shown*/, auto /*transient*/) {
  return false;
}
template <class T, class Names, class... Fields, class... Others, size_t... Transient>
constexpr bool surely_leaves_out(types<shown_fields<Names, Fields...>> /*shown*/,
                                 types<transient_fields<Others, Transient>...> /*transient*/) {
  if constexpr (requires { requires Names::are_members(); })
    if constexpr ((members_in<T, Fields...> + ... + Transient) < members_of<T>)
      return (may_be_part<T, Fields> && ...);
  return false;
}

// g++ instantiates functions breadth first. `Delay` lets it reach those that `inspect` calls.
template <class T, int Delay = 10>
void report_left_out() {
  if constexpr (Delay > 0)
    static_cast<void>(report_left_out<T, Delay - 1>);
  else if constexpr (surely_leaves_out<T>(compiler_notes::all<shown_of<T>>(),
                                          compiler_notes::all<transient_of<T>>()))
    mistakes::report<mistakes::member_left_out, T>();
}

// A state with its own snapshots keeps its `inspect` only to load earlier ones.
template <class T>
concept countable =
    !takes_own_snapshots<T> && members_of<T> != 0 && inspectable<T, field_counter<T>>;

// Returns false for a member that is left out, unless the compiler refuses the type.
template <class T>
bool check_inspect([[maybe_unused]] T& x) {
  if constexpr (copy_probe::is_copied<T>) {
    mistakes::report<mistakes::inspect_of_copy, T>();
  } else if constexpr (countable<T>) {
    member_tally tally(std::addressof(x), sizeof x);
    field_counter<T> counter(tally);
    static_cast<void>(inspect(counter, x));
    static_cast<void>(report_left_out<T>);
    return !tally.has_fewer_than(members_of<T>);
  }
  return true;
}

// The mistake of a container whose elements have no bytes, which the reader would refuse.
absl::Status check_elements(const schema& of);

}  // namespace troupe::codec
