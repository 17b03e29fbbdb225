// One node of an exploration: the real objects of the core, connected as server and leader connect
// them. It is a value, and each step gives a new one.
//
// What only restricts the real actors is left out, so this node can do more than they can. It
// campaigns at any time that its lease allows, in any higher term, and steps down at any time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/core/acceptor.h"
#include "actors/core/candidacy.h"
#include "actors/core/leadership.h"
#include "actors/core/roster.h"
#include "testing/explore/fingerprint.h"
#include "testing/explore/setup.h"

namespace troupe::explore {

struct step;

class node {
 public:
  // `bounds` outlives it. Its log has only the entry `founding`.
  node(const setup& bounds, node_id id, const entry& founding);

  std::vector<step> own_steps() const;
  std::vector<step> steps_for(const message& m) const;
  // Whether this request can have no effect here, now or later, unless the disk is wiped.
  bool refuses_for_good(const message& m) const;
  // Nothing when the time has reached its bound.
  std::optional<step> after_a_lease() const;
  // Of all that can influence a later step.
  void add_to(fingerprint& f) const;

  node_id id() const { return voter_.id(); }
  const entries& log() const { return log_; }
  const vote& saved() const { return voter_.saved(); }
  bool leads() const { return leader_.has_value(); }
  log_index committed() const { return voter_.committed(); }
  bool reads_by_lease() const;
  bool is_damaged() const { return is_damaged_; }

 private:
  using outbox = std::vector<message>;
  template <class Change>
  void try_step(std::vector<step>& steps, const std::string& text, Change change) const;
  void add_leader_steps(std::vector<step>& steps) const;
  void add_campaigns(std::vector<step>& steps, const vote& handed_by) const;
  void add_snapshots(std::vector<step>& steps, const appends& all) const;
  void add_appends(std::vector<step>& steps, const appends& all) const;

  void start(core::acceptor::state on_disk, outbox& out);
  core::acceptor::state crash();
  void campaign(term in, const vote& handed_by, outbox& out);
  void on_vote_request(core::vote_request request, outbox& out);
  void lead_if_elected(outbox& out);
  void lead(outbox& out);
  void write(std::optional<core::membership> members, outbox& out);
  void on_commit(std::optional<log_index> committed, outbox& out);
  void step_down();
  void save_vote(const vote& wanted);
  void follow(const vote& leader);
  void flush_as_follower(outbox& out);
  void on_snapshot(const appends& all, size_t last, outbox& out);
  void on_append(const appends& all, const core::append_request& request, outbox& out);
  void write_as_follower(const appends& all, const core::accepted_append& accepted, outbox& out);
  core::append_request request_of(const appends& all, size_t from, size_t to) const;
  core::roster memberships() const;
  core::log_view view() const;

  const setup* setup_;
  instant now_;
  entries log_;                          // with the purged entries, which stand for the snapshot
  size_t purged_ = 0, flushed_ = 1;      // numbers of entries
  std::optional<acknowledgement> owed_;  // by a follower, after its flush
  core::acceptor voter_;
  vote leased_to_;  // the acceptor does not show it
  bool is_damaged_ = false;

  std::optional<core::candidacy> candidacy_;
  core::vote_request asked_;

  std::optional<core::leadership> leader_;
  bool has_resumed_ = false, has_asked_successor_ = false;
};

struct step {
  node next;
  std::vector<message> sent;
  std::string text;  // for a story
};

}  // namespace troupe::explore
