// Keeps the SESSION ids of different users apart, although the machine knows no users.
//
// The first user of an id owns it, and its commands carry the id unchanged. So a retry finds its
// session also if the first try went through a node without users. For
// every other user the id is replaced by a hash of both, in a range that no user can name.
//
// The owner is recorded by a claim: sequence 1 of another session in that range, whose command
// returns the user. The machine answers every later claim with the first answer. A write takes up
// to three proposals:
//
//   claiming     claims for the ids whose owners this connection does not know
//   writing      the commands, then the claims again: these confirm the owners, and make the
//                machine forget a record only after the sessions that it protects
//   registering  claims for the ids from SESSION NEW, before the client learns them
//
// For one connection, and one write at a time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "proto/frames.h"

namespace troupe::redis {

class session_owners {
 public:
  enum class stage : uint8_t { idle, claiming, writing, registering, done };

  // Takes over a write if it has sessions, and replaces `commands` with the first proposal.
  void begin(std::string_view user, uint64_t ticket, frames& commands);
  stage at() const { return write_.at; }
  bool handles(uint64_t ticket) const { return at() != stage::idle && ticket == write_.ticket; }
  uint64_t ticket() const { return write_.ticket; }

  // The replies to the last proposal. After an error the write has failed: with kUnknown it may
  // have taken effect.
  absl::Status on_results(frames_view replies);
  // The next proposal, once; else nothing.
  frames take_proposal() { return std::exchange(write_.proposal, {}); }
  // Ends the write. Returns the replies to its commands if it got beyond `writing`.
  frames finish();

  // Call it every second or so: an id that the machine has forgotten may get another owner.
  void expire() { expired_ = true; }

 private:
  struct write {
    stage at = stage::idle;
    uint64_t ticket = 0;
    std::vector<std::string> ids;
    frames commands, proposal, replies;
  };

  void propose_claims();
  void propose_commands();
  absl::Status on_claimed(frames_view replies);
  absl::Status on_written(frames_view replies);
  bool names_user(std::string_view reply) const;
  std::string id_in_machine(std::string_view id) const;

  write write_;
  std::string user_;                               // a hash of the name
  std::map<std::string, bool, std::less<>> owns_;  // by id
  bool expired_ = false;
};

}  // namespace troupe::redis
