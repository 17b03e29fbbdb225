// Shows in a node's health that a courier has made no progress for a while.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "actors/raft.h"
#include "proto/trace.h"

namespace troupe {

class stall_report {
 public:
  explicit stall_report(raft& node) : node_(node) {}

  // An election or a restart ends sooner than this reports.
  void on_failure(const std::string& subject, const std::string& why, instant now) {
    constexpr std::chrono::seconds tolerated(2);
    auto& s = stalls_.try_emplace(subject, stall{now}).first->second;
    if (now < s.since + tolerated) return;
    const auto text = subject + " are not delivered: " + why;
    if (!std::exchange(s.is_reported, true))
      TROUPE_EVENT(warn) << "node " << node_.id() << ": " << text;
    node_.report_problem(text);
  }
  void on_progress(const std::string& subject) {
    if (const auto ended = stalls_.extract(subject); ended && ended.mapped().is_reported)
      node_.report_problem("");
  }
  void end_all() {
    while (!stalls_.empty()) on_progress(std::string(stalls_.begin()->first));
  }

 private:
  struct stall {
    instant since;
    bool is_reported = false;
  };

  raft& node_;
  std::map<std::string, stall> stalls_;
};

}  // namespace troupe
