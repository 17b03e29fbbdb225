// Lets a leader that has lost its state send entries that it has purged. Such a leader has no
// snapshot for a member that is behind the beginning of its log, and that member may have the only
// state. So the leader fetches the entries in between from any members, learners too, and appends
// them there. The member applies them, and then has a snapshot for state_repairer.
//
// These are the entries that the leader's log once had. The id of the last purged entry names one
// batch for ever (thesis 3.5), and each batch has the checksum of the one before it. So the relay
// first goes backwards, keeping one name for each piece, until it meets the member's log. Then it
// fetches each piece again and sends it. All these entries are committed already, so the
// answers count towards no quorum.
//
// Part of the server actor.
#pragma once

#include <optional>
#include <vector>

#include "actors/protocol/server/growing_timeout.h"
#include "actors/protocol/server/own_leader.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class log_relay : server_part {
 public:
  log_relay(const server_part& base, const own_leader& leader);

  // Makes one attempt, if this node leads and none is in progress. Any failure ends it, and the
  // next one continues from what the member has by then.
  void begin();
  void cancel();

 private:
  // From a member's status.
  struct member_log {
    contact member;
    log_index purged, committed, last;
    bool has_state = false;
  };
  // An attempt has one request in flight, once it has the statuses.
  struct attempt {
    vote leader;
    log_id goal = {};  // the last entry that this node has purged
    size_t unanswered = 0;
    std::vector<member_log> logs = {};           // the receiver's is the first
    std::vector<storage::batch_name> ends = {};  // of the pieces to send; the next one is the last
    std::optional<log_id> reached = {};          // the receiver is known to have this entry
    bool cancelled = false;

    const member_log& receiver() const { return logs.front(); }
  };

  void ask_for_statuses(const log_id& goal);
  void on_status(const contact& from, const status& s);
  bool choose_receiver();
  bool is_current() const;
  void continue_attempt();
  void ask_for_id(log_index purged);
  void fetch(size_t source);
  void on_fetched(size_t source, const std::vector<batch_ptr>& batches);
  void on_reached(const log_id& last);
  template <class Handler>
  void append(const log_id& previous, std::vector<batch_ptr> batches, Handler on_reply);

  const own_leader& leader_;
  std::optional<attempt> attempt_;
  size_t attempts_ = 0;  // members with a state take turns, since one of them may always refuse
  growing_timeout timeout_;
};

}  // namespace troupe
