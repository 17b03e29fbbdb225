#include "testing/explore/node.h"

#include <sstream>
#include <utility>

#include "actors/core/election_rules.h"
#include "actors/core/lease_rules.h"

namespace troupe::explore {
namespace {

constexpr uint64_t cluster = 1;
constexpr instant beginning{std::chrono::hours(1)};

template <class... Parts>
std::string text_of(const Parts&... parts) {
  std::ostringstream out;
  (out << ... << parts);
  return out.str();
}

log_id id_at(const entries& log, size_t index) { return {log[index - 1].leader, log_index(index)}; }

core::log_view view_of(const entries& log) {
  core::log_view view;
  for (size_t i = 1; i <= log.size(); ++i) view.append(log[i - 1].leader, log_index(i));
  return view;
}

// Those that are not the first of their leader.
uint64_t further_entries(const entries& log) {
  uint64_t count = 0;
  for (size_t i = 1; i < log.size(); ++i) count += log[i].leader == log[i - 1].leader ? 1 : 0;
  return count;
}

}  // namespace

node::node(const setup& bounds, node_id id, const entry& founding)
    : setup_(&bounds),
      now_(beginning),
      log_{founding},
      voter_({id, {}, view_of(log_), cluster, id.value}, bounds.timing(), bounds.mode, now_, {}) {}

core::roster node::memberships() const {
  core::roster all;
  for (size_t i = 1; i <= log_.size(); ++i)
    if (log_[i - 1].members) all.adopt(id_at(log_, i), *log_[i - 1].members);
  return all;
}

core::log_view node::view() const {
  auto all = view_of(log_);
  if (purged_ > 0) all.purge(id_at(log_, purged_));
  return all;
}

// -- which steps there are ------------------------------------------------------------------------

template <class Change>
void node::try_step(std::vector<step>& steps, const std::string& text, Change change) const {
  step s{*this, {}, text_of("node ", id(), ' ', text)};
  change(s.next, s.sent);
  if (!leads() && s.next.leads()) s.text += ", and leads";
  if (s.next.committed() > committed()) s.text += text_of(", and commits ", s.next.committed());
  steps.push_back(std::move(s));
}

std::vector<step> node::own_steps() const {
  std::vector<step> steps;
  if (leads()) add_leader_steps(steps);
  if (!leads() && !voter_.lease_live(now_)) add_campaigns(steps, {});
  if (!leads() && flushed_ < log_.size())
    try_step(steps, "flushes", [](node& n, outbox& out) { n.flush_as_follower(out); });
  if (const auto last = std::min<size_t>(committed().value, flushed_);
      setup_->has_snapshots && last > purged_)
    try_step(steps, text_of("takes a snapshot and purges up to ", last), [&](node& n, outbox&) {
      n.purged_ = last;
      n.voter_.on_purged(id_at(log_, last));
    });
  try_step(steps, "crashes and restarts", [](node& n, outbox& out) { n.start(n.crash(), out); });
  if (setup_->damage == damage::none || is_damaged_) return steps;
  const bool wipes = setup_->damage == damage::wipe;
  try_step(steps, wipes ? "loses its disk" : "loses its last entry", [&](node& n, outbox& out) {
    auto on_disk = n.crash();
    if (wipes) on_disk = {id(), {}, {}, cluster, id().value + 100};
    n.log_.resize(wipes ? 1 : std::max<size_t>(n.log_.size() - 1, 1));
    n.is_damaged_ = true;
    n.start(on_disk, out);
  });
  return steps;
}

void node::add_campaigns(std::vector<step>& steps, const vote& handed_by) const {
  if (id().value > setup_->candidates || !core::may_campaign(voter_, memberships())) return;
  for (term in = saved().leader.in.next(); in.value <= setup_->terms; in = in.next())
    try_step(steps, text_of(handed_by.committed ? "takes over" : "campaigns", " in term ", in),
             [&](node& n, outbox& out) { n.campaign(in, handed_by, out); });
}

void node::add_leader_steps(std::vector<step>& steps) const {
  const auto& leader = leader_.value();
  try_step(steps, "steps down", [](node& n, outbox&) { n.step_down(); });
  if (flushed_ < log_.size())
    try_step(steps, text_of("flushes entry ", flushed_ + 1), [](node& n, outbox& out) {
      n.on_commit(n.leader_.value().on_flushed(id_at(n.log_, ++n.flushed_), n.now_), out);
    });
  const auto last = leader.last().last;
  for (const auto to : leader.members().voters())
    if (setup_->leases > 0 && to != id() && leader.durable(to) == last)
      try_step(steps, text_of("asks node ", to, " to take over"), [&](node& n, outbox& out) {
        n.has_asked_successor_ = true;
        out.emplace_back(transfer{{to, saved(), last, cluster}});
      });
  if (further_entries(log_) >= setup_->entries) return;
  if (setup_->goal.empty())
    return try_step(steps, "appends a command", [](node& n, outbox& out) { n.write({}, out); });
  // Towards the goal, or back.
  for (const auto& voters : {setup_->goal, setup_->quorum}) {
    const auto next = core::next_step(leader.members(), setup_->membership_with(voters),
                                      [](node_id) { return true; });
    if (next && leader.may_propose(*next))
      try_step(steps, text_of("appends ", *next),
               [&](node& n, outbox& out) { n.write(next, out); });
  }
}

std::vector<step> node::steps_for(const message& m) const {
  std::vector<step> steps;
  if (const auto* v = std::get_if<vote_requests>(&m); v && v->request.from != id()) {
    try_step(steps, text_of("is asked for the vote ", v->request.wanted),
             [&](node& n, outbox& out) { n.on_vote_request(v->request, out); });
  } else if (const auto* a = std::get_if<vote_answer>(&m); a && a->request.from == id()) {
    if (!candidacy_) return steps;
    try_step(steps, text_of("gets the answer of node ", a->reply.from), [&](node& n, outbox& out) {
      n.candidacy_.value().on_vote_reply(a->reply);
      n.lead_if_elected(out);
    });
  } else if (const auto* all = std::get_if<appends>(&m); all && all->leader.leader.node != id()) {
    add_appends(steps, *all);
    if (setup_->has_snapshots) add_snapshots(steps, *all);
  } else if (const auto* ack = std::get_if<acknowledgement>(&m)) {
    if (!leads() || ack->reply.session.leader != saved()) return steps;
    const auto& durable = ack->reply.durable;
    try_step(steps, text_of("hears that node ", ack->from, " has ", durable),
             [&](node& n, outbox& out) {
               n.on_commit(n.leader_.value().on_acked(ack->from, durable, ack->sent, 0, now_), out);
             });
  } else if (const auto* t = std::get_if<transfer>(&m)) {
    if (!leads() && core::accepts_transfer(t->request, voter_, memberships(), /*has_state=*/true))
      add_campaigns(steps, t->request.leader);
  }
  return steps;
}

// The entries behind `from`, up to `to`.
core::append_request node::request_of(const appends& all, size_t from, size_t to) const {
  core::append_request request{.to = id(),
                               .session = {all.leader},
                               .previous = id_at(all.log, from),
                               .cluster = cluster,
                               .incarnation = id().value};
  for (size_t i = from; i < to; ++i) {
    batch_builder one;
    one.add("");
    request.batches.push_back(one.seal(batch_kind::blank, all.log[i].leader, {id_at(all.log, i)}));
  }
  return request;
}

void node::add_appends(std::vector<step>& steps, const appends& all) const {
  for (size_t from = 1; from <= all.log.size(); ++from) {
    for (size_t to = from; to <= all.log.size(); ++to) {
      auto request = request_of(all, from, to);
      for (; request.committed <= all.committed; request.committed = request.committed.next())
        try_step(steps,
                 text_of("hears from leader ", all.leader.leader, " with ", to - from,
                         " entries behind ", request.previous),
                 [&](node& n, outbox& out) { n.on_append(all, request, out); });
    }
  }
}

// A leader may have a snapshot of anything that it has committed.
void node::add_snapshots(std::vector<step>& steps, const appends& all) const {
  for (size_t last = 2; last <= all.committed.value; ++last)
    try_step(steps, text_of("gets the snapshot of ", all.leader.leader, " up to ", last),
             [&](node& n, outbox& out) { n.on_snapshot(all, last, out); });
}

// The saved vote and the end of the log never fall.
bool node::refuses_for_good(const message& m) const {
  using core::refusal_reason;
  if (const auto* v = std::get_if<vote_requests>(&m)) {
    auto request = v->request;
    request.to = id();
    const auto decision = voter_.on_vote_request(request, {}, false, instant::max());
    const auto* refusal = std::get_if<core::vote_refusal>(&decision);
    return refusal != nullptr && (refusal->why == refusal_reason::lower_vote ||
                                  refusal->why == refusal_reason::log_behind ||
                                  refusal->why == refusal_reason::from_self);
  }
  if (const auto* all = std::get_if<appends>(&m)) {
    const auto decision = core::acceptor(voter_).on_append_request(request_of(*all, 1, 1), now_);
    return std::holds_alternative<core::append_refusal>(decision);
  }
  const auto& request = std::get<transfer>(m).request;
  return request.to != id() || core::exceeds(saved(), request.leader, setup_->mode);
}

std::optional<step> node::after_a_lease() const {
  const auto lease = setup_->timing().lease();
  if (now_ + lease >= beginning + static_cast<int64_t>(setup_->leases) * lease) return std::nullopt;
  step later{*this, {}, "a lease passes"};
  later.next.now_ += lease;
  if (leader_) later.sent.emplace_back(appends{saved(), log_, leader_->committed(), now_ + lease});
  return later;
}

// -- what the steps do ----------------------------------------------------------------------------

core::acceptor::state node::crash() {
  const bool loses_entries = flushed_ < log_.size();
  const auto acknowledged = loses_entries ? id_at(log_, flushed_) : voter_.acknowledged();
  log_.resize(flushed_);
  owed_.reset();
  leader_.reset();
  candidacy_.reset();
  return {.id = id(),
          .saved = saved(),
          .cluster = cluster,
          .incarnation = voter_.incarnation(),
          .promised = acknowledged};
}

void node::start(core::acceptor::state on_disk, outbox& out) {
  flushed_ = log_.size();
  on_disk.log = view();
  if (on_disk.promised <= on_disk.log.last()) on_disk.promised = {};
  voter_ = {on_disk, setup_->timing(), setup_->mode, now_, {}};
  leased_to_ = saved();
  has_resumed_ =
      core::may_resume_leading(voter_, memberships()) && further_entries(log_) < setup_->entries;
  if (has_resumed_) lead(out);
}

void node::campaign(term in, const vote& handed_by, outbox& out) {
  // Candidacies that ask for the same get the same number, which keeps the states finite.
  const auto last = voter_.log().last();
  const uint64_t number = std::hash<std::string>()(text_of(in, last, handed_by));
  const vote seen{{in - 1, {}}};
  asked_ =
      candidacy_.emplace(number, id(), seen, memberships().members(), last, cluster, setup_->mode)
          .request_to({});
  asked_.incarnation = voter_.incarnation();
  asked_.handed_by = handed_by;
  out.emplace_back(vote_requests{asked_});
  lead_if_elected(out);
}

void node::on_vote_request(core::vote_request request, outbox& out) {
  request.to = id();
  if (leads() && has_asked_successor_ && request.handed_by == saved()) step_down();
  // The floor only makes it refuse more. It would tell the nodes apart in the standard mode.
  const bool has_floor = candidacy_ && setup_->mode == core::vote_mode::advanced;
  const auto floor = has_floor ? std::optional(asked_.wanted) : std::nullopt;
  const auto decision =
      voter_.on_vote_request(request, floor, leads(), now_, memberships().members());
  if (std::holds_alternative<core::grant>(decision)) {
    save_vote(request.wanted);
  }
  out.emplace_back(
      vote_answer{request, std::visit([](const auto& d) { return d.reply; }, decision)});
}

void node::lead_if_elected(outbox& out) {
  if (candidacy_.value().outcome() != core::candidacy::result::won) return;
  save_vote({asked_.wanted.leader, true});
  out.emplace_back(was_elected{saved().leader});
  has_resumed_ = false;
  lead(out);
}

void node::lead(outbox& out) {
  const auto all = memberships();
  leader_.emplace(saved(), all.members(), all.at(), log_tail{voter_.log().last()},
                  core::leadership::options{setup_->timing()}, now_);
  has_asked_successor_ = false;
  write({}, out);
}

void node::write(std::optional<core::membership> members, outbox& out) {
  auto& leader = leader_.value();
  log_.push_back({saved().leader, members ? std::make_shared<core::membership>(*members) : nullptr,
                  has_resumed_});
  leader.on_appended({id_at(log_, log_.size())}, now_);
  voter_.on_log_written(view());
  if (members) leader.on_membership(*members, leader.last().last);
  out.emplace_back(appends{saved(), log_, leader.committed(), now_});
}

void node::on_commit(std::optional<log_index> committed, outbox& out) {
  if (!committed) return;
  voter_.on_committed(*committed);
  out.emplace_back(
      was_committed{saved(), {log_.begin(), log_.begin() + static_cast<long>(committed->value)}});
  out.emplace_back(appends{saved(), log_, *committed, now_});
}

// The log store writes what it has got.
void node::step_down() {
  if (leader_) flushed_ = log_.size();
  leader_.reset();
}

// A vote is durable together with all entries before it. The acknowledgement of those is left out,
// since a flush just before this step sends it.
void node::save_vote(const vote& wanted) {
  candidacy_.reset();
  flushed_ = log_.size();
  owed_.reset();
  voter_.on_vote_saved(wanted, now_, {});
}

void node::follow(const vote& leader) {
  step_down();
  save_vote(leader);
  leased_to_ = leader;
}

// One entry at a time, since a crash may keep any prefix.
void node::flush_as_follower(outbox& out) {
  if (++flushed_ == log_.size() && owed_) out.emplace_back(*std::exchange(owed_, std::nullopt));
}

// The snapshot arrives in one piece.
void node::on_snapshot(const appends& all, size_t last, outbox& out) {
  const core::snapshot_request request{
      .to = id(), .session = {all.leader}, .cluster = cluster, .snapshot = {id_at(all.log, last)}};
  const auto decision = voter_.on_snapshot_request(request, now_);
  if (const auto* first = std::get_if<core::save_vote_first>(&decision))
    return follow(first->wanted);
  const auto* answer = std::get_if<core::answered_snapshot>(&decision);
  if (answer && !answer->reply.installed) return;
  leased_to_ = saved();
  candidacy_.reset();
  if (!answer) {
    log_.assign(all.log.begin(), all.log.begin() + static_cast<long>(last));
    purged_ = flushed_ = last;
    owed_.reset();
    voter_.on_log_written(view());
  }
  const core::append_reply reply{.session = request.session, .durable = request.snapshot.last};
  out.emplace_back(acknowledgement{id(), reply, all.sent});
}

void node::on_append(const appends& all, const core::append_request& request, outbox& out) {
  auto decision = voter_.on_append_request(request, now_);
  if (const auto* first = std::get_if<core::save_vote_first>(&decision))
    return follow(first->wanted);
  const auto* accepted = std::get_if<core::accepted_append>(&decision);
  if (!accepted &&
      std::get<core::append_refusal>(decision).reply.verdict != core::verdict::conflict)
    return;
  leased_to_ = saved();
  if (!asked_.handed_by.committed || (accepted && !accepted->batches.empty())) candidacy_.reset();
  if (accepted) return write_as_follower(all, *accepted, out);
  out.emplace_back(acknowledgement{id(), std::get<core::append_refusal>(decision).reply, all.sent});
}

// Of the acknowledgements that wait for a flush it keeps the last. The network can bring the
// requests of the others again.
void node::write_as_follower(const appends& all, const core::accepted_append& accepted,
                             outbox& out) {
  if (accepted.truncate_after) log_.resize(accepted.truncate_after->value);
  flushed_ = std::min(flushed_, log_.size());
  for (const auto& b : accepted.batches) log_.push_back(all.log[b->first_index().value - 1]);
  if (!setup_->followers_flush_later) flushed_ = log_.size();
  const acknowledgement ack{id(), accepted.reply, all.sent};
  if (accepted.wait_for_flush && flushed_ < log_.size())
    owed_ = ack;
  else
    out.emplace_back(ack);
}

// -- what it shows --------------------------------------------------------------------------------

bool node::reads_by_lease() const {
  if (!leader_ || setup_->leases == 0) return false;
  core::lease_rules lease(*leader_, setup_->timing(), 1, now_);
  if (has_asked_successor_) lease.on_successor_asked();
  return lease.allows_read(now_, {});
}

void node::add_to(fingerprint& f) const {
  f.add(id(), now_, log_, saved(), voter_.acknowledged(), committed().value, is_damaged_,
        voter_.lease_live(now_), candidacy_.has_value(), leads());
  f.add(purged_, flushed_, owed_.has_value());
  if (owed_) f.add(message(*owed_));
  if (voter_.lease_live(now_)) f.add(leased_to_);
  if (candidacy_) {
    f.add(message(vote_requests{asked_}));
    f.add_for_each_node([&](node_id n) { f.add(candidacy_->granted().contains(n)); });
  }
  if (!leader_) return;
  f.add(leader_->first_own().value, leader_->committed().value, has_resumed_, has_asked_successor_);
  f.add_for_each_node([&](node_id n) {
    f.add(leader_->durable(n), setup_->leases > 0 && leader_->last_heard(n) == now_);
  });
}

}  // namespace troupe::explore
