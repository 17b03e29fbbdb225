#include "actors/programs/api/public_messages.h"

#include <map>
#include <mutex>

#include "actors/hosts/host_vitals.h"
#include "actors/hosts/kind_monitor.h"
#include "actors/programs/api/json_message.h"
#include "actors/protocol/edge/weak_handle.h"
#include "actors/runtime/strands.h"
#include "storage/try.h"

namespace troupe {
namespace {

http::reply refusal_of_request(const absl::Status& why) {
  const std::string text(why.message());
  if (absl::IsNotFound(why)) return api_error(404, text);
  if (absl::IsUnavailable(why)) return api_error(503, text);
  return api_error(absl::IsResourceExhausted(why) ? 413 : 400, text);
}

api_call call_with_json(const std::shared_ptr<const json_message>& message,
                        const std::shared_ptr<const api_routing>& routing,
                        const api_request& request, http::responder respond) {
  auto target = routing->find(request.key);
  const auto value = target.ok() ? message->read(request) : target.status();
  if (target.ok() && absl::IsInvalidArgument(value.status())) {
    routing->refuse(request, refusal_of_request(value.status()), std::move(respond));
    return {};
  }
  auto entry = value.ok() ? message->entry_for(target->prefix, *value) : value.status();
  if (!entry.ok()) {
    respond(refusal_of_request(entry.status()));
    return {};
  }
  return call_with_entry(message, *std::move(target), *std::move(entry), request,
                         std::move(respond));
}

// Only a group in the host's catalog gets a front, so callers cannot make it start any number.
struct group_fronts {
  absl::StatusOr<api_target> operator()(const std::string& group) {
    const auto running = host.lock();
    if (!running) return absl::UnavailableError("the host is stopping");
    const auto exists = [&](const std::string& name) {
      const auto known = host_vitals::parts_of(*running).replicas->find(name);
      return known && known->record.state() != proto::Group::REMOVED &&
             known->record.kind() == kind;
    };
    if (!exists(group))
      return absl::NotFoundError("this host knows no such group of the kind " + kind);
    const std::lock_guard lock(*mutex);
    if (fronts.size() > 2 * after_last_sweep) {
      std::erase_if(fronts, [&](const auto& named) { return !exists(named.first); });
      after_last_sweep = fronts.size();
    }
    if (!fronts.contains(group)) {
      const runtime::strand_scope scope(
          runtime::strand_of_group(group, runtime::strands_of(running->system())));
      fronts.try_emplace(group, program,
                         front_options_for(*running, group, running->request_timeout()));
    }
    return api_target{fronts.at(group)};
  }

  const actor_description& program;
  weak_handle<group_host> host;
  std::string kind;
  std::shared_ptr<std::mutex> mutex = std::make_shared<std::mutex>();
  std::map<std::string, encoded_front> fronts = {};
  size_t after_last_sweep = 0;
};

}  // namespace

absl::Status add_public_messages(const actor_description& program, api_routing routing,
                                 api_port& to) {
  const auto shared = std::make_shared<const api_routing>(std::move(routing));
  for (const auto& m : program.public_messages) {
    const auto message = std::make_shared<const json_message>(program, m);
    auto operation = message->describe(shared->kind, shared->key_name);
    operation.call = std::bind_front(call_with_json, message, shared);
    TROUPE_TRY(to.add(std::move(operation)));
  }
  return absl::OkStatus();
}

absl::Status add_public_messages_of_groups(const actor_description& program, const group_host& host,
                                           const std::string& kind, api_port& to) {
  return add_public_messages(program,
                             {kind, "group", group_fronts{program, weak_handle(host), kind},
                              other_programs::refuser_of(host, to)},
                             to);
}

front::options front_options_for(const group_host& host, const std::string& group,
                                 duration timeout) {
  const auto find_servers = host.servers_of(group);
  request_queue::observer count;
  if (const auto monitor = host_vitals::monitor_of(host))
    count = std::bind_front(&kind_monitor::count_request, monitor);
  return {.servers = find_servers(),
          .timeout = timeout,
          .attempt_timeout = front::attempt_timeout(host.config().timing),
          .partner = caf::actor_cast<caf::actor>(host.server()),
          .find_servers = find_servers,
          .is_of_host = true,
          .on_response = count};
}

}  // namespace troupe
