#include "actors/protocol/server/candidate.h"

#include "actors/protocol/server/advice.h"
#include "proto/trace.h"

namespace troupe {

candidate::candidate(self_ptr self, const node_context& node, core::acceptor& voter,
                     const core::roster& members, peer_table& peers, jitter& chance, events on)
    : self_(self),
      node_(node),
      voter_(voter),
      members_(members),
      peers_(peers),
      chance_(chance),
      on_(std::move(on)),
      roll_(node.config.timing),
      number_(chance.any_number()) {}

void candidate::campaign(const vote& handed_by) {
  exceed(voter_.saved());
  candidacy_.emplace(++number_, node_.id, seen_, members_.members(), voter_.log().last(),
                     voter_.cluster(), node_.config.mode);
  repeats_ = std::exchange(asked_for_, candidacy_->wanted()) == candidacy_->wanted();
  if (!repeats_) ask_anew();
  TROUPE_EVENT(debug) << "node " << node_.id << " campaigns with " << candidacy_->wanted();
  if (const auto* t = node_.board->tracing())
    span_ = t->begin("raft.election", "raft.term", candidacy_->wanted().leader.in.value);
  node_.board->post([](metrics& m) { ++m.totals.candidacies; });
  voter_.timer().on_stood(now(), chance_());
  for_transfer_ = handed_by != vote{};
  on_.changed();
  for (const auto id : candidacy_->electorate()) {
    auto request = candidacy_->request_to(id);
    request.incarnation = voter_.incarnation();
    request.handed_by = handed_by;
    ask(std::move(request));
  }
  conclude(candidacy_->outcome());
}

void candidate::exceed(const vote& promised) {
  if (core::exceeds(promised, seen_, node_.config.mode)) seen_ = promised;
}

std::optional<vote> candidate::floor() const {
  return candidacy_ ? std::optional(candidacy_->wanted()) : std::nullopt;
}

core::roll_call::action candidate::look() {
  return roll_.look(members_.members(), node_.id, due(), now());
}

instant candidate::next_look() { return roll_.next(members_.members(), node_.id, due(), now()); }

instant candidate::due() {
  voter_.timer().expect(times_.election(members_.members(), node_.id, now()));
  return voter_.election_deadline();
}

// A host that is behind with the answers for its many groups would never catch up if it got further
// requests meanwhile. They may also be lost, so the next waits only for a lease.
void candidate::call_roll() {
  roll_.on_called(now());
  std::erase_if(called_,
                [&](const auto& c) { return now() >= c.second + node_.config.timing.lease(); });
  // A host's groups share its links, so a replica does not ask a voter that still owes an answer.
  for (const auto& request :
       core::roll(members_.members(), node_.id, voter_.log().last(), voter_.cluster()))
    if (!node_.policy->shares_links || called_.emplace(request.to, now()).second) ask(request);
}

duration candidate::slowest_voter() const {
  duration slowest{0};
  for (const auto& [id, incarnation] : voters_) slowest = std::max(slowest, times_.of(id, now()));
  return slowest;
}

// Whoever did not answer when the last vote was asked for may be gone.
void candidate::ask_anew() {
  for (const auto id : silent_) times_.forget(id);
  silent_ = candidacy_->electorate();
}

// A voter that is not where this node looks for it may be where it said last.
void candidate::ask(core::vote_request request) {
  request.address = node_.address;
  request.founding = voter_.founding();
  // This value switches the founder guard off: the node may be out of date, so it stops no founder
  // before it has asked (whereabouts.h).
  request.voter.founded = core::member::moved;
  ask_at(peers_.find(request.to), request, [this, request] {
    if (const auto& pulses = node_.policy->pulses)
      peers_.hear(request.to, pulses->address_of(request.to));
    if (const auto elsewhere = peers_.elsewhere(request.to)) ask_at(elsewhere, request, [] {});
  });
}

// A voter saves its vote before it answers. Also an answer that is too late for the election says
// how long that takes. A repeated request may need no save, so its answer only raises that time:
// if the first one was refused, nothing else would tell that the link outlasts each candidacy.
void candidate::ask_at(const peer_actor& peer, const core::vote_request& request,
                       const std::function<void()>& not_there) {
  const bool binds = request.wanted != vote{};
  const bool saves = binds && !repeats_;
  const auto& timing = node_.config.timing;
  const auto patience = timing.rpc_timeout() + (binds ? timing.slowest_disk : duration(0));
  self_->request(peer, patience, request)
      .then(
          [this, peer, to = request.to, binds, saves, not_there,
           asked = now()](const core::vote_reply& reply) {
            called_.erase(to);
            if (reply.from != to) return not_there();
            // The data directory proves that this is the member, and no node of another cluster.
            const auto& members = members_.members();
            if (!members.admits(to, reply.incarnation, reply.last))
              not_there();
            else if (members.incarnation_of(to) != 0)
              peers_.on_answer(to, peer);
            if (binds) silent_.erase(to);
            const auto took = now() - asked;
            if (binds && reply.granted && (saves || took > times_.of(to, now())))
              note_save(to, took);
            on_reply(reply);
          },
          // No answer is no grant; the election timer tries again. After a timeout the voter stays
          // in `called_`, because it may owe the answer to a newer roll call.
          [this, to = request.to, not_there](const caf::error& e) {
            if (e != caf::sec::request_timeout) called_.erase(to);
            if (e == raft_errc::unreachable) not_there();
          });
}

void candidate::on_reply(const core::vote_reply& reply) {
  // A founder that lost its disk and bootstrapped again says of every member that it was removed.
  const bool is_admitted = members_.members().admits(reply.from, reply.incarnation, reply.last);
  if (reply.removed && is_admitted && !std::exchange(removed_by_, reply.from))
    warn_of_removal(node_, ", says node " + std::to_string(reply.from.value));
  // Neither a node that lost its disk nor one that has no log yet counts here: it grants no vote.
  const bool votes = reply.granted || reply.last;
  // A node gives its log away only if that log could win an election.
  const bool outdates_donor =
      members_.never_campaigns(node_.id) && voter_.log().last() < reply.last;
  if (votes && is_admitted && !outdates_donor) roll_.on_reply(reply, now());
  on_.told_time(reply.time);
  if (!candidacy_) return on_.changed();
  conclude(candidacy_->on_vote_reply(reply));
}

void candidate::conclude(core::candidacy::result result) {
  if (candidacy_->outclassed()) voter_.timer().on_outclassed();
  if (result == core::candidacy::result::won) {
    // This node's own vote completes the quorum. Saving it as committed also begins the leadership.
    const vote elected{candidacy_->wanted().leader, true};
    voters_ = candidacy_->granted();
    candidacy_.reset();
    finish(span_);
    on_.won(elected);
  } else if (result == core::candidacy::result::lost) {
    span_.reset();
    seen_ = candidacy_->seen();
    if (!seen_.committed) voter_.timer().on_outvoted(now(), chance_());
  }
  on_.changed();
}

}  // namespace troupe
