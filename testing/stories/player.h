// Plays a story: carries out its commands with a cluster of real actors in virtual time, and writes
// down what comes of each.
//
// Nothing is left to chance: every message takes a millisecond, disks take no time, and all
// election timeouts are the same. The story says whose runs out first; the others start no
// election.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "testing/scenes/stage.h"
#include "testing/stories/facts.h"
#include "testing/stories/trace.h"

namespace troupe::sim::story {

// The story with the traces of this run. `seed` decides in which order actors run that could run at
// the same time. An error where a command is none, and where a rule of Raft was broken.
absl::StatusOr<std::string> play(absl::string_view story, uint64_t seed);

class player {
 public:
  explicit player(uint64_t seed) : seed_(seed) {}
  ~player();

  // The trace of one command: until all is quiet after it.
  absl::StatusOr<std::string> carry_out(absl::string_view text);

  // -- for commands -----------------------------------------------------------------------------

  cluster& nodes() { return stage_->nodes(); }
  network& net() { return stage_->net(); }

  // A new cluster of the first nodes, and others beside it that know nobody.
  void open(const std::vector<node_id>& members, const std::vector<node_id>& others);
  // One that has a leader. The story begins when it is quiet.
  void begin_in_the_middle(node_id leader, std::vector<node_id> followers,
                           const std::vector<node_id>& others);
  // From now on only these start elections. Waits until one of them leads, or for a second.
  void time_out_first(const std::vector<node_id>& who);
  void start(node_id id);
  void wipe(node_id id);
  void wait(duration d);

  void write(node_id at);
  void read(node_id at, read_mode mode);
  // An operator asks whoever leads.
  void order(admin_command what);
  void change_members(core::member_change::kind what, const std::vector<node_id>& who);
  void show_logs();

 private:
  void see(node_id from, node_id to, const caf::message& m);
  void look();
  bool run_until(const std::function<bool()>& done, duration limit);
  void settle();
  void tell_whether_to_campaign(node_id id);
  std::vector<node_id> leaders() const;
  template <class Reply>
  void await(const pending<Reply>& answer);

  uint64_t seed_;
  std::unique_ptr<stage> stage_;
  std::unique_ptr<facts> facts_;
  trace trace_;
  instant seen_;  // whatever happened until then is in the trace
  std::vector<node_id> candidates_;
};

}  // namespace troupe::sim::story
