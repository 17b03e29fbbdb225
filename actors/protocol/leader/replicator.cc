#include "actors/protocol/leader/replicator.h"

#include "actors/protocol/leader/snapshot_streamer.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/messages/placement.h"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {

replicator::replicator(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      progress_(options_.log, options_.node->config.limits.replication),
      // The newest batch always stays: a follower that keeps up needs it.
      recent_(no_bound, /*least=*/1),
      incarnation_(options_.directory.incarnation),
      last_sent_(now()),
      last_answer_(last_sent_) {
  heartbeat_.set(self_, next_heartbeat());
}

// -- what the leader says -------------------------------------------------------------------------

void replicator::on_replicate(const replicate& m) {
  progress_.on_log_appended(m.batch->leader(), m.batch->last_index());
  committed_ = std::max(committed_, m.committed);
  clock_.note(m.batch->time(), now());
  if (m.batch->kind() == batch_kind::membership) note_membership(*m.batch);
  remember(m.batch);
  hold_back(m);
  pump();
}

// Not for a follower that is behind, or where a read may wait for a commit, and not more than is
// worth a request of its own.
void replicator::hold_back(const replicate& m) {
  constexpr byte_count most = KiB(32);
  const bool keeps_up = held_back_ || (progress_.how() == core::progress::mode::streaming &&
                                       progress_.next_index() == m.batch->first_index());
  const auto all = held_back_ + m.batch->size().value;
  const bool holds = m.may_wait && keeps_up && committed_sent_ >= read_at_ && all <= most;
  held_back_ = holds ? all : byte_count(0);
}

// A batch from before this session may be of a directory that the peer had before.
void replicator::note_membership(const batch& b) {
  if (b.last() <= options_.session.membership) return;
  if (const auto members = decode_membership(*b.entries().begin()))
    options_.directory = members->directory_of(options_.peer);
}

void replicator::on_confirm(const confirm& m) {
  if (m.round > round_) round_ = m.round, read_at_ = progress_.last_index();
  committed_ = std::max(committed_, m.committed);
  held_back_ = {};
  pump();
  confirm_rest();
}

// The request that woke the leader follows this message, and saves a heartbeat. On a busy host
// it may wait for a permit first.
void replicator::on_activity(core::activity to) {
  const bool slept = std::exchange(activity_, to) == core::activity::asleep;
  const auto& node = *options_.node;
  const auto delay = node.saves_heartbeats() ? node.heartbeat_interval() : timing().commit_notice();
  if (slept) heartbeat_.set(self_, now() + delay);
  if (to == core::activity::drowsy && progress_.may_confirm()) send(progress_.heartbeat(), {});
  if (to == core::activity::asleep) heartbeat_.cancel(), recent_.clear();
  publish();
}

// Something waits for this follower, so the longer intervals of a busy host do not apply.
void replicator::on_wake_up() {
  if (held_back_ || now() >= last_sent_ + timing().heartbeat_interval) send_now();
  if (heartbeat_.armed()) heartbeat_.set_by(self_, next_heartbeat());
}

// What cannot be sent now goes with the next request, or after the next answer.
void replicator::confirm_rest() {
  if ((round_sent_ < round_ || (untold() && !held_back_)) && progress_.may_confirm())
    send(progress_.heartbeat(), {});
}

// Whether the follower could apply more if it knew the commit index.
bool replicator::untold() const {
  return committed_sent_ < std::min(committed_, progress_.matched().index);
}

void replicator::remember(const batch_ptr& b) {
  if (!recent_.empty() && recent_.last().next() != b->first_index()) {
    // Older batches that were just read come first; this one is read in its turn.
    if (progress_.next_index() <= recent_.last()) return;
    recent_.clear();
  }
  update_bounds();
  recent_.add(b);
}

// The node's share of the memory may change at any time. Returns the window, which also bounds
// one read and so must fit into the cache.
byte_count replicator::update_bounds() {
  const auto share = options_.node->queue_share(no_bound);
  const auto window = std::min(share, options_.node->config.limits.replication.window);
  progress_.set_window(window);
  recent_.set_most(std::clamp(MiB(16), window, share));
  return window;
}

// -- sending --------------------------------------------------------------------------------------

// Sends as much as the window allows.
void replicator::pump() {
  if (paused_ || held_back_) return;
  while (progress_.may_send() && !reading_) {
    const bool probing = progress_.how() == core::progress::mode::probing;
    if (!probing && progress_.next_index() > progress_.last_index()) return;
    auto step = progress_.next();
    std::vector<batch_ptr> batches;
    const bool has_payload = step.most && step.first <= progress_.last_index();
    // A probe need not wait for payloads: it goes out empty.
    if (has_payload && !gather(step, batches) && !probing) return;
    send(step, std::move(batches));
  }
}

// Collects the batches at hand, from the one with step.first on. When there are none, starts to
// read the log.
bool replicator::gather(core::progress::step& step, std::vector<batch_ptr>& batches) {
  if (step.first < recent_.first() || recent_.last() < step.first) {
    if (progress_.how() == core::progress::mode::streaming) read_older(step.first);
    return false;
  }
  const auto first = recent_.find(step.first);
  step = progress_.moved_back(step, (*first)->first_index());
  byte_count size;
  for (auto it = first; it != recent_.end(); ++it) {
    if (!batches.empty() && (size + (*it)->size().value) > step.most) break;
    if (batches.size() == wire::max_payloads) break;
    batches.push_back(*it);
    size += (*it)->size().value;
  }
  return true;
}

void replicator::read_older(log_index from) {
  reading_ = true;
  // The leader tells its replicators of a batch before the log store, so this read may come first.
  const bool is_written = from <= options_.node->facts->log.durable.load().index;
  self_
      ->request(options_.node->store, caf::infinite,
                read_log{from, std::min(update_bounds(), MiB(1))})
      .then(
          [this, from](const log_slice& slice) {
            reading_ = false;
            TROUPE_EVENT(debug) << "reads from " << from << ", batches=" << slice.batches.size();
            recent_.clear();
            for (const auto& b : slice.batches) recent_.add(b);
            pump();
          },
          [this, is_written](const caf::error& e) {
            reading_ = false;
            const bool is_missing = code_of(e, raft_errc::none) == raft_errc::invalid;
            if (is_missing && is_written && options_.node->sink) {
              progress_.need_snapshot();
              return stream_snapshot();
            }
            paused_ = true;
            if (is_missing && !is_written) return;
            TROUPE_EVENT(warn) << "cannot read the log: "
                               << to_string(code_of(e, raft_errc::storage_failed));
          });
}

// The log behind the snapshot is read again when the follower has the snapshot.
void replicator::stream_snapshot() {
  if (streamer_) return;
  recent_.clear();
  const snapshot_streamer::options o{options_.node,    options_.leader, self_,
                                     options_.peer,    options_.link,   options_.session,
                                     options_.cluster, incarnation_,    options_.news.founding};
  const auto where = as_pool(self_->home_system(), options_.node->for_disk());
  streamer_ = spawn_at<snapshot_streamer, caf::linked>(*self_, where, o);
}

void replicator::on_streamed(const streamed& m) {
  if (progress_.how() != core::progress::mode::snapshot) return;
  streamer_ = nullptr;
  progress_.on_installed(m.last);
  pump();
}

// The follower got the entries without the snapshot.
void replicator::end_streamer() {
  self_->unlink_from(streamer_);
  caf::anon_send_exit(streamer_, caf::exit_reason::user_shutdown);
  streamer_ = nullptr;
}

void replicator::send(const core::progress::step& step, std::vector<batch_ptr> batches) {
  TROUPE_SPAN(trace, "replicator.send",
              "to=" << options_.peer << " previous=" << step.previous
                    << " batches=" << batches.size()
                    << " request=" << (batches.empty() ? request_id{} : batches[0]->request()));
  byte_count size;
  for (const auto& b : batches) size += b->size().value;
  const auto last = batches.empty() ? step.previous : batches.back()->last();
  TROUPE_EVENT(trace) << size << " bytes up to " << last << ", committed " << committed_;
  last_sent_ = now();
  progress_.sent(step, last, size, last_sent_);
  round_sent_ = round_;
  committed_sent_ = std::max(committed_sent_, std::min(committed_, last.index));
  core::append_request request;
  request.to = options_.peer;
  request.session = options_.session;
  request.previous = step.previous;
  request.committed = committed_;
  request.round = round_;
  request.cluster = options_.cluster;
  request.founding = options_.news.founding;
  request.set_directory(options_.directory);
  request.incarnation = incarnation_;  // the membership may not have it yet
  if (const auto* t = options_.node->board->tracing()) request.traces = t->writes_in(batches);
  request.sleep = activity_ != core::activity::awake;
  request.batches = std::move(batches);
  request.time = clock_.at(last_sent_);
  request.time_offset = options_.news.time_offset;
  request.use_reserve = options_.news.use_reserve;
  // This deadline is an upper bound. The progress gives up a payload earlier, by what it has
  // measured.
  const auto deadline = size ? timing().rpc_timeout(progress_.in_flight()) + timing().slowest_disk
                             : timing().rpc_timeout();
  auto sent = self_->request(options_.link, caf::infinite, std::move(request));
  deadlines_.add(self_, sent.id(), last_sent_ + deadline);
  sent.then(
      [this, id = sent.id(), t = step.ticket](const core::append_reply& reply) {
        deadlines_.remove(id);
        on_reply(t, reply);
      },
      [this, id = sent.id(), t = step.ticket](const caf::error&) {
        deadlines_.remove(id);
        refuses_ = false;
        on_error(t);
        publish();
      });
}

// -- what the follower says -----------------------------------------------------------------------

void replicator::on_reply(uint64_t ticket, const core::append_reply& reply) {
  const auto before = state();
  if (take(ticket, reply)) {
    pump();
    confirm_rest();
  }
  if (state() != before) publish();
}

// False when the follower did not follow: then there is nothing to continue from.
bool replicator::take(uint64_t ticket, const core::append_reply& reply) {
  if (reply.session != options_.session) return on_error(ticket), false;
  const auto sent = progress_.sent_at(ticket);
  if (!sent) return false;
  // The sender may not even be the follower: an address may lead to another node by mistake.
  refuses_ = reply.verdict == core::verdict::failed;
  if (refuses_) {
    if (reply.disk_full && reply.incarnation == incarnation_) tell_leader(reply, *sent);
    return on_error(ticket), false;
  }
  if (is_replaced(reply)) return on_replaced(ticket), false;
  paused_ = unreachable_ = replaced_ = false;
  if (reply.verdict == core::verdict::rejected) {
    progress_.on_failure(ticket);
    self_->send(options_.leader, outvoted{reply.saved});
    return false;
  }
  last_answer_ = now();
  auto news = reply;
  // A follower that falls asleep repeats what is durable, which the leader would take for a quick
  // write.
  if (reply.asleep && reply.durable <= progress_.matched()) news.durable = {};
  if (reply.verdict == core::verdict::matched) {
    progress_.on_matched(ticket, reply.durable, last_answer_);
    recent_.drop_until(progress_.matched().index);
    if (streamer_ && progress_.how() == core::progress::mode::streaming) end_streamer();
  } else {
    on_conflict(ticket, reply.hint);
  }
  tell_leader(news, *sent);
  return true;
}

// After a conflict the leader may still count entries that the follower has lost, and must not
// register one of those for its start.
void replicator::tell_leader(const core::append_reply& reply, instant sent) {
  const bool matched = reply.verdict == core::verdict::matched;
  const auto durable = matched ? reply.durable : log_id{};
  const auto started = matched ? reply.started : log_id{};
  const acked::follower_report report{reply.clock,   reply.clock_set_by, started,
                                      reply.applied, reply.versions,     reply.disk_full,
                                      reply.founding};
  self_->send(options_.leader, acked{options_.session, options_.peer, durable, sent, reply.round,
                                     incarnation_, reply.lease, reply.asleep, report});
}

// The follower is the node with the registered data directory or, without one, with the first that
// answers. Another directory has none of the acknowledged entries.
bool replicator::is_replaced(const core::append_reply& reply) {
  if (incarnation_ == 0) incarnation_ = reply.incarnation;
  return reply.verdict == core::verdict::replaced || reply.incarnation != incarnation_;
}

void replicator::on_replaced(uint64_t ticket) {
  if (!std::exchange(replaced_, true)) {
    TROUPE_EVENT(warn) << "node " << options_.peer
                       << " came back with another data directory, or an older copy of its own, "
                          "and is not counted any more; remove it and add it again";
    self_->send(options_.leader, forgot{options_.session, options_.peer, /*replaced=*/true});
  }
  on_error(ticket);
}

// When the search cannot go on, for example at the purged part, asking again at once would only
// spin.
void replicator::on_conflict(uint64_t ticket, const log_id& hint) {
  const auto asked = progress_.next_index();
  const auto matched = progress_.matched();
  progress_.on_conflict(ticket, hint);
  if (progress_.matched() < matched) {
    TROUPE_EVENT(warn) << "node " << options_.peer << " has lost entries up to " << matched
                       << " that it had acknowledged; they are sent again";
    self_->send(options_.leader, forgot{options_.session, options_.peer, /*replaced=*/false});
  }
  if (progress_.how() == core::progress::mode::snapshot) return stream_snapshot();
  paused_ = progress_.how() == core::progress::mode::probing && progress_.next_index() == asked;
}

void replicator::on_error(uint64_t ticket) {
  if (progress_.on_failure(ticket)) paused_ = unreachable_ = true;
}

// -- time -----------------------------------------------------------------------------------------

// How far the follower is changes with every answer; to post it with each would cost a busy leader
// time.
void replicator::on_tick(const tick& t) {
  deadlines_.on_tick(self_, t);
  if (heartbeat_.on_tick(self_, t)) keep_alive();
  publish();
}

void replicator::keep_alive() {
  if (progress_.on_time(now(), timing().rpc_timeout())) unreachable_ = true;
  const bool heartbeats = options_.node->now->heartbeats();
  if (now() >= next_heartbeat()) send_now();
  heartbeat_.set(self_, heartbeats ? next_heartbeat() : now() + timing().heartbeat_interval);
}

// Sends what was put off, or else a heartbeat.
void replicator::send_now() {
  const auto before = last_sent_;
  paused_ = false;
  held_back_ = {};
  pump();
  if (last_sent_ == before && options_.node->now->heartbeats()) send(progress_.heartbeat(), {});
}

instant replicator::next_heartbeat() const {
  return options_.node->shared_moment(last_sent_ + options_.node->heartbeat_interval());
}

// -- what is shown --------------------------------------------------------------------------------

std::string_view replicator::state() const {
  if (replaced_) return "replaced";
  if (refuses_) return "refuses";
  if (unreachable_) return "unreachable";
  if (streamer_) return "snapshot";
  if (activity_ == core::activity::asleep) return "asleep";
  return progress_.how() == core::progress::mode::probing ? "probing" : "streaming";
}

// The leader's board lists its followers. It may belong to another leadership by now.
void replicator::publish() {
  options_.node->board->post([&](metrics& m) {
    const auto peer = m.replication.find(options_.peer);
    if (peer == m.replication.end() || m.vote != options_.session.leader) return;
    // Another data directory has none of the entries.
    peer->second.matched = replaced_ ? log_index() : progress_.matched().index;
    peer->second.state = state();
    peer->second.in_flight = progress_.in_flight();
    peer->second.answered = last_answer_;
  });
}

replicator_actor::behavior_type replicator::behavior() {
  return {
      [this](const replicate& m) { on_replicate(m); },
      [this](const confirm& m) { on_confirm(m); },
      [this](const streamed& m) { on_streamed(m); },
      [this](const set_activity& m) { on_activity(m.to); },
      [this](const leader_news& m) { options_.news = m; },
      [this](const wake_up&) { on_wake_up(); },
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
