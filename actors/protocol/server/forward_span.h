// The span of a sampled request that a node forwards to the leader.
//
// The server sends the request itself, so that no later one overtakes it, but in the name of an
// actor that passes the answers on to the client and so sees the span's end.
#pragma once

#include "actors/protocol/board/tracer.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/patience.h"
#include "caf/after.hpp"
#include "caf/event_based_actor.hpp"

namespace troupe {

inline caf::behavior forward_span(caf::event_based_actor* self, const route& client,
                                  const span_ptr& span, duration timeout) {
  lifetime::manage(self);
  lifetime::stop_at_exit(self);
  return {[=](const committed& m) { client.tell(self, m); },
          [=](outcome& o) {
            if (o.code == raft_errc::none) span->succeed();
            client.deliver(self, std::move(o));
            self->quit();
          },
          caf::after(bounded(timeout)) >> [self] { self->quit(); }};
}

}  // namespace troupe
