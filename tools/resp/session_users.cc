// What a session does only with users: it refuses runs whose rights were revoked while they waited,
// and takes writes with SESSION through their stages (session_owners.h).
#include <utility>

#include "tools/resp/session.h"

namespace troupe::resp {

void session::require(run& r, const required_rights& needs) {
  if (users_ == nullptr) return;
  if (!r.rights) r.rights = std::make_shared<permit>(client_.rights);
  r.rights->add(needs);
  r.bytes += needs.bytes();
  request_bytes_ += needs.bytes();
}

// Nothing of `r` is at the node. Returns whether it was refused: then it may be gone.
bool session::refuse_if_revoked(run& r, std::vector<action>& actions) {
  const auto why = r.rights ? r.rights->refusal_under(users_->get()) : "";
  if (why.empty()) return false;
  if (&r == &runs_.back() && std::exchange(patience_, {}).on()) actions.push_back(leave());
  fail(r, why);
  return true;
}

void session::propose_next_stage(std::vector<action>& actions) {
  auto commands = out_.owners.take_proposal();
  if (commands.empty()) return;
  run& r = at(out_.owners.ticket());
  if (out_.owners.at() == session_owners::stage::writing && refuse_if_revoked(r, actions))
    out_.owners.finish();
  else
    actions.push_back({.id = r.todo.id, .commands = std::move(commands), .most = r.granted});
}

bool session::on_stage_results(ticket id, frames_view replies) {
  if (const auto s = out_.owners.on_results(replies); !s.ok())
    return on_failure(id, absl::IsUnknown(s) ? failure::unknown : failure::malformed,
                      std::string(s.message()));
  return out_.owners.at() != session_owners::stage::done || on_results(id, out_.owners.finish());
}

bool session::on_stage_failure(ticket id, failure why, std::string_view detail) {
  const auto stage = out_.owners.at();
  const auto replies = out_.owners.finish();
  // The commands have run, and the first use of a new id claims it too.
  if (stage == session_owners::stage::registering) return on_results(id, replies);
  const bool not_sent = stage == session_owners::stage::claiming && why == failure::unknown;
  return on_failure(id, not_sent ? failure::no_leader : why, detail);
}

bool session::on_tick() {
  out_.owners.expire();
  return users_ != nullptr && !runs_.empty() && users_->get().get() != &client_.rights.all();
}

}  // namespace troupe::resp
