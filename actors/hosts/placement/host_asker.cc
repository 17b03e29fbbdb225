#include "actors/hosts/placement/host_asker.h"

#include <memory>

namespace troupe::planning {

bool host_asker::ask(node_id id, admin_request request,
                     const std::function<void(const admin_reply&)>& then) {
  const auto link = host_.reaches(id) ? host_.links->to(id, unknown_address(id)) : nullptr;
  if (!link) return false;
  const auto timeout = request.patience + host_.timing.election_timeout_max;
  self_->request(link->actor, timeout, std::move(request))
      .then([then](const admin_reply& reply) { then(reply); },
            [then](const caf::error&) {
              then({raft_errc::outcome_unknown, {}, {}, "no answer in time"});
            });
  return true;
}

// This host is reached for as long as the manager runs, so there is always an answer to wait for.
void host_asker::survey(host_ids ids, const std::string& name, duration timeout,
                        std::function<void(host_survey)> then) {
  struct open_survey {
    std::function<void(host_survey)> on_complete;
    host_survey found = {};
    size_t awaited = 0;
  };
  const auto open = std::make_shared<open_survey>(open_survey{std::move(then)});
  proto::HostRequest request;
  request.set_list(name);
  ids.insert(host_.id);
  for (const auto id : ids) {
    const auto on_reply = [open, id](const admin_reply& answer) {
      if (proto::HostReply reply; answer.code == raft_errc::none &&
                                  reply.ParseFromString(answer.bytes) && reply.id() == id.value)
        open->found.replies[id] = std::move(reply);
      if (--open->awaited == 0) open->on_complete(std::move(open->found));
    };
    if (ask(id, to_admin_request(request, timeout), on_reply)) ++open->awaited;
  }
}

}  // namespace troupe::planning
