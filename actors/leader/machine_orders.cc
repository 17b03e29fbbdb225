// The entries that a leader writes for the state machines: switches of their version, and requests
// for their digests.
#include "actors/leader/machine_orders.h"

#include "absl/strings/str_cat.h"
#include "actors/leader/leader.h"
#include "actors/messages/patience.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

// Commands that are gathered come after it. So those of a new cluster have its newest rules.
void leader::write_entry(batch_kind kind, std::string_view entry) {
  auto gathered = std::exchange(gathering_, {});
  gathering_.add_entry(entry);
  seal(kind);
  gathering_ = std::move(gathered);
}

void leader::write_switch(machine_version to) {
  TROUPE_EVENT(info) << "node " << own_id() << " switches the cluster from machine version "
                     << machines_.version << " to " << to;
  machines_.is_new = false;
  write_entry(batch_kind::version, entry_of_switch({std::exchange(machines_.version, to), to}));
}

void leader::switch_if_agreed() {
  if (!machines_.known || machines_.version >= options_.node->versions.supported.newest) return;
  if (why_no_time() != raft_errc::none) return;
  // A machine gets through a log below its oldest version only if that has no command. Nothing can
  // be written until the switch, so it does not wait for members that are down.
  const auto oldest = options_.node->versions.supported.oldest;
  const bool blocked = machines_.version < oldest;
  const auto& members = protocol_.members();
  auto to = machines_.offers.automatic(members, machines_.is_new || blocked, now());
  if (!to && blocked && now() >= lease_.began + timing().lease() &&
      machines_.offers.is_unopposed(oldest, members, now()))
    to = oldest;
  if (to > machines_.version) write_switch(to);
}

void leader::write_check() {
  options_.node->board->measured().checked = now();
  write_entry(batch_kind::blank, digest_entry);
}

void leader::check_if_due() {
  const auto interval = options_.node->config.check_interval;
  const instant last = options_.node->board->measured().checked;
  const bool due = interval > duration() && now() >= last + bounded(interval);
  if (due && protocol_.members().nodes().size() > 1 && !full_ && !handover_) write_check();
}

caf::result<admin_reply> leader::on_machine_order(const admin_command& command) {
  const auto refuse = [this](raft_errc code, std::string why) {
    return admin_reply{code, own_id(), {}, std::move(why)};
  };
  if (const auto code = why_no_time(); code != raft_errc::none) return refuse(code, "");
  if (machines_.waiting.size() >= machine_orders::max_waiting) return refuse(raft_errc::busy, "");
  const auto* wanted = std::get_if<switch_version>(&command);
  if (wanted == nullptr) {
    write_check();
  } else if (!machines_.known) {
    return refuse(raft_errc::busy, "the leader has not applied its log yet");
  } else if (wanted->to < machines_.version) {
    return refuse(
        raft_errc::not_allowed,
        absl::StrCat("the cluster runs version ", machines_.version.value, ", and cannot go back"));
  } else if (wanted->to > machines_.version) {
    auto why = machines_.offers.obstacle(wanted->to, protocol_.members(), now());
    if (!why.empty()) return refuse(raft_errc::not_ready, std::move(why));
    write_switch(wanted->to);
  }
  machines_.waiting.emplace_back(protocol_.last().last, who_asks());
  answer_machine_orders();
  return caf::delegated<admin_reply>{};
}

void leader::answer_machine_orders() {
  auto& waiting = machines_.waiting;
  for (; !waiting.empty() && waiting.front().first.index <= protocol_.committed();
       waiting.pop_front())
    waiting.front().second.deliver(self_, admin_reply{{}, own_id(), waiting.front().first, ""});
}

}  // namespace troupe
