// Makes the entries that tell a calling actor's handler how a call has ended.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "description/response.h"
#include "description_builder.h"

namespace troupe {

// Its functions are those of actor_description::call and actor_description::lose_result.
template <class Request, class Result>
class response_maker {
 public:
  static description_builder::call_functions describe() {
    return {id_of<Request>(), id_of<made>(), &codec::description_of<Result>(),
            make_response,    make_failure,  lose_result};
  }

 private:
  using made = response<Request, Result>;

  [[gnu::cold]] static std::optional<std::string> lose_result(std::string_view body) {
    auto r = codec::decode_stored<made>(body);
    if (!r) return std::nullopt;
    drop_result(*r);
    return entry_for(*r);
  }

  static std::optional<std::string> make_response(uint64_t id, std::string_view request,
                                                  std::string_view result) {
    auto sent = codec::decode_stored<Request>(request);
    if (!sent) return std::nullopt;
    made r{id, *std::move(sent)};
    const bool is_value = result.starts_with(value_follows);
    if (is_value) r.result = codec::decode_stored<Result>(result.substr(1));
    if (is_value && !r.result) drop_result(r);
    if (!is_value) set_error(r, error_in(result));
    // A later program could read the fields that only the target has, so the log must not get them.
    if constexpr (codec::reflected_protobuf<Result>)
      if (r.result) r.result->DiscardUnknownFields();
    return entry_for(r);
  }

  [[gnu::cold]] static std::optional<std::string> make_failure(
      uint64_t id, std::string_view request, actor_description::call::failure how) {
    auto sent = codec::decode_stored<Request>(request);
    if (!sent) return std::nullopt;
    return entry_for({id, *std::move(sent), {}, std::string(how.error), how.is_result_lost});
  }

  static void drop_result(made& r) {
    r.result.reset();
    r.error = call_result_lost;
    r.is_result_lost = true;
  }

  static void set_error(made& r, const caf::error& why) {
    r.error = to_text(why);
    r.is_result_lost = why == raft_errc::outcome_unknown;
  }

  static std::optional<std::string> entry_for(const made& r) {
    auto entry = entry_of(r);
    return is_readable<made>(entry) ? std::optional(std::move(entry)) : std::nullopt;
  }
};

}  // namespace troupe
