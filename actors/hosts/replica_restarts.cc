#include "actors/hosts/replica_restarts.h"

#include "proto/trace.h"
#include "proto/trace_subject.h"
#include "storage/env/errors.h"

namespace troupe {

void replica_restarts::watch() {
  for (const auto& name : replicas_.take_changed()) {
    const auto r = replicas_.find(name);
    if (!r || r->record.erased()) {
      failed_.erase(name);
    } else if (r->node.ok()) {
      if (servers_.emplace(r->node->server().address(), name).second)
        self_->monitor(r->node->server());
    } else if (!storage::is_final(r->node.status())) {
      on_failure(name);
    }
  }
}

void replica_restarts::on_down(const caf::actor_addr& server) {
  const auto gone = servers_.extract(server);
  const auto r = gone ? replicas_.find(gone.mapped()) : std::nullopt;
  if (r && r->node.ok() && r->has_failed() && !r->node->metrics().is_program_refused)
    on_failure(gone.mapped());
}

void replica_restarts::on_failure(const std::string& name) {
  auto& known = failed_[name];
  if (now() > known.last + 2 * max_pause) known.pause.reset();
  known.last = now();
  known.restart_at = now() + known.pause.next();
  next_.set_by(self_, *known.restart_at);
}

void replica_restarts::on_tick(const tick& t) {
  if (!next_.on_tick(self_, t)) return;
  for (auto& [name, known] : failed_) {
    if (known.restart_at && *known.restart_at <= now()) {
      known.restart_at.reset();
      const trace::subject of(name);
      if (const auto status = replicas_.restart(name); !status.ok())
        TROUPE_EVENT(warn) << "the replica cannot start again: " << status.message();
    }
    if (known.restart_at) next_.set_by(self_, *known.restart_at);
  }
  watch();
}

}  // namespace troupe
