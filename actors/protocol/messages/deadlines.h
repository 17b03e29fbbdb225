// The deadlines of an actor's requests, which it sends with `caf::infinite`. CAF's own wake the
// clock's thread twice for each request.
#pragma once

#include <algorithm>
#include <vector>

#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/patience.h"

namespace troupe {

class deadlines {
 public:
  // `response`: what id() of the request's handle says.
  template <class Self>
  void add(Self* self, caf::message_id response, instant until) {
    open_.push_back({response, until});
    late_.set_by(self, until);
  }
  // The request was answered.
  void remove(caf::message_id response) {
    std::erase_if(open_, [&](const one& r) { return r.response == response; });
  }

  // Ends the requests that are late: each gets an error for its answer.
  template <class Self>
  void on_tick(Self* self, const tick& t) {
    if (!late_.on_tick(self, t)) return;
    const auto now = self->clock().now();
    std::erase_if(open_, [&](const one& r) {
      const bool late = r.until <= now;
      if (late) give_up(self, r.response);
      return late;
    });
    for (const one& r : open_) late_.set_by(self, r.until);
  }

 private:
  struct one {
    caf::message_id response;
    instant until;
  };

  std::vector<one> open_;
  alarm late_;
};

}  // namespace troupe
