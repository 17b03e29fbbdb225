#include "actors/protocol/server/founder.h"

#include "absl/strings/str_join.h"
#include "actors/core/roll_call.h"
#include "actors/protocol/messages/membership_codec.h"
#include "proto/trace.h"

namespace troupe {

using state = core::founding::state;

void founder::begin(const core::membership& first, route asked_by) {
  founding_.emplace(first, node_.id, node_.policy->absent_founders);
  asked_by_ = std::move(asked_by);
  waits_for_.clear();
  founding_->decide() == state::begins ? write() : ask_others();
}

// The question binds nobody.
void founder::ask_others() {
  for (const auto& question : core::roll(founding_->first(), node_.id))
    ask_peer(peers_.find(question.to), question,
             [this, to = question.to](const core::vote_reply& reply) {
               if (reply.from == to) on_reply(reply);
             });
  again_.set(self_, now() + timing().heartbeat_interval);
}

void founder::on_reply(const core::vote_reply& reply) {
  if (!founding_ || founding_->decide() != state::asks) return;
  founding_->on_reply(reply);
  if (founding_->decide() == state::begins) write();
  if (founding_->decide() != state::waits) return;
  cluster_exists_ = true;
  TROUPE_EVENT(info) << "node " << node_.id
                     << " waits for the leader's log: the cluster that it was to "
                     << "bootstrap exists already, says node " << founding_->older();
  again_.set(self_, now() + timing().election_timeout_max);
}

void founder::on_tick(const tick& t) {
  if (!again_.on_tick(self_, t) || !founding_) return;
  if (founding_->decide() == state::waits) return end();
  auto missing = founding_->missing();
  if (missing != waits_for_)
    TROUPE_EVENT(info) << "node " << node_.id << " bootstraps the cluster when "
                       << absl::StrJoin(missing, ", ", absl::StreamFormatter())
                       << " have said that they have no data either";
  waits_for_ = std::move(missing);
  ask_others();
}

void founder::write() {
  batch_ptr first = first_batch(founding_->first(), node_.policy->identity);
  self_->request(node_.store, caf::infinite, append{voter_.saved(), {}, {std::move(first)}})
      .await([this](const flushed&) { written_(); },
             [this](const caf::error& e) {
               asked_by_.deliver(self_, e);
               self_->quit(e);
             });
}

void founder::on_membership() {
  end();
  cluster_exists_ = false;
}

// The cluster is bootstrapped, a leader sent its log, or none did in time.
void founder::end() {
  if (!founding_) return;
  const bool begun =
      first_batch(founding_->first(), node_.policy->identity)->checksum() == voter_.cluster();
  if (begun)
    asked_by_.deliver(self_, done{});
  else
    asked_by_.deliver(self_, make_error(raft_errc::not_allowed));
  founding_.reset();
  asked_by_ = {};
}

}  // namespace troupe
