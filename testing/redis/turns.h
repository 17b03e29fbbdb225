// Clients that wait for elements of a list get them in the order in which their first asks came in
// the log, whatever nodes they are at. All of it follows from the log and the lines
// (kv/engine/lines.h) that it leads to.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "tools/node/kv/engine/lines.h"

namespace troupe::sim {

class turns {
 public:
  explicit turns(std::function<void(const std::string&)> complaint)
      : complaint_(std::move(complaint)) {}

  // Called for each command in order, when the first node has applied it. `length` is that of the
  // list at a key.
  void on_applied(log_index at, log_time now, std::string_view command, std::string_view reply,
                  const kv::lines& standing,
                  const std::function<size_t(const std::string& key)>& length);

 private:
  struct wait {
    log_index since;
    log_time asked;
    std::string key;
  };

  // A client lost its place, or got another one.
  void judge_loss(uint64_t client, const wait& w, log_time now) const;

  std::function<void(const std::string&)> complaint_;
  std::map<uint64_t, wait> all_;
};

}  // namespace troupe::sim
