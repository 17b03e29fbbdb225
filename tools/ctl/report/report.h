// What ctl prints: a node's status for people, and the results of commands.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/protocol/messages/messages.h"

namespace troupe::tools {

std::string status_text(const status& s);
// What a node does with snapshots now, as in "makes a snapshot, 40 % of 1024 MiB".
std::vector<std::string> snapshots_under_way(const status& s);
// What is wrong with its time, in the same form.
std::vector<std::string> clock_problems(const status& s);
// One line for each node, and one with the quorums. If `s` is the leader's status, the lines say
// how many entries each node lacks. `notes` are added to the lines of their nodes.
std::string members_text(const status& s, const std::map<node_id, std::string>& notes = {});

// A parsed RESP2 reply of the key-value machine.
struct result {
  enum class kind { text, number, nil, error };
  kind what = kind::error;
  std::string text;
  int64_t number = 0;
};
result parse_result(std::string_view reply);

std::string result_text(const result& r);
std::string result_json(const result& r);

// What was counted of the clients' commands, or of their keys (tools/node/kv/engine/busiest.h).
struct busiest {
  int64_t counted = 0;
  std::vector<std::pair<std::string, int64_t>> names;  // and how often each came
};
// Nothing when the bytes cannot be read.
std::optional<busiest> parse_busiest(std::string_view told);

std::string busiest_text(const busiest& commands, const busiest& keys);
std::string busiest_json(const busiest& commands, const busiest& keys);

}  // namespace troupe::tools
