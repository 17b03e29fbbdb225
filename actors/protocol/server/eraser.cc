#include "actors/protocol/server/eraser.h"

#include <algorithm>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/patience.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// The time that followers and subscribers have to get the last entries before they are purged.
constexpr duration usual_delay = std::chrono::minutes(10);
constexpr duration urgent_delay = std::chrono::milliseconds(200);
// After that, a leader waits so much longer for a follower that answers.
constexpr duration follower_timeout = std::chrono::seconds(2);
constexpr duration follower_pause = std::chrono::milliseconds(20);
constexpr size_t max_orders = 1024;

admin_reply refusal_after(const made_clean_snapshot& made, const caf::error& e) {
  const auto code = code_of(e, raft_errc::storage_failed);
  const auto why = code == raft_errc::read_only ? "the disk is full"
                   : code == raft_errc::busy    ? "its log or snapshot is being repaired"
                                                : std::string(to_string(code));
  return {code == raft_errc::storage_failed ? code : raft_errc::busy,
          {},
          {},
          absl::StrCat("it has a snapshot up to entry ", made.last.value,
                       ", but erased data stays in its log: ", why)};
}

}  // namespace

eraser::eraser(server_actor::pointer self, const node_context& node, log_compactor& log,
               state_machine_actor machine, uint64_t seed)
    : self_(self), node_(node), log_(log), machine_(std::move(machine)), seed_(seed) {}

// -- when -----------------------------------------------------------------------------------------

// 0: only on an order.
duration eraser::period() const {
  const auto policy = node_.compaction();
  return core::is_automatic(policy) ? bounded(policy.erase_within) : duration();
}

// A random part, so that the replicas of a host, and those of a group, take turns.
duration eraser::part_of(duration whole) const {
  constexpr int64_t steps = 1 << 16;
  return whole / steps * static_cast<int64_t>(std::mt19937_64(seed_ + erasures_)() % steps);
}

// A note from the future counts as overdue: the calendar was wrong then, or is wrong now.
duration eraser::time_since_note() const {
  using std::chrono::milliseconds;
  const auto today = node_.clock(now());
  if (note_->at > today) return period();
  const auto longest = static_cast<uint64_t>(period() / milliseconds(1));
  return milliseconds(std::min(today.value - note_->at.value, longest));
}

void eraser::on_snapshot_news(const snapshot_news& m) {
  if (note_) return;
  note_ = m.erasure;
  node_.board->post([&](metrics& b) { b.erased = note_->upto; });
  schedule();
}

// An erasure begins between a half and three quarters of the period after the last one began. The
// rest is for its work, and for retries. One that is overdue, as after a start, comes soon.
void eraser::schedule() {
  if (!note_ || current_) return;
  if (period() == duration()) {
    late_.cancel();
    return due_.cancel();
  }
  const duration soon = period() / 1024;
  auto wait = std::max(soon + part_of(soon), retry_pause_);
  if (note_->at) wait = std::max(wait, period() / 2 + part_of(period() / 4) - time_since_note());
  due_.set(self_, now() + wait);
}

// Without a note, as at the first start, the period begins now.
void eraser::on_due() {
  if (note_->at) {
    late_.set_by(self_, now() + period() / 4);
    return begin(/*is_ordered=*/false);
  }
  note_->at = node_.clock(now());
  self_->request(node_.sink, caf::infinite, note_erasure{*note_})
      .then([](const done&) {}, [](const caf::error&) { /* an erasure has a newer one */ });
  schedule();
}

// One failed attempt is no news, as while a snapshot loads. An attempt may also never end.
void eraser::warn_of_delay() {
  TROUPE_EVENT(warn) << "erased data is not removed in time: "
                     << (last_failure_.empty() ? "the removal has not ended" : last_failure_);
  if (period() != duration()) late_.set(self_, now() + period() / 4);
}

caf::result<admin_reply> eraser::on_order(duration timeout) {
  if (!node_.sink) return log_.on_snapshot_order(timeout);
  log_.catch_up(timeout,
                [this, o = order{log_.route_to_operator(), now() + bounded(timeout)}] { take(o); });
  return caf::delegated<admin_reply>{};
}

// An order replaces a timed erasure, which is in no hurry, but waits for that of an earlier order.
void eraser::take(order o) {
  const bool waits = current_ && current_->is_ordered;
  if (!waits) begin(/*is_ordered=*/true);
  if (waits && !next_) next_.emplace();
  auto& orders = waits ? *next_ : current_->orders;
  if (orders.size() >= max_orders)
    return o.to.deliver(self_, admin_reply{raft_errc::busy, {}, {}, "too many orders wait"});
  overdue_.set_by(self_, o.deadline);
  orders.push_back(std::move(o));
}

// The erasure goes on.
void eraser::answer_overdue_orders() {
  const auto answer_if_overdue = [this](const order& o) {
    if (now() < o.deadline) {
      overdue_.set_by(self_, o.deadline);
      return false;
    }
    o.to.deliver(self_, log_.refusal_for(caf::sec::request_timeout));
    return true;
  };
  if (current_) std::erase_if(current_->orders, answer_if_overdue);
  if (next_) std::erase_if(*next_, answer_if_overdue);
}

void eraser::on_tick(const tick& t) {
  if (due_.on_tick(self_, t)) on_due();
  if (late_.on_tick(self_, t)) warn_of_delay();
  if (followers_.on_tick(self_, t)) purge_when_followers_allow();
  if (overdue_.on_tick(self_, t)) answer_overdue_orders();
}

// -- the steps ------------------------------------------------------------------------------------

// A handler that ignores the reply if an order has replaced this erasure.
template <class Reply, class Then>
auto eraser::if_current(Then then) {
  return [this, then, number = current_->number](const Reply& reply) {
    if (current_ && current_->number == number) then(reply);
  };
}

// An order trusts no note, and always gets a new snapshot.
void eraser::begin(bool is_ordered) {
  due_.cancel();
  followers_.cancel();
  current_ = erasure{++erasures_, is_ordered, node_.clock(now())};
  node_.board->post([](metrics& m) { m.is_erasing = true; });
  make_clean_snapshot request{{}, urgent_delay};
  if (!is_ordered) request.clean_up_to = note_->upto;
  if (!is_ordered && time_since_note() < period() / 8 * 7)
    request.delay = std::min(usual_delay, period() / 16);
  self_->request(machine_, caf::infinite, request)
      .then(if_current<made_clean_snapshot>([this](const made_clean_snapshot& made) {
              current_->made = made;
              current_->purge_by = now() + follower_timeout;
              purge_when_followers_allow();
            }),
            if_current<caf::error>([this](const caf::error& e) { end(log_.refusal_for(e)); }));
}

bool eraser::do_followers_lack(log_index index) const {
  return node_.board->read([&, recently = now() - node_.config.timing.lease()](const metrics& m) {
    return std::ranges::any_of(m.replication, [&](const auto& follower) {
      return follower.second.matched < index && follower.second.heard >= recently;
    });
  });
}

void eraser::purge_when_followers_allow() {
  const auto upto = current_->made.clean_up_to;
  if (now() < current_->purge_by && do_followers_lack(upto))
    return followers_.set(self_, now() + follower_pause);
  // The snapshot may have been quarantined meanwhile.
  if (log_.snapshot_end() < upto)
    return end(refusal_after(current_->made, make_error(raft_errc::busy)));
  log_.purge(upto, if_current<admin_reply>([this](const admin_reply& purged) {
               if (purged.code != raft_errc::none) return end(purged);
               wipe();
             }));
}

void eraser::wipe() {
  const storage::erasure_note note{current_->made.clean_up_to, current_->began};
  const auto on_error = if_current<caf::error>(
      [this](const caf::error& e) { end(refusal_after(current_->made, e)); });
  const auto on_noted = if_current<done>([this, note](const done&) {
    note_ = note;
    end({{}, node_.id, {{}, current_->made.last}});
  });
  const auto on_wiped = if_current<done>([this, note, on_noted, on_error](const done&) {
    self_->request(node_.sink, caf::infinite, note_erasure{note}).then(on_noted, on_error);
  });
  self_->request(node_.store, caf::infinite, wipe_log{}).then(on_wiped, on_error);
}

void eraser::end(const admin_reply& result) {
  const auto ended = *std::exchange(current_, std::nullopt);
  const bool has_failed = result.code != raft_errc::none;
  // A node that has applied nothing has nothing to erase.
  if (!has_failed || result.code == raft_errc::not_ready) late_.cancel();
  last_failure_ = has_failed ? result.why : "";
  retry_pause_ =
      has_failed ? std::clamp(2 * retry_pause_, period() / 1024, period() / 16) : duration();
  node_.board->post([&](metrics& m) {
    if (!has_failed) m.erased = note_->upto;
    m.is_erasing = next_.has_value();
  });
  for (const auto& o : ended.orders) o.to.deliver(self_, result);
  if (!next_) return schedule();
  begin(/*is_ordered=*/true);
  current_->orders = *std::exchange(next_, std::nullopt);
}

}  // namespace troupe
