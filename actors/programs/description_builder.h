// Fills in an actor_description. Each program compiles typed_state.h, so that header only names a
// type's functions. The code that fills the containers is compiled once, here.
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "description/actor_description.h"
#include "description/struct_options.h"

namespace troupe {

struct described_type {
  template <class T>
  static constexpr described_type of() {
    return {log_name_of<T>, codec::description_of<T>, codec::describe_anew<T>};
  }

  std::string (*name)() = nullptr;
  const codec::description& (*describe)() = nullptr;
  const codec::description& (*describe_anew)() = nullptr;
};

class description_builder {
 public:
  // Threads may still use a description while the process exits, so none is destroyed.
  explicit description_builder(const std::string& state_name);

  // For the fields that need no function here.
  actor_description& fields() { return *made_; }

  void set_state(const described_type& state);
  // These three keep the result of a type that is already there.
  //
  // A type that the struct sends: an output, a notice or a call.
  void add_sent(const described_type& type);
  // A type that has a handler.
  void add_handled(const described_type& type, const codec::description& result,
                   bool (*is_readable)(std::string_view body));
  // A request of a handle that has no struct behind it.
  void add_request(const described_type& type, const codec::description& result, request_kind kind);

  void add_client_message(const std::string& name);
  void add_kind(const request_kind& kind);
  void set_is_read(type_hash id, bool is_read);
  // Does nothing unless `M` is a public message of `T`. `Logged` is `M`, or its wrapper. `names`
  // replace those of `M` in its path. set_is_read comes first.
  template <class T, class M, class Result, class Logged = M>
  void add_if_public([[maybe_unused]] type_hash awaits = 0,
                     [[maybe_unused]] const std::vector<std::string>& names = {}) {
    if constexpr (decltype(public_messages_of<T>())::template has<M>)
      add_public(
          {id_of<Logged>(), since_version_of<M>(), &codec::description_of<Logged>().with_cpp_names,
           &codec::description_of<Result>().with_cpp_names, awaits, codec::doc_of<T>()},
          {names_of<T>(), names.empty() ? names_of<M>() : names, takes_unknown_fields<M>,
           has_times_as_text<T>},
          /*is_wrapped=*/!std::same_as<M, Logged>);
  }
  void add_output(type_hash id);
  void add_notice(type_hash id);
  void add_retired(type_hash id);

  struct call_functions {
    type_hash request = 0, response = 0;
    const codec::description* result = nullptr;
    decltype(actor_description::call::make_response) make_response = nullptr;
    decltype(actor_description::call::make_failure) make_failure = nullptr;
    std::optional<std::string> (*lose_result)(std::string_view body) = nullptr;
  };
  void add_call(const call_functions& call);

 private:
  void note(const codec::description& described);
  void add_public(const actor_description::public_message& m, public_form form, bool is_wrapped);
  type_hash add_type(const described_type& type, const std::string& result);

  actor_description* made_;
};

}  // namespace troupe
