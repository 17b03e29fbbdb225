#include "actors/entities/api/entities_api.h"

#include <algorithm>
#include <utility>

#include "actors/entities/handle/changes.h"
#include "actors/entities/handle/key_router.h"
#include "actors/entities/handle/page_merger.h"
#include "actors/programs/typed_front.h"
#include "actors/runtime/compat/errors.h"
#include "caf/send.hpp"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// A message for all entities of one type: list_entities, list_runs or read_changes.
struct collection_message {
  http::reply reply_with(const std::string& bytes) const {
    return json_reply(result, form, bytes, api_effect::none);
  }
  static http::reply reply_for(const caf::error& why) {
    const auto text = compat::to_plain(why).text;
    const bool is_final = why == raft_errc::invalid || why == raft_errc::too_large;
    return api_error(is_final ? 400 : 503, text.empty() || why == raft_errc::outcome_unknown
                                               ? "no leader answered in time"
                                               : text);
  }

  caf::actor router;
  const public_form& form;
  const codec::schema& result;
};

// The actor ends with the job, and a change_reader with the actor that has asked it.
std::shared_ptr<void> job_of(const caf::actor& asker) {
  return {nullptr,
          [asker](void* /*none*/) { caf::anon_send_exit(asker, caf::exit_reason::user_shutdown); }};
}

template <class Query>
void ask_for_page(caf::event_based_actor* self, const collection_message& of, const Query& m,
                  const http::responder& respond) {
  self->request(of.router, caf::infinite, m)
      .then(
          [=](const typename paging<Query>::page& page) {
            respond(of.reply_with(codec::encode(page)));
          },
          [=](const caf::error& why) { respond(collection_message::reply_for(why)); });
}

bool has_news(const std::string& encoded_changes) {
  bool starts_over = false;
  uint64_t count = 0;
  static_cast<void>(codec::reader(encoded_changes)(starts_over, count));
  return starts_over || count != 0;
}

// If the first page is empty, it is what a reader gets that is released during `next_wait`.
void ask_for_changes(caf::event_based_actor* self, const collection_message& of,
                     const read_changes& m, duration next_wait, const http::responder& respond) {
  const auto then = [=](const std::string& page) {
    auto reply = of.reply_with(page);
    const bool waits = next_wait > duration() && !has_news(page);
    if (waits) reply.what = http::reply::part::provisional;
    respond(std::move(reply));
    if (waits) ask_for_changes(self, of, {m.cursor, next_wait}, {}, respond);
  };
  self->request(of.router, caf::infinite, m).then(then, [=](const caf::error& why) {
    respond(collection_message::reply_for(why));
  });
}

template <class Query>
api_call call_router(const collection_message& of, const Query& m, const api_request& /*request*/,
                     const http::responder& respond) {
  return {nullptr,
          {.job = job_of(of.router.home_system().spawn(ask_for_page<Query>, of, m, respond))}};
}

api_call call_router(const collection_message& of, const read_changes& m,
                     const api_request& request, const http::responder& respond) {
  const auto wait = request.waiting.wait.value_or(m.wait);
  if (wait > duration() && !request.port->can_hold()) {
    respond(too_many_waiters());
    return {};
  }
  const auto asker =
      of.router.home_system().spawn(ask_for_changes, of, read_changes{m.cursor}, wait, respond);
  return {nullptr,
          {.job = job_of(asker), .hold = wait > duration() ? wait_headers::max_wait : duration()}};
}

template <class M>
absl::Status add_if_public(const std::string& name, const collection_message& of, api_port& to) {
  if (std::ranges::count(of.form.message_names, name) == 0) return absl::OkStatus();
  const auto& message = codec::description_of<M>().with_cpp_names;
  auto operation = describe_operation(type_names_in_paths({}, of.form, ""), {name}, of.form,
                                      message, of.result, /*is_read=*/true);
  operation.is_feed = std::same_as<M, read_changes>;
  operation.call = [of, &message](const api_request& request, const http::responder& respond) {
    const auto bytes = read_request(message, of.form, request);
    if (bytes.ok()) return call_router(of, codec::decode<M>(*bytes).value(), request, respond);
    respond(api_error(400, std::string(bytes.status().message())));
    return api_call();
  };
  return to.add(std::move(operation));
}

absl::Status add_collection(const shard_program& program, const public_collection& of,
                            front::options shards, api_port& to) {
  auto& system = shards.partner.home_system();
  shards = with_program(program.description(), std::move(shards));
  shards.kinds = of.kinds;
  const auto router = route_by_key(system, std::move(shards), nullptr, of.feed);
  TROUPE_TRY(add_if_public<list_entities>(
      "list_entities", {router, of.form, codec::description_of<entity_keys>().with_cpp_names}, to));
  TROUPE_TRY(add_if_public<list_runs>(
      "list_runs", {router, of.form, codec::description_of<run_page>().with_cpp_names}, to));
  if (of.feed == nullptr) return absl::OkStatus();
  return add_if_public<read_changes>("read_changes", {router, of.form, *of.changes}, to);
}

}  // namespace

absl::Status add_entities_to_api(const shard_program& program, const group_host& host,
                                 const front::options& shards, api_port& to) {
  const auto find = [fronts = encoded_front::of_shards(program.description(), shards)](
                        const std::string& key) -> absl::StatusOr<api_target> {
    if (const auto why = check_key(key))
      return absl::InvalidArgumentError(compat::to_plain(why).text);
    return api_target{fronts[shard_of(key, fronts.size())], prefix_of_request(key)};
  };
  TROUPE_TRY(add_public_messages(
      program.description(),
      {.key_name = "key", .find = find, .refuse = other_programs::refuser_of(host, to)}, to));
  for (const auto id : program.type_ids())
    if (const auto& collection = program.at(id).collection)
      TROUPE_TRY(add_collection(program, *collection, shards, to));
  return absl::OkStatus();
}

}  // namespace troupe::entity_detail
