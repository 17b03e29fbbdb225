// What `ctl health` concludes from the answers of the members.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/protocol/messages/messages.h"

namespace troupe::tools {

struct survey {
  status view;  // of the leader if it answers, otherwise of the node that was asked
  std::optional<log_index> confirmed;  // by a leader with a quorum
  std::map<node_id, status> answers;   // of the members that gave one
};

struct health {
  enum class level { healthy, degraded, unavailable };

  level is = level::healthy;
  std::string summary;
  std::map<node_id, std::string> problems;  // such as "does not answer"
  // Only for hosts of groups: the problems of the groups, by name.
  std::optional<std::map<std::string, std::string>> groups = {};
};

// What is wrong with a follower that its leader describes by this word; null if nothing is.
const char* problem_of_follower(const std::string& state);

health assess(const survey& s);
// The summary, and a line for each problem.
std::string health_text(const health& h);
std::string health_json(const health& h);

}  // namespace troupe::tools
