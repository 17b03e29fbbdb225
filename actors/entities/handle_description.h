// What the handle of one type of entity needs: its typed interface, and how its front turns
// `(key, message)` into an entry.
#pragma once

#include <string>

#include <caf/typed_actor.hpp>

#include "../programs/description_builder.h"
#include "../programs/handler.h"
#include "../programs/response_maker.h"
#include "../programs/struct_check.h"
#include "../runtime/compat/inspect_std.h"
#include "entity_effects.h"
#include "handle/changes.h"

namespace troupe::entity_detail {

// Null if the entities of this handle have no feed.
const feed_type* feed_of_handle(const actor_description& handle);

// As response_of_result, but compiled once.
caf::message response_of_listing(const request_result& r);

template <class E>
request_kind listing_kind() {
  return {.matches =
              [](const compat::content& m) { return m.match_elements<uint64_t, list_entities>(); },
          .is_read = true,
          .encode =
              [](const compat::content& m, std::string& scratch, frames& out) {
                return encode_request(listing_of<E>{m.get_as<list_entities>(1)}, scratch, out);
              },
          .respond = response_of_listing,
          .type = id_of<listing_of<E>>()};
}

// The query of a shard for the runs of the workflow with this name.
std::string query_for_runs(const std::string& workflow, const list_runs& what);
caf::message response_of_runs(const request_result& r);

template <class E>
request_kind run_listing_kind() {
  return {
      .matches = [](const compat::content& m) { return m.match_elements<uint64_t, list_runs>(); },
      .is_read = true,
      .encode =
          [](const compat::content& m, std::string& /*scratch*/, frames& out) {
            out.add(query_for_runs(log_name_of<E>(), m.get_as<list_runs>(1)));
            return std::optional<uint64_t>(0);
          },
      .respond = response_of_runs};
}

template <class E, class Messages = messages_of<E>>
class handle_description;

template <class E, class... Ms>
class handle_description<E, types<Ms...>> {
 public:
  template <class... More>
  using handle_with =
      caf::typed_actor<typename handler_of<E, Ms>::template signature_with<std::string>...,
                       replies_to<list_entities>::with<entity_keys>, More...>;
  using handle = std::conditional_t<
      has_feed<E>, handle_with<replies_to<read_changes>::with<changes<E>>>,
      std::conditional_t<is_workflow<E>, handle_with<replies_to<list_runs>::with<run_page>>,
                         handle_with<>>>;

  static const actor_description& get() {
    static const auto& made = make();
    return made;
  }

 private:
  [[gnu::cold]] static const actor_description& make() {
    description_builder b(kind_of_shards(shard_count<E>()));
    (b.add_request(described_type::of<request_to<E, Ms>>(),
                   codec::description_of<typename handler_of<E, Ms>::stored_value>(),
                   request_kind_of<Ms>()),
     ...);
    b.add_request(described_type::of<listing_of<E>>(), codec::description_of<entity_keys>(),
                  listing_kind<E>());
    if constexpr (is_workflow<E>) b.add_kind(run_listing_kind<E>());
    if constexpr (has_feed<E>) {
      b.add_kind(change_query_kind());
      b.fields().extension = feed_type::of<E>();
    }
    b.fields().logs_outcomes = true;
    return b.fields();
  }

  template <class M>
  static request_kind request_kind_of() {
    request_kind k{[](const compat::content& m) { return m.match_elements<std::string, M>(); },
                   handler_of<E, M>::is_read,
                   [](const compat::content& m, std::string& scratch, frames& out) {
                     const request_to<E, M> r{m.get_as<std::string>(0), {}, m.get_as<M>(1)};
                     return encode_request(r, scratch, out);
                   },
                   response_of_result<typename handler_of<E, M>::value>};
    k.take_trace_from<M>();
    return k;
  }
};

}  // namespace troupe::entity_detail
