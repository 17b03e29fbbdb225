// Which of the hosts that wait for a cluster founds it. No actor, clock or I/O.
//
// Each host chooses a founder, and tells whoever asks. A host founds the cluster when enough have
// chosen it, and the others then join. A host keeps its choice for as long as that founder may have
// acted on it. So two founders would need the same host's choice, and there is only one.
//
// The name of a Service does not list pods that are pending, so new pods may take themselves for a
// majority. Therefore only the first `expected` pods of a StatefulSet count: while one of them has
// its volume, no others found a cluster.
#pragma once

#include <map>
#include <string>
#include <utility>

namespace troupe {

class founding {
 public:
  // What the hosts of `join` have answered to one scan (join_scanner.h).
  struct meeting {
    std::map<std::string, std::string> choices;  // of those that wait, by their addresses
    size_t addresses = 0;  // how many hosts `join` leads to, whether they answer or not
  };

  struct verdict {
    bool founds = false;       // this host must found the cluster now
    std::string why_not = {};  // for people
  };

  // `expected` is as in host_management.
  founding(std::string address, size_t expected)
      : address_(std::move(address)), expected_(expected) {}

  // The address of the founder; empty if this host has not chosen yet.
  const std::string& choice() const { return choice_; }
  // `ctl init`.
  void on_order() { is_ordered_ = true; }
  // From now on only an order makes this host a founder, even if that cluster falls silent.
  void on_cluster_seen();
  // For a scan in which no host had a cluster.
  verdict on_meeting(meeting met);

 private:
  bool is_later_pod(const std::string& address) const;
  void leave_out_later_pods(meeting& met) const;
  size_t needed_hosts(const meeting& met) const;
  void choose(const meeting& met);
  bool is_elected_founder(const meeting& met, bool was_candidate) const;
  std::string why_waiting(const meeting& met) const;

  const std::string address_;
  const size_t expected_;
  std::string choice_;
  bool is_ordered_ = false, has_seen_cluster_ = false;
};

}  // namespace troupe
