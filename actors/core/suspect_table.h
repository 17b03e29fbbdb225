// The requests that have hung or crashed a member, and whether this node runs one.
#pragma once

#include <vector>

#include "actors/core/machine_reports.h"

namespace troupe::core {

class suspect_table {
 public:
  // A node repeats its report while the handler runs.
  static constexpr duration report_interval = std::chrono::seconds(1);
  // Longer than a client repeats a request, and short enough for a release that mends the handler.
  static constexpr duration lifetime = std::chrono::minutes(1);

  struct verdict {
    enum class action : uint8_t {
      run,
      wait,    // it still runs at another node
      doubt,   // it was running when two processes ended, perhaps by chance
      refuse,  // it has hung or crashed a node
    };

    action what = action::run;
    node_id harmed = {};
  };

  bool empty() const { return reports_.empty(); }
  void hear(const suspect& s, instant now);
  // A request waits while it runs at another node, and after a second so do all with its bytes.
  verdict judge(uint64_t fingerprint, request_id request, instant now);
  // Its handler has returned at some node, which refutes that it has ended a process. Returns
  // whether that was suspected.
  bool acquit(uint64_t fingerprint, instant now);

 private:
  struct report {
    suspect of;
    instant heard;
    bool is_repeated = false;

    bool is_running(instant now) const;
    // How many ends of a process count against the request.
    int kills(instant now) const;
  };

  std::vector<report> reports_;  // oldest first
};

}  // namespace troupe::core
