#include "actors/programs/api/other_programs.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "actors/hosts/admin_threads.h"
#include "actors/hosts/client/ask_any_server.h"
#include "actors/hosts/host_vitals.h"
#include "actors/programs/api/json_message.h"

namespace troupe {
namespace {

// A member that is down delays a refusal by this much.
constexpr std::chrono::milliseconds member_timeout(500);
// The members are not asked again for so long.
constexpr std::chrono::milliseconds answer_lifetime(500);

api_refuser refuser_with(caf::actor_system& system, other_programs::descriptions own,
                         std::function<other_programs::survey()> find) {
  return std::bind_front(&other_programs::refuse,
                         std::make_shared<other_programs>(system, std::move(own), std::move(find)));
}

other_programs::survey ask_members(const peer_actor& server) {
  const auto status_of = [&](node_id id) {
    return ask_any_server<status>(
        server.home_system(), [&] { return std::vector{server}; }, status_request{id},
        member_timeout, member_timeout, [](const status& /*any*/) { return true; });
  };
  other_programs::survey found;
  const auto own = status_of({}).value_or(status());
  for (const auto& [id, member] : own.members.nodes()) {
    auto& described = found[id];
    if (const auto other = status_of(id))
      described.emplace().emplace("", other->machine.description);
  }
  return found;
}

other_programs::survey ask_hosts(const planning::host_parts& host) {
  other_programs::survey found;
  auto admin = host.admin(member_timeout);
  for (const auto& [id, reply] : admin.look_for(only_programs).replies) {
    auto& described = found[id].emplace();
    for (const auto& kind : reply.kinds()) described.emplace(kind.name(), kind.description());
  }
  for (const auto& [id, address] : admin.known()) found.try_emplace(id);
  return found;
}

std::vector<codec::protobuf_schema> protobuf_in(const std::string& bytes) {
  std::vector<codec::protobuf_schema> found;
  for (const auto& t : codec::schema::parse(bytes).value_or(codec::schema()).types)
    if (!t.message.empty()) found.push_back(t.message);
  return found;
}

}  // namespace

api_refuser other_programs::refuser_of(const group_host& host, api_port& port) {
  return port.share_refuser([&] {
    const auto& parts = host_vitals::parts_of(host);
    descriptions own;
    for (const auto& kind : parts.replicas->kinds()) own.emplace(kind.name, kind.description);
    return refuser_with(host.system(), std::move(own), std::bind_front(ask_hosts, parts));
  });
}

api_refuser other_programs::refuser_of(const raft& node, const std::string& description,
                                       api_port& port) {
  return port.share_refuser([&] {
    return refuser_with(node.server().home_system(), {{"", description}},
                        std::bind_front(ask_members, node.server()));
  });
}

void other_programs::refuse(const api_request& request, http::reply refusal,
                            http::responder respond) {
  constexpr size_t max_waiting_bytes = 16 << 20, bytes_of_head = 32 << 10;
  const auto bytes = request.body.size() + (request.query.empty() ? 1024 : bytes_of_head);
  std::unique_lock lock(mutex_);
  const bool is_alone = clock::now() < is_alone_until_;
  const auto answer = [self = shared_from_this()] { self->answer_all(); };
  if (!is_alone && !is_answering_)
    is_answering_ = detail::admin_threads::real()->launch(system_, "troupe.programs", answer).ok();
  if (is_alone || !is_answering_ || waiting_bytes_ + bytes > max_waiting_bytes) {
    lock.unlock();
    return respond(is_alone ? std::move(refusal) : api_error(503, "the host is busy"));
  }
  waiting_bytes_ += bytes;
  waiting_.push_back({std::string(request.type), std::string(request.message),
                      std::string(request.body), request.query, std::move(refusal),
                      std::move(respond)});
}

void other_programs::answer_all() {
  for (;;) {
    if (clock::now() >= known_until_) {
      known_ = find_known();
      known_until_ = clock::now() + answer_lifetime;
    }
    std::unique_lock lock(mutex_);
    if (known_.empty()) is_alone_until_ = known_until_;
    auto requests = std::exchange(waiting_, {});
    waiting_bytes_ = 0;
    is_answering_ = !requests.empty();
    if (requests.empty()) return;
    lock.unlock();
    for (auto& r : requests)
      r.respond(
          is_known(r)
              ? api_error(503,
                          "the hosts run different programs, and only another takes this request")
              : std::move(r.refusal));
  }
}

// A member that is down still has its program. A host that has just started with a stricter program
// has no connections yet, and must not conclude that it is alone.
void other_programs::survey_members() {
  constexpr std::chrono::milliseconds time_to_connect(5000), pause(50);
  const auto has_answered = [](const auto& member) { return member.second.has_value(); };
  for (;;) {
    auto members = find_();
    for (auto& [id, described] : members)
      if (!described) described = std::move(members_[id]);
    members_ = std::move(members);
    if (std::ranges::all_of(members_, has_answered) || clock::now() >= started_ + time_to_connect)
      return;
    std::this_thread::sleep_for(pause);
  }
}

// Hosts may have different kinds for good, so only those of this host count.
other_programs::known_messages other_programs::find_known() {
  survey_members();
  descriptions all;
  for (const auto& [id, described] : members_)
    if (described) all.insert(described->begin(), described->end());
  known_messages found;
  for (const auto& other : all) {
    const auto own = own_.lower_bound({other.first, ""});
    if (own == own_.end() || own->first != other.first || *own == other) continue;
    const auto theirs = program_types::parse(other.second),
               ours = program_types::parse(own->second);
    if (theirs && theirs->public_forms && ours) add_messages(other.first, *ours, *theirs, found);
  }
  return found;
}

void other_programs::add_messages(const std::string& kind, const program_types& own,
                                  const program_types& other, known_messages& into) {
  const bool is_keyed = !other.keyed.empty();
  for (const auto& [id, form] : other.public_forms.value()) {
    const auto* type = other.find_handled(id);
    const auto whole = codec::schema::parse(type != nullptr ? type->schema : "");
    if (!whole || (is_keyed && whole->root().parts.empty()) || other.retired.contains(id)) continue;
    const known_message known{
        request_schema(*whole, form, is_keyed), form,
        own.find(id) != nullptr && protobuf_in(type->schema) != protobuf_in(own.find(id)->schema)};
    for (const auto& type_name : type_names_in_paths(other, form, is_keyed ? "" : kind))
      for (const auto& name : form.message_names)
        into.emplace(std::pair(type_name, codec::without_namespace(name)), known);
  }
}

// Only a program's own Protobuf classes can read their JSON, so other ones may take any request.
bool other_programs::is_known(const waiting_request& r) const {
  const auto [first, end] = known_.equal_range({r.type, r.message});
  const bool lacks_path = r.refusal.content.status == 404;
  return std::any_of(first, end, [&](const auto& entry) {
    const auto& known = entry.second;
    return lacks_path || known.has_other_protobuf ||
           read_request(known.schema, known.form, {.body = r.body, .query = r.query}).ok();
  });
}

}  // namespace troupe
