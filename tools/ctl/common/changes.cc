#include "tools/ctl/common/changes.h"

#include <mutex>
#include <utility>
#include <variant>

#include "troupe/proto/host.pb.h"

namespace troupe::tools {
namespace {

struct noted_steps {
  std::mutex mutex;
  bool have_earlier_changed = false, has_last_changed = false;
};

noted_steps& steps_of_this_run() {
  static noted_steps steps;
  return steps;
}

bool may_have_taken_effect(const auto& answer) {
  return !answer || answer->code == raft_errc::none || answer->code == raft_errc::outcome_unknown;
}

// A host says whether an order has changed it, also after an error.
bool may_have_changed_host(const host_command& command, const std::optional<admin_reply>& answer) {
  proto::HostRequest request;
  if (request.ParseFromString(command.bytes) && (request.has_list() || request.has_catalog()))
    return false;
  proto::HostReply reply;
  const bool tells = answer && reply.ParseFromString(answer->bytes) && reply.has_changed();
  return tells ? reply.changed() : may_have_taken_effect(answer);
}

}  // namespace

void note_step(bool may_have_changed) {
  auto& steps = steps_of_this_run();
  const std::lock_guard lock(steps.mutex);
  steps.have_earlier_changed |= std::exchange(steps.has_last_changed, may_have_changed);
}

void discount_last_step() {
  auto& steps = steps_of_this_run();
  const std::lock_guard lock(steps.mutex);
  steps.has_last_changed = false;
}

bool may_have_changed_anything() {
  auto& steps = steps_of_this_run();
  const std::lock_guard lock(steps.mutex);
  return steps.have_earlier_changed || steps.has_last_changed;
}

bool may_have_changed(const propose& /*m*/, const std::optional<outcome>& answer) {
  return may_have_taken_effect(answer);
}

bool may_have_changed(const admin_request& m, const std::optional<admin_reply>& answer) {
  if (const auto* command = std::get_if<host_command>(&m.command))
    return may_have_changed_host(*command, answer);
  // Nodes take snapshots and digests by themselves too, and neither changes their state.
  if (std::holds_alternative<snapshot_now>(m.command) ||
      std::holds_alternative<check_states>(m.command))
    return false;
  if (!answer || may_have_taken_effect(answer)) return true;
  // With these codes a change of members has begun, and `at` is the last step that it has written.
  return std::holds_alternative<change_members>(m.command) && answer->at &&
         (answer->code == raft_errc::dropped || answer->code == raft_errc::not_ready);
}

}  // namespace troupe::tools
