// The reasons why something was not done, as values that can travel between nodes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <caf/error.hpp>

namespace troupe {

// The numbers are part of the wire format: only add.
enum class raft_errc : uint8_t {
  none = 0,
  // -- refused before the log: nothing happened, a client may try again --
  not_leader = 1,    // ask the leader that the answer names, if any
  busy = 2,          // a bound on what is under way was reached
  too_large = 3,     // larger than one batch may be; trying again does not help
  quorum_lost = 10,  // the leader does not reach a write quorum
  read_only = 18,    // too many disks are full; reads are answered
  // -- it was in the log --
  dropped = 4,          // certainly not done: another order replaced it, or it was aborted
  outcome_unknown = 5,  // it may or may not take effect
  // -- between the actors of a node and between nodes --
  fenced = 6,          // the log store has a greater vote
  storage_failed = 7,  // the disk failed or is full: the node acknowledges nothing any more
  unreachable = 8,     // no connection to the peer
  deposed = 9,         // another leader was elected
  shutting_down = 11,
  not_allowed = 12,  // not possible in the state that the node or the cluster is in
  invalid = 13,      // the request makes no sense
  // -- administration, nothing was changed --
  change_in_progress = 14,   // another change of the membership is not finished
  not_ready = 15,            // a node that should vote or lead is not caught up or not reachable
  precondition_failed = 16,  // the cluster is not in the state that the caller asked for
  // -- the node --
  machine_failed = 17,  // the user's state machine threw, and its node ends
  purged = 19,          // the log no longer has the entry
};
inline constexpr raft_errc last_raft_errc = raft_errc::purged;  // the greatest

// One or two plain words, for logs and error texts.
std::string_view to_string(raft_errc code);

// The code as a CAF error of category "raft" (runtime/compat/errors.h). It has a text, by default
// that of the code, so that programs without Troupe can print it.
caf::error make_error(raft_errc code);
caf::error make_error(raft_errc code, std::string text);
// "raft: outcome unknown" for such an error, and any other as CAF prints it.
std::string to_text(const caf::error& error);
// Lets the actor system of CAF 0.17 render them like that.
void add_error_texts(caf::actor_system_config& config);
bool is_raft_error(const caf::error& error);
// The code in a CAF error of category "raft"; `otherwise` for any other error.
raft_errc code_of(const caf::error& error, raft_errc otherwise);
bool operator==(const caf::error& error, raft_errc code);

}  // namespace troupe
