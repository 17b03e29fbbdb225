// The first leader of a cluster holds commands back until all founders have said which versions
// they support, or for one election timeout. So a new log begins with the newest versions.
//
// Part of the leader actor.
#pragma once

#include <utility>

#include "actors/core/versions.h"
#include "actors/protocol/leader/leader_part.h"
#include "actors/protocol/leader/member_keeper.h"
#include "actors/protocol/messages/alarm.h"

namespace troupe {

class founder_wait : leader_part {
 public:
  founder_wait(leader_part part, core::version_offers& offers, member_keeper& members)
      : leader_part(std::move(part)), offers_(offers), members_(members) {
    if (is_on_) deadline_.set(self_, now() + timing().election_timeout_max);
  }

  bool is_on() const { return is_on_; }

  // These two return true when the wait has just ended. Call the first after each answer and
  // commit.
  bool on_progress() {
    if (!is_on_ || (deadline_.armed() && !have_all_answered())) return false;
    members_.tend();
    // The version is raised when the last membership is committed, which leads here again.
    if (members_.may_raise_version() && !protocol_.settled()) return false;
    deadline_.cancel();
    is_on_ = false;
    return true;
  }
  bool on_tick(const tick& t) {
    if (!deadline_.on_tick(self_, t)) return false;
    offers_.skip_silent_founders();
    return on_progress();
  }

 private:
  bool have_all_answered() const {
    return offers_.common_cluster_version(protocol_.members(), now()) != cluster_version::none;
  }

  core::version_offers& offers_;
  member_keeper& members_;
  bool is_on_ = protocol_.is_first() && protocol_.members().nodes().size() > 1;
  alarm deadline_;
};

}  // namespace troupe
