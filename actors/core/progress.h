// What a leader knows of one follower's log, and what to send next (thesis 3.5; openraft's
// progress).
//
// There are three modes:
// - *Probing* looks for the last common entry with one request at a time.
// - *Streaming* keeps several requests in flight, each starting where the one before ends. The
//   window, which adapts to the path, says how many bytes. After a lost request, a conflict or
//   silence the leader probes again, from the last entry that is known to match. Such a probe
//   carries no entries: those that were sent may still arrive, and are sent again only when the
//   follower has answered.
// - *Snapshot* is for a follower that needs entries which the leader's log no longer has. The
//   follower gets only heartbeats until it has a snapshot.
#pragma once

#include <deque>
#include <optional>

#include "log_view.h"
#include "messages.h"
#include "window.h"

namespace troupe::core {

struct flow_limits {
  byte_count window = MiB(8);   // unacknowledged bytes to one follower, on any path
  byte_count request = MiB(1);  // the aim for one request; a larger batch goes alone
  size_t requests = 16;         // in flight with payload, and as many without
};

class progress {
 public:
  enum class mode { probing, streaming, snapshot };

  // `log`: the leader's log when its leadership began. Probing starts at its end.
  progress(log_view log, flow_limits limits);

  // The request to send now, if one may be sent. `previous` is the entry that the follower is asked
  // to have. `first` is the first index to send; send at most `most` bytes, but at least one batch.
  // With `most` = 0 send no batch.
  struct step {
    uint64_t ticket;
    log_id previous;
    log_index first;
    byte_count most;
  };
  // Whether `next()` may be called: the window has space, and no probe is under way.
  bool may_send() const;
  void set_window(byte_count window) { limits_.window = window; }
  log_index next_index() const { return next_.index.next(); }
  // The caller may leave the request empty when it has no batch at hand: then it is a probe.
  step next() const;
  // The same request, but from `first` ≤ step.first on. The common part of two logs may end inside
  // a batch, because the other log has other entries from there on; but batches are sent whole.
  step moved_back(const step& s, log_index first) const;
  // An empty request about the last entry that is known to match, or about the one that the search
  // has reached. It may be sent at any time.
  step heartbeat() const;
  // Whether a heartbeat may be sent early, to confirm the leadership or a commit soon.
  bool may_confirm() const;
  // `s` was sent and ends with `last` (== s.previous when empty).
  void sent(const step& s, const log_id& last, byte_count size, instant now);

  // Each ticket is answered exactly once, by one of these calls. Answers to requests from before
  // the last return to probing change nothing here; what they say of the follower is true all the
  // same, unless it has lost entries since. Then their tickets are forgotten.
  void on_matched(uint64_t ticket, const log_id& durable, instant now);
  void on_conflict(uint64_t ticket, const log_id& hint);
  // Returns whether probing began (again). A failed request without payload does not count while
  // payload is in flight: it may have waited behind that.
  bool on_failure(uint64_t ticket);
  // Call it from time to time. The oldest request with payload has failed when no payload was
  // answered for `rpc_timeout` and the time that its bytes may take; then this returns true. Its
  // answer may still arrive. The next request gets twice the time, since the follower's disk may be
  // slow.
  bool on_time(instant now, duration rpc_timeout);

  // When the request of `ticket` was sent: the lease counts from then (thesis 6.4.1). nullopt for a
  // ticket that was answered before.
  std::optional<instant> sent_at(uint64_t ticket) const;

  // The leader's log no longer has the entry that the follower needs next.
  void need_snapshot();
  // The follower has installed a snapshot up to `last`, an entry that was in the leader's log.
  void on_installed(const log_id& last);

  // The leader's log grew.
  void on_log_appended(leader_id leader, log_index last) { log_.append(leader, last); }

  mode how() const { return mode_; }
  // The last entry that the leader counts as durable at the follower. It falls only when the
  // follower answers a probe that it has less, because corruption took the end of its log.
  const log_id& matched() const { return matched_; }
  // The bytes that were sent and not answered. A later probe that is answered clears them too.
  byte_count in_flight() const { return in_flight_; }
  log_index last_index() const { return log_.last_index(); }

 private:
  struct flight {
    uint64_t ticket;
    uint64_t epoch;
    log_id previous;
    byte_count size;
    window::mark mark;
    bool over = false;  // it has arrived or is lost, and only its answer may still be under way
  };
  std::optional<flight> land(uint64_t ticket);
  const flight* oldest_payload() const;
  size_t count(bool with_payload) const;
  void stream();
  void restart(mode how, const log_id& previous);
  void probe_from(const log_id& previous);
  void forget_flights();
  void lose();

  log_view log_;
  flow_limits limits_;
  window window_;
  mode mode_ = mode::probing;
  bool bare_ = false;  // probes carry no entries
  log_id next_;        // the last entry that was sent, or that a probe asks about
  log_id common_;      // known to be in the follower's log, durable or not
  log_id matched_;
  uint64_t epoch_ = 1;  // grows with each return to probing
  uint64_t tickets_ = 0;
  std::deque<flight> flights_;
  byte_count in_flight_;
  instant answered_;      // when the newest answer to a payload came
  duration patience_{0};  // with payload, since one was late
};

}  // namespace troupe::core
