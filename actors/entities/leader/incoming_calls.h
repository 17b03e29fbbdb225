// Handles the calls that reach a shard, for one evaluation.
//
// A call ends when it is handled, or with a refusal that reaches a handler of its sender. Otherwise
// the shard sets the call aside: it keeps the call and the later ones between the same two
// entities, and the calling shard goes on with the rest. The response then travels as a call of its
// own.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "actors/entities/leader/outcome_maker.h"
#include "actors/protocol/messages/errors.h"

namespace troupe::entity_detail {

// The result of a call that Troupe refuses, and not its handler.
std::string refusal_of_call(raft_errc code, const std::string& why);

class incoming_calls {
 public:
  explicit incoming_calls(outcome_maker& maker) : maker_(maker) {}

  struct answer {
    std::string result;    // for the calling shard
    bool is_taken = true;  // false: it must send the call again, and `result` says why
  };
  // `m` is a request or a late response. `may_respond_late` is what the calling shard allows.
  answer take(uint64_t id, const addressed_message& m, bool may_respond_late);

  // -- the calls that are set aside --
  void run_due();
  // These two are an operator's, and return how many calls they have found.
  uint64_t retry_all();
  uint64_t drop(uint64_t agenda_id);

 private:
  bool must_stay_behind(const set_aside_table::route& between) const;
  answer set_aside(uint64_t id, const addressed_message& m, const handled_message* failed);
  bool run_again(uint64_t agenda_id);
  void plan_attempt(uint64_t agenda_id, const addressed_message& m, const handled_message& failed,
                    const std::string& earlier_error);
  void admit_with_response(handled_message& h, const addressed_message& m,
                           std::optional<std::string> response);
  void finish(uint64_t agenda_id);

  outcome_maker& maker_;
  const shard_store& store_ = maker_.draft().store();
  const set_aside_table& table_ = store_.content().set_aside;
  // The table learns of these only when the outcomes are applied.
  std::set<set_aside_table::route> new_queues_;
  std::set<uint64_t> finished_;
};

}  // namespace troupe::entity_detail
