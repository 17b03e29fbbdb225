// The spans of a sampled write at the leader. They travel with its claim, and fail if that is
// dropped.
#pragma once

#include "actors/protocol/board/tracer.h"
#include "actors/protocol/leader/proposals.h"

namespace troupe::write_spans {

inline void on_arrived(const tracer& t, const propose& m, claim& c) {
  c.span = t.begin("raft.write", m.trace);
  if (!c.span) return;
  c.span->set("raft.commands", c.count);
  c.stage = t.begin("raft.batch", c.span->context());
}

inline void on_sealed(tracer& t, claimed_batch& b) {
  for (auto& c : b.claims) {
    if (!c.span) continue;
    c.stage->set("raft.batch.commands", b.what->count());
    finish(c.stage);
    c.stage = t.begin("raft.commit", c.span->context());
    c.stage->set("raft.index", b.what->last_index().value);
    t.note({b.what->last(), c.span->context()});
  }
}

inline void on_committed(claimed_batch& b) {
  for (auto& c : b.claims) finish(c.stage);
}

}  // namespace troupe::write_spans
