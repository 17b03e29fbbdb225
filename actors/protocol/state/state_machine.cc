#include "actors/protocol/state/state_machine.h"

#include <xxhash.h>

#include "actors/command_format.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/messages/tell.h"
#include "actors/protocol/state/program_fit.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {
namespace {

// What a replay reads at a time. After a start, all groups of a host replay together.
constexpr byte_count gap_slice = MiB(1);
// How long queries are answered before other messages have their turn.
constexpr auto query_slice = std::chrono::milliseconds(5);
constexpr size_t max_visits = 1024;

// The hash of the log up to `index`, an entry of `b`. The chain of checksums covers everything
// before `b`.
uint64_t hash_up_to(const batch& b, log_index index) {
  auto it = b.entries().begin();
  for (auto i = b.first_index(); i <= index; i = i.next()) ++it;
  const char* begin = b.entries().bytes().data();
  const char* end = it == b.entries().end() ? begin + b.entries().bytes().size() : (*it).data() - 4;
  return XXH3_64bits_withSeed(begin, static_cast<size_t>(end - begin), b.previous_checksum());
}

// How many commands take a second, if `count` of them took `time`.
uint64_t commands_per_second(uint32_t count, duration time) {
  return count * std::chrono::seconds(1) / std::max(time, duration(1));
}

}  // namespace

state_machine::state_machine(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      held_(options_.hosted->applied()),
      stored_(stored_by(*options_.hosted)),
      rules_(*options_.hosted, options_.node->config),
      activity_(options_.recorder, options_.node->format, [self] { return self->clock().now(); }),
      results_(options_.recorder, options_.recorder.access().marks.sorted(), activity_,
               options_.node->config),
      digests_(self, *options_.node->board, [this](const digest_report& r) { on_digest(r); }),
      snapshots_(
          self, options_.node, *options_.hosted,
          [this] {
            return usable() && applied_ >= held_ && rules_.supported() && !digests_.busy() &&
                   !results_.is_replaying() && applied_ >= judged_from_;
          },
          [this] { results_.mark_snapshot(snapshots_.newest()); }) {
  const auto unfinished = activity_.take_interrupted(options_.node->id);
  rules_.doubt(unfinished.entries);
  recalled_ = unfinished.holds;
  // The failure of a machine that blocks may be that of this node's disk.
  if (!options_.hosted->blocks() && unfinished.request)
    activity_.hear(recalled_.emplace_back(*unfinished.request));
  if (const auto why = results_.why_tainted(stored_); !why.empty()) {
    refuse_program(why);
    return;
  }
  const auto& [newest, damaged, lost, diverged, last, committed] = options_.beginning;
  // A machine that begins empty, with the whole log, has nothing of the wrong state.
  if (!diverged.empty() && (stored_ || !lost.empty())) {
    halt(machine_state::cause::diverged, diverged);
  } else if (lost.empty()) {
    if (newest) on_load_snapshot();
    if (!diverged.empty()) snapshots_.want_another();  // which removes the mark
  } else if (damaged && damaged->last.last.index <= held_) {
    // The machine itself still has what the corrupt snapshot had.
    begin_behind(*damaged, byte_count(0));
    snapshots_.want_another();
  } else {
    halt(machine_state::cause::lost, lost);
  }
}

state_machine::~state_machine() {
  *stop_loading_ = true;
  options_.steps.follow(nullptr);
}

// -- applying -------------------------------------------------------------------------------------

void state_machine::on_apply(apply& m) {
  TROUPE_SPAN(trace, "state_machine.apply", "upto=" << m.upto << " applied=" << applied_);
  // Batches with claims are new: this node has just written them as leader.
  if (!m.claims.empty() && m.batches.front()->first_index() <= stored_)
    return fail("it has applied entry " + std::to_string(stored_.value) + ", which the log lacks");
  committed_ = std::max(committed_, m.upto);
  for (size_t i = 0; i < m.batches.size(); ++i)
    waiting_.add(m.batches[i], m.claims.empty() ? std::vector<claim>{} : std::move(m.claims[i]),
                 applied_, options_.node->queue_share(apply_queue::usual_bound));
  advance();
  if (!m.report) return;
  listener_ = self_->current_sender();
  report();
}

// The listener is told of everything that it sent. That takes more than one report when a gap must
// be read first. After a report a leader may switch the machine version, which would bar the
// previous program. So it gets none while this one does not fit.
void state_machine::report() {
  if (!listener_ || has_conflict_) return;
  applied news{applied_, {}, {}, rules_.version()};
  if (usable()) news.due = options_.hosted->due(), news.time = options_.hosted->time_of_state();
  tell(self_, listener_, news);
  if (applied_ >= committed_) listener_ = nullptr;
}

void state_machine::advance() {
  check_program();
  while (usable()) {
    auto next = waiting_.take_next(applied_, committed_);
    if (!next) break;
    apply_one(*std::move(next));
    check_program();
  }
  publish();
  serve_visits();
  if (!usable()) return;
  commits_.on_applied(snapshots_.position().last.last);
  serve_standing_queries();
  want_answers();
  if (!results_.is_replaying()) subscribers_.serve(applied_);
  if (watch_) snapshots_.note_apply_time(watch_->take_apply_time());
  snapshots_.make_if_due();
  if (applied_ < committed_) read_gap();
}

void state_machine::tell_news(const machine_news& news) {
  if (std::exchange(news_, news) != news) tell(self_, watcher_, news);
}

void state_machine::on_server_news(const server_news& m) {
  *follows_ = m.follows;
  snapshots_.on_server_news(m);
}

// A replay passes through holds that have been released since.
void state_machine::show_hold() {
  const bool is_held = usable() && applied_ >= judged_from_ && hooks_.awaits_release();
  auto& shown = options_.node->board->measured().awaits_release;
  if (shown.load(std::memory_order_relaxed) == is_held) return;
  shown = is_held;
  hold_problem_.set(is_held ? "timers, tasks and deliveries are held after a restore or import: "
                              "see `ctl held`, then run `ctl release`"
                            : "");
}

void state_machine::publish() {
  show_hold();
  const auto counted = usable() ? options_.hosted->operation_counts() : std::nullopt;
  options_.node->facts->machine.last_applied.store(snapshots_.position().last.last);
  const auto unreadable = usable() ? hooks_.unreadable_up_to() : log_index();
  auto news = news_;
  news.version = rules_.version();
  if (unreadable && unreadable <= snapshots_.newest()) news.unreadable = unreadable;
  if (!results_news_.armed())
    news.results_after = results_after_, news.results_up_to = results_up_to_;
  tell_news(news);
  options_.node->board->post([&](metrics& m) {
    m.applied = applied_;
    m.last_applied = snapshots_.position().last.last;
    m.machine.version = rules_.version();
    m.has_results = static_cast<bool>(results_up_to_);
    m.totals.batches = done_.batches, m.totals.commands = done_.commands;
    m.usage.writes = done_.writes, m.usage.reads = done_.reads;
    m.usage.keys = counted ? std::optional(counted->keys) : std::nullopt;
  });
}

void state_machine::apply_one(apply_queue::item next) {
  const batch& b = *next.what;
  TROUPE_CHECK(b.first_index() == applied_.next(),
               "entries are applied once, in order and without a gap");
  TROUPE_CHECK(b.last_index() <= committed_, "only committed entries are applied");
  TROUPE_EVENT(debug) << "applies " << b.first_index() << ".." << b.last_index()
                      << " request=" << b.request();
  if (const auto why = rules_.obstacle(b, b.last_index() <= stored_); !why.empty())
    return halt(machine_state::cause::unsupported,
                "entry " + std::to_string(b.first_index().value) + " " + why);
  const machine_activity::scope working(activity_, machine_work::before_entry, b.first_index());
  std::vector<span_ptr> spans;
  if (const auto* t = options_.node->board->tracing())
    t->begin_each("raft.apply", {&next.what, 1}, spans);
  if (b.last_index() > stored_ && !tell_membership()) return;
  if (may_erase(b)) cleaner_.note_change(b.last_index());
  const bool done =
      b.last_index() > held_ ? apply_new(b, next.claims) : guarded([&] { rules_.follow(b, true); });
  if (!done || !record_results(b)) return;
  finish(spans);
  for (auto& c : next.claims) finish(c.span);
  applied_ = b.last_index();
  options_.node->facts->machine.applied.store(applied_, std::memory_order_release);
  options_.node->board->measured().applied.store(applied_, std::memory_order_relaxed);
  snapshots_.note(b);
  if (applied_ >= stored_ && !tell_membership()) return;
  if (const auto& skipped = options_.node->config.skip_entries;
      skipped.lower_bound(b.first_index()) != skipped.upper_bound(b.last_index()))
    snapshots_.want_another();
  ++done_.batches;
  if (asks_for_digest(b)) begin_digest();
}

// Returns false if the node ends. A machine gives no results for what it has on its own disk.
bool state_machine::record_results(const batch& b) {
  if (b.first_index() <= stored_) {
    if (b.last_index() >= stored_) begin_results_at(b.tail());
    return !failed_;
  }
  uint64_t checksum = 0;
  if (!guarded([&] { checksum = rules_.take_checksum(); })) return false;
  if (const auto difference = results_.add(b.tail(), checksum)) {
    if (!difference->is_accepted) return refuse_program(difference->text), false;
    TROUPE_EVENT(warn) << difference->text;
    snapshots_.want_another();
  }
  if (checksum == 0) return true;
  results_up_to_ = b.last_index();
  if (!results_news_.armed())
    results_news_.set(self_,
                      self_->clock().now() + options_.node->policy->share.comparison_interval());
  return true;
}

void state_machine::begin_results_at(const log_tail& end) {
  guarded([this] { rules_.take_checksum(); });
  results_.jump_to(end);
  results_after_ = end.last.index;
}

// A state on the machine's own disk is not told the memberships that it is past.
bool state_machine::tell_membership() {
  const auto& now = snapshots_.position();
  if (now.membership.empty() ||
      std::exchange(membership_told_, now.membership_at) == now.membership_at)
    return true;
  const auto members = decode_membership(now.membership);
  if (!members) return true;
  // The log store refuses such a version too, but this actor may have the later entries first.
  if (const auto known = check_supported(members->version()); !known.ok()) {
    fail(std::string(known.message()));
    return false;
  }
  return guarded([&] { options_.hosted->set_membership(now.membership_at, *members); });
}

// A digest that is in progress is finished, or a large state would never get one. Of many entries
// that ask for one only the last counts, and none that is replayed after a start.
void state_machine::begin_digest() {
  const auto now = self_->clock().now();
  options_.node->board->measured().checked = now;
  auto news = news_;
  news.checked = now;
  tell_news(news);
  if (digests_.busy() || waiting_.asks_for_digest()) return;
  const bool can = applied_ >= stored_ && applied_ > options_.beginning.last && !snapshots_.busy();
  digests_.begin(applied_, can ? options_.hosted.get() : nullptr);
}

bool state_machine::apply_new(const batch& b, std::vector<claim>& claims) {
  // A machine that stopped in the middle of a batch was told the time before.
  if (b.time() && b.first_index() > held_) {
    clock_.note(b.time(), self_->clock().now());
    if (!guarded([&] { rules_.tell_time(b); })) return false;
  }
  if (!guarded([&] { rules_.follow(b, b.last_index() <= stored_); })) return false;
  if (b.kind() == batch_kind::commands) return apply_and_count(b, claims);
  if (!guarded([&] { options_.hosted->skip(b.last_index()); })) return false;
  if (b.kind() == batch_kind::version)
    TROUPE_EVENT(info) << "machine version " << rules_.version() << " from entry "
                       << b.last_index();
  for (claim& c : claims)
    c.to.deliver(self_, outcome{c.id, raft_errc::none, {}, b.last_index(), {}, b.leader()});
  return true;
}

// Every node runs the reads inside a command, but only one has their client.
bool state_machine::apply_and_count(const batch& b, std::vector<claim>& claims) {
  const auto so_far = [this] {
    return options_.hosted->operation_counts().value_or(machine::operations{done_.commands});
  };
  const auto before = so_far();
  if (!apply_commands(b, claims)) return false;
  const auto after = so_far();
  done_.writes += after.writes - before.writes;
  if (!claims.empty()) done_.reads += after.reads - before.reads;
  return true;
}

// Each claim is a run of commands. Its client gets a message with the results of that run.
bool state_machine::apply_commands(const batch& b, std::vector<claim>& claims) {
  auto index = b.first_index();
  auto rest = b.entries().bytes();
  // A machine may have stopped in the middle of a batch. No client waits for what it applied
  // before.
  if (index <= held_) {
    claims.clear();
    const auto done = static_cast<uint32_t>(held_.next().value - index.value);
    rest.remove_prefix(b.entries().first(done).bytes().size());
    index += done;
  }
  for (claim& c : claims) {
    TROUPE_CHECK(c.bytes <= rest.size(), "each client's commands lie within the batch");
    outcome answer{c.id, raft_errc::none, {}, index + (c.count - 1), {}, b.leader()};
    if (!apply_run(index, {rest.substr(0, c.bytes), c.count}, answer.results)) return false;
    c.to.deliver(self_, std::move(answer));
    rest.remove_prefix(c.bytes);
    index += c.count;
  }
  const auto count = static_cast<uint32_t>(b.last_index().next().value - index.value);
  return apply_unclaimed(index, {rest, count});
}

// No client waits for these results, so only a few are kept at a time. A plain machine shows
// progress only by returning, so slow commands go in slices of about a second.
bool state_machine::apply_unclaimed(log_index first, frames_view commands) {
  frames results;
  while (!commands.empty()) {
    const auto some = take_front(commands, slice_);
    const auto began = self_->clock().now();
    if (!apply_run(first, some, results)) return false;
    const auto rate = commands_per_second(some.size(), self_->clock().now() - began);
    slice_ = static_cast<uint32_t>(std::clamp<uint64_t>(rate, 1, std::min(2 * slice_, max_slice)));
    results.clear();
    first += some.size();
  }
  return true;
}

bool state_machine::apply_run(log_index first, frames_view commands, frames& results) {
  if (commands.empty()) return true;  // a barrier, or nothing is left
  done_.commands += commands.size();
  return guarded([&] { rules_.apply(first, commands, results); }, commands.size(), results);
}

void state_machine::read_gap() {
  if (reading_ || waiting_.has(applied_.next())) return;
  reading_ = true;
  self_
      ->request(options_.node->store, caf::infinite,
                read_log{applied_.next(), options_.node->queue_share(gap_slice)})
      .then(
          // Entries beyond `known` may have been overwritten since they were read.
          [this, known = committed_](const log_slice& slice) {
            TROUPE_SPAN(trace, "state_machine.apply", "upto=" << known << " applied=" << applied_);
            reading_ = false;
            // A follower may know only that a part of a batch is committed: it waits for the rest.
            if (slice.batches[0]->last_index() > known && committed_ == known) return;
            for (const auto& b : slice.batches)
              if (b->last_index() <= known) waiting_.add(b, {}, applied_);
            advance();
            report();
          },
          [this](const caf::error&) {
            // The log store has ended, or does not have the entry yet; the next apply asks again.
            reading_ = false;
          });
}

// -- the user's code ------------------------------------------------------------------------------

// False when the machine broke its contract; the node then ends.
template <class Call>
bool state_machine::guarded(Call call, uint32_t wanted, const frames& results) {
  try {
    call();
  } catch (const unfit_program& e) {
    refuse_program(e.what());
    return false;
  } catch (const machine_storage_failure& e) {
    exit_with(raft_errc::storage_failed, e.what());
    return false;
  } catch (const std::exception& e) {
    return fail(e.what()), false;
  } catch (...) {
    return fail("an exception that is no std::exception"), false;
  }
  if (results.size() == wanted) return true;
  fail("gave " + std::to_string(results.size()) + " results where " + std::to_string(wanted) +
       " were due");
  return false;
}

void state_machine::fail(const std::string& why) {
  if (machine_activity::current() != nullptr) {
    TROUPE_EVENT(error) << "the state machine has failed in " << activity_.text();
    activity_.on_failure();
  }
  exit_with(raft_errc::machine_failed, why);
}

void state_machine::exit_with(raft_errc code, const std::string& why) {
  TROUPE_EVENT(error) << "state machine failed; exiting: " << why;
  failed_ = true;
  exit_code_ = code;
  options_.node->board->fail(code, why);
  self_->quit(make_error(code));
}

// The data that the node has at its start is judged before any new entry is applied. A conflict in
// later entries may be one with a release long ago, so it counts only if it is still there when the
// node has caught up with the cluster.
void state_machine::check_program() {
  const auto& format = options_.node->format;
  if (!format || !usable() || applied_ < judged_from_) return;
  std::vector<std::string> conflicts;
  bool is_judged = true;
  if (hooks_.predecessor() != fitting_predecessor_) {
    is_judged = guarded([&] { conflicts = review_of_loaded(*format, *options_.hosted).refusals; });
    fitting_predecessor_.reset();
    if (conflicts.empty()) fitting_predecessor_ = hooks_.predecessor();
  }
  has_conflict_ = !conflicts.empty();
  const bool may_defer = std::exchange(may_defer_verdict_, !has_conflict_);
  if (!is_judged || !has_conflict_) return;
  if (may_defer) judged_from_ = options_.node->board->read(&metrics::cluster_committed);
  if (applied_ >= judged_from_) refuse_program(refusal_for(conflicts));
}

// The node stays until the leader has had time to ask for its description, so that the cluster's
// health can say why it is gone.
void state_machine::refuse_program(const std::string& why) {
  using std::chrono::seconds;
  failed_ = true;
  options_.node->board->post([](metrics& m) { m.is_program_refused = true; });
  halt(machine_state::cause::unsupported, why);
  const auto stay = 2 * options_.node->config.timing.election_timeout_max;
  exit_.set(self_, self_->clock().now() + std::clamp<duration>(stay, seconds(1), seconds(5)));
}

caf::result<done> state_machine::on_visit(const visit& m) {
  if (visits_.size() >= max_visits) return make_error(raft_errc::busy);
  visits_.emplace_back(m, route::of_current(self_, make_error(raft_errc::busy)));
  serve_visits();
  return caf::delegated<done>{};
}

// After a restart, a reader sees no less than before it, and no state that is not judged yet.
log_index state_machine::readable_from() const {
  return std::max(options_.beginning.committed, judged_from_);
}

// A visit that is dropped gets `busy`.
void state_machine::serve_visits() {
  const bool replays = state_ != state::missing && applied_ < readable_from();
  if (visits_.empty() || replays) return;
  for (const auto& [m, to] : std::exchange(visits_, {})) {
    if (!usable() || applied_ < version_known_from()) continue;
    const machine_activity::scope working(activity_, machine_work::visit, applied_);
    if (guarded([&, &m = m] { m.what(*options_.hosted); })) to.deliver(self_, done{});
  }
}

// -- queries --------------------------------------------------------------------------------------

void state_machine::on_query(query& m) {
  if (state_ == state::missing || !queries_.has_space_for(m)) return refuse(m, raft_errc::busy);
  m.index = std::max({m.index, version_known_from(), readable_from()});
  queries_.add(std::move(m));
  watch_expiry();
  want_answers();
}

// The route of the query that it replaces gives the answer `dropped`.
caf::result<outcome> state_machine::on_standing_query(standing_query& m) {
  auto& slot = standing_[m.asker];
  slot = {std::move(m), route::of_current(self_, outcome{{}, raft_errc::dropped})};
  serve_standing_queries();
  return caf::delegated<outcome>{};
}

void state_machine::serve_standing_queries() {
  if (standing_.empty() || applied_ < std::max(version_known_from(), readable_from())) return;
  const machine_activity::scope working(activity_, machine_work::read, applied_);
  std::erase_if(standing_, [this](const auto& waiting) {
    const auto& asked = waiting.second.first;
    outcome answer{{}, raft_errc::none, {}, applied_};
    const auto ask = [&] { options_.hosted->query(asked.question, answer.results); };
    if (!usable() || !guarded(ask, 1, answer.results)) return false;
    if (*answer.results.begin() == asked.idle_result) return false;
    waiting.second.second.deliver(self_, std::move(answer));
    return true;
  });
}

void state_machine::watch_expiry() {
  if (queries_.next_expiry() != instant::max()) expiry_.set(self_, queries_.next_expiry());
}

void state_machine::on_tick(const tick& t) {
  if (exit_.on_tick(self_, t)) return fail(shown_.why);
  subscribers_.on_tick(t);
  commits_.on_tick(t);
  cleaner_.on_tick(t);
  if (results_news_.on_tick(self_, t)) publish();
  if (!expiry_.on_tick(self_, t)) return;
  for (const query& q : queries_.take_expired(self_->clock().now()))
    refuse(q, q.index <= applied_ ? raft_errc::busy : raft_errc::not_leader);
  watch_expiry();
}

// The message comes after those in the mailbox.
void state_machine::want_answers() {
  if (queries_.ready(applied_) && !std::exchange(answering_, true))
    self_->send(self_, answer_more{});
}

void state_machine::on_answer_more() {
  answering_ = false;
  auto now = self_->clock().now();
  for (const auto end = now + query_slice; now < end; now = self_->clock().now()) {
    if (state_ == state::loading || failed_ || !queries_.ready(applied_)) break;
    const auto q = queries_.take();
    if (now >= q.until || !usable() || queries_.repeats_slow_one(q, now)) {
      refuse(q, raft_errc::busy);
      continue;
    }
    answer(q);
    queries_.on_answered(q, now, self_->clock().now());
  }
  publish();
  if (state_ != state::loading && !failed_) want_answers();
}

void state_machine::answer(const query& q) {
  outcome answer{q.id, raft_errc::none, {}, q.asks_for_index ? q.index : applied_, {}};
  frames& results = answer.results;
  const auto* t = options_.node->board->tracing();
  auto span = t != nullptr && q.span ? t->begin("raft.query", q.span->context()) : nullptr;
  const machine_activity::scope working(activity_, machine_work::read, applied_);
  options_.hosted->set_clock(clock_.at(self_->clock().now()));
  // A front sends again the reads that get no result. The first query is only its envelope.
  const bool may_answer_some = options_.node->format && q.most != no_bound;
  machine_activity::time_slice slice;
  for (const auto question : q.queries) {
    if (may_answer_some && !results.empty() && slice.is_over()) break;
    const auto count = results.size();
    const auto bytes = results.bytes().size();
    if (const auto code = answer_one(question, q.id, results); code != raft_errc::none) {
      answer = {q.id, code, {}, {}, {}};
      break;
    }
    if (results.bytes().size() > q.most.value) {
      results.keep(count, bytes);
      break;
    }
  }
  if (results.size() == 1 && hooks_.has_no_news(*q.queries.begin(), *results.begin())) {
    auto again = q;
    again.index = applied_.next();
    queries_.add(std::move(again));
    return watch_expiry();
  }
  done_.reads += results.size();
  if (span && answer.code == raft_errc::none) finish(span), q.span->succeed();
  q.to.deliver(self_, std::move(answer));
}

// An error is the answer to the whole read.
raft_errc state_machine::answer_one(std::string_view question, request_id id, frames& results) {
  const machine_activity::request running(question, 0, id);
  if (running.must_wait()) return raft_errc::busy;
  std::string refusal;
  if (running.is_refused()) {
    if (options_.node->format) refusal = options_.node->format->refused_query(running.refusal());
    if (refusal.empty()) return raft_errc::invalid;
    question = refusal;
  }
  const bool is_answered =
      guarded([&] { options_.hosted->query(question, results); }, results.size() + 1, results);
  if (is_answered) return raft_errc::none;
  return exit_code_ == raft_errc::storage_failed ? raft_errc::busy : raft_errc::machine_failed;
}

void state_machine::refuse(const query& q, raft_errc why) {
  q.to.deliver(self_, outcome{q.id, why, {}, {}, {}});
}

caf::result<entry_slice> state_machine::on_read_entries(const read_entries& m) {
  if (state_ == state::missing) return entry_slice{raft_errc::busy, {}, m.from};
  subscribers_.add(m);
  if (usable() && !results_.is_replaying()) subscribers_.serve(applied_);
  return caf::delegated<entry_slice>{};
}

caf::result<log_hash> state_machine::on_hash_log(const hash_log& m) {
  if (m.results_after) return log_hash{.results = results_.marks_after(*m.results_after)};
  if (m.index > applied_ || !m.index) return log_hash{};
  const auto to = route::of_current(self_, log_hash{});
  self_->request(options_.node->store, caf::infinite, read_log{m.index, byte_count(0)})
      .then(
          [this, to, index = m.index](const log_slice& s) {
            to.deliver(self_, log_hash{hash_up_to(*s.batches[0], index)});
          },
          [this, to](const caf::error&) { to.deliver(self_, log_hash{}); });
  return caf::delegated<log_hash>{};
}

// -- erased data ----------------------------------------------------------------------------------

// A blank entry only tells the time, at which keys may expire. What was due at an entry that the
// machine has on its own disk is unknown.
bool state_machine::may_erase(const batch& b) const {
  if (b.kind() != batch_kind::blank || b.last_index() <= stored_) return true;
  const auto due = options_.hosted->due();
  return due && due <= b.time();
}

caf::result<made_clean_snapshot> state_machine::on_make_clean_snapshot(
    const make_clean_snapshot& m) {
  // The recorder still has the keys of past handlers, also of reads.
  for (auto& byte : options_.recorder.access().activity.key) byte.store(0);
  if (!usable() || applied_ < std::max(held_, options_.beginning.committed))
    return make_error(raft_errc::busy);
  return cleaner_.on_request(m);
}

state_machine_actor::behavior_type state_machine::behavior() {
  return {
      [this](apply& m) { on_apply(m); },
      [this](query& m) { on_query(m); },
      [this](const visit& m) { return on_visit(m); },
      [this](const read_entries& m) { return on_read_entries(m); },
      [this](const hash_log& m) { return on_hash_log(m); },
      [this](const make_snapshot&) -> caf::result<made_snapshot> {
        if (!usable()) return make_error(raft_errc::busy);
        digests_.give_up();
        return snapshots_.on_make_snapshot();
      },
      [this](const make_clean_snapshot& m) { return on_make_clean_snapshot(m); },
      [this](const load_snapshot&) { on_load_snapshot(); },
      [this](const snapshot_quarantined& m) { snapshots_.on_quarantined(m.snapshot); },
      [this](const watch_machine&) { return on_watch_machine(); },
      [this](const server_news& m) { on_server_news(m); },
      [this](const handler_news& m) { activity_.hear(m.request); },
      [this](const purge_news& m) { snapshots_.on_purge_news(m); },
      [this](const configure&) { snapshots_.make_if_due(); },
      [this](const make_room&) { digests_.give_up(), snapshots_.make_if_due(); },
      [this](const digest_more&) { digests_.on_more(); },
      [this](const diverged& m) { on_diverged(m); },
      [this](const snapshot_more&) { snapshots_.on_more(); },
      [this](const answer_more&) { on_answer_more(); },
      [this](const tick& t) { on_tick(t); },
      [this](standing_query& m) { return on_standing_query(m); },
  };
}

}  // namespace troupe
