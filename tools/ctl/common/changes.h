// Whether this run of ctl may have changed something, which decides its exit code (command.h).
// remote_node notes every request here, so no command has to.
#pragma once

#include <optional>

#include "actors/protocol/messages/interfaces.h"

namespace troupe::tools {

// Thread safe.
void note_step(bool may_have_changed);
// For a request that was committed, but whose result shows that it had no effect. Earlier steps
// still count, also earlier attempts of the same request.
void discount_last_step();
bool may_have_changed_anything();

// An empty optional is no answer in time. There is no default, so a new request needs a decision.
bool may_have_changed(const propose& m, const std::optional<outcome>& answer);
bool may_have_changed(const admin_request& m, const std::optional<admin_reply>& answer);
bool may_have_changed(const initialize& /*m*/, const auto& /*answer*/) { return true; }
bool may_have_changed(const read& /*m*/, const auto& /*answer*/) { return false; }
bool may_have_changed(const status_request& /*m*/, const auto& /*answer*/) { return false; }
bool may_have_changed(const backup_request& /*m*/, const auto& /*answer*/) { return false; }

}  // namespace troupe::tools
