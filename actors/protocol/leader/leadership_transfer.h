// A transfer of the leadership to another node (thesis 3.10), one at a time.
//
//   begun ──the successor is nearly caught up──► closed ──it has the whole log──► asked to campaign
//
// The leader refuses writes only while the transfer is closed, for an election timeout at most.
#pragma once

#include <optional>
#include <string>

#include "actors/core/leadership.h"
#include "actors/core/registrar.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/leader/admin_answer.h"

namespace troupe {

class leadership_transfer {
 public:
  leadership_transfer(const node_context& node, const core::leadership& protocol,
                      const core::registrar& directories)
      : node_(node), protocol_(protocol), directories_(directories) {}
  ~leadership_transfer();

  explicit operator bool() const { return transfer_.has_value(); }
  node_id successor() const { return transfer_ ? transfer_->to : node_id(); }
  bool is_closed() const { return transfer_ && transfer_->is_closed; }
  instant deadline() const { return transfer_ ? transfer_->deadline : instant::max(); }

  // True when it has begun. With `to` 0 it chooses the successor.
  bool on_order(node_id to, bool members_change, instant now, duration timeout,
                const admin_answer& answer);
  // Without an order.
  void begin(node_id to, instant now);
  // This node cannot lead any longer, so it steps down if the transfer fails.
  void make_final() { transfer_->is_final = true; }
  bool is_final() const { return transfer_ && transfer_->is_final; }

  // Each returns true when the leader must take that step now.
  bool try_close(instant now);
  bool try_ask();
  // The time for the successor begins anew.
  void postpone(instant now);
  // The request failed, or was declined.
  void ask_again(node_id to) {
    if (successor() == to) transfer_->is_asked = false;
  }

  void on_elected(node_id leader);
  void abandon(raft_errc code, std::string why);

 private:
  struct state {
    node_id to;
    instant deadline;
    admin_answer answer;
    bool is_final = false, is_closed = false, is_asked = false;
  };

  void begin(state s);

  const node_context& node_;
  const core::leadership& protocol_;
  const core::registrar& directories_;
  std::optional<state> transfer_;
};

}  // namespace troupe
