// Turns the commands that were proposed to a shard into outcomes, one entry for each.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/entities/leader/incoming_calls.h"
#include "actors/entities/leader/outcome_maker.h"

namespace troupe::entity_detail {

// The commands have passed the command_filter. Each function returns the command's result, and
// leaves its steps in the outcome_maker. `to_own` converts the messages of the command's envelope.
class evaluation {
 public:
  evaluation(outcome_maker& maker, incoming_calls& incoming, const idempotency_table& keys)
      : maker_(maker), incoming_(incoming), keys_(keys) {}

  std::string request(const message_entry& entry, const translator& to_own);
  std::string idempotent(std::string_view payload, uint64_t window_ms, const translator& to_own);
  // `answer` is the envelope's result, to which it adds those of the calls.
  std::string calls(const types_envelope& batch, const translator& to_own, types_envelope answer);
  std::string responses(const types_envelope& batch, const translator& to_own);
  std::string refuse_calls(const calls_to_refuse& asked);
  // Drops the failing event or call with this id, or without an id makes all of them due.
  std::string end_failures(std::optional<uint64_t> dropped);

  // A command that pauses the calls, or ends the pause, is logged as it is.
  void on_pause(bool pauses) { pauses_calls_ = pauses; }
  void on_request_logged(size_t bytes) { request_bytes_ += bytes; }

 private:
  const shard_draft& draft() const { return maker_.draft(); }
  std::optional<addressed_message> address(std::optional<message_entry> entry,
                                           const translator& to_own);
  const std::pair<const uint64_t, std::string>* oldest_call(const std::string& target);
  std::optional<std::string> obstacle_to_calls(uint64_t caller) const;
  std::optional<std::string> earlier_result(uint64_t caller, uint64_t id) const;
  handled_message handle_request(const addressed_message& m);
  void note_if_set_aside(uint64_t id, std::string_view call);

  outcome_maker& maker_;
  incoming_calls& incoming_;
  const idempotency_table& keys_;
  std::set<idempotency_table::key_hash> new_keys_;
  std::string converted_;  // the body of the last addressed message, if it was converted
  bool pauses_calls_ = draft().store().asked().pauses_calls();
  size_t request_bytes_ = 0;
  std::set<entity_id> postponed_;
  // By caller and id. The caller_table learns them only when the outcomes are applied.
  std::map<std::pair<uint64_t, uint64_t>, std::string> call_results_;
  std::map<std::string, uint64_t> finished_;  // the last call with a response, by target
};

}  // namespace troupe::entity_detail
