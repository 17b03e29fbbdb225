// What a voter that never campaigns does in place of an election. It may be the only node left with
// the last committed entries, and then refuses every candidate. So it gives its log to the voters
// that may lead and are behind, with its snapshot if they need that. One of them can then be
// elected.
//
// Part of the server actor.
#pragma once

#include <set>
#include <vector>

#include "actors/protocol/server/growing_timeout.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class log_donor : server_part {
 public:
  explicit log_donor(const server_part& base);

  // Begins a donation to each voter that has none under way. Any failure ends a donation, and the
  // next one continues from what the voter has by then.
  void begin();

 private:
  // It has one request in flight.
  struct donation {
    node_id to;
    log_id end;  // of this node's log
  };

  void append(const donation& d, const log_id& previous, std::vector<batch_ptr> batches);
  void send_entries_after(const donation& d, const log_id& previous);
  void send_snapshot(const donation& d, const backup_request& piece);
  template <class Request>
  Request request_for(const donation& d) const;
  template <class Reply>
  void ask(const donation& d, const auto& actor, auto request, auto on_reply);
  void finish(const donation& d) { receivers_.erase(d.to); }

  std::set<node_id> receivers_;
  growing_timeout timeout_;
};

}  // namespace troupe
