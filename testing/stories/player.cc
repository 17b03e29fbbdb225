#include "testing/stories/player.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "caf/send.hpp"
#include "testing/stories/commands.h"
#include "testing/stories/script.h"

namespace troupe::sim::story {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// When nothing new was said for so long, all is quiet. Longer than a commit takes to get around.
constexpr duration quiet = milliseconds(5);
constexpr duration patience = seconds(1);
// Of an election timeout: there must be one.
constexpr duration random_part = std::chrono::nanoseconds(1);

cluster_options options_for(size_t members, size_t others) {
  cluster_options o;
  o.nodes = members + others;
  o.voters = members;
  // A thirty-second part of a heartbeat interval is a time that shows in a trace: two whole
  // milliseconds.
  o.timing.heartbeat_interval = milliseconds(64);
  o.timing.election_timeout_max = milliseconds(200);
  o.timing.election_timeout_min = o.timing.election_timeout_max - random_part;
  return o;
}

weather one_millisecond() {
  weather w;
  w.delay_min = w.delay_max = milliseconds(1);
  return w;
}

bool contains(const std::vector<node_id>& all, node_id id) {
  return std::ranges::find(all, id) != all.end();
}

}  // namespace

// -- the whole ------------------------------------------------------------------------------------

absl::StatusOr<std::string> play(absl::string_view story, uint64_t seed) {
  auto scenes = parse(story);
  player p(seed);
  for (auto& s : scenes) {
    if (s.command.empty()) continue;
    auto trace = p.carry_out(s.command);
    if (!trace.ok()) return trace.status();
    s.trace = *std::move(trace);
  }
  return to_text(scenes);
}

absl::StatusOr<std::string> player::carry_out(absl::string_view text) {
  for (const auto& c : vocabulary()) {
    const auto arguments = match(c.pattern, text);
    if (!arguments) continue;
    c.act(*this, *arguments);
    settle();
    if (!stage_->broken().empty()) return absl::InternalError(stage_->broken());
    trace_.close(seen_);
    return trace_.take();
  }
  return absl::InvalidArgumentError(absl::StrCat("no such command: ", text));
}

// -- time -----------------------------------------------------------------------------------------

void player::see(node_id from, node_id to, const caf::message& m) {
  const auto known = [&](log_index index) { return facts_->entry_at(from, index); };
  const bool lost =
      contains(nodes().ids(), to) && (!net().connected(from, to) || !nodes().is_up(to));
  trace_.message(from, to, describe(m, known), lost);
}

// When time has moved, all has happened that could at the instant before. A few microseconds
// make no other instant.
void player::look() {
  const auto now = stage_->now();
  if (now <= seen_ + std::chrono::microseconds(100)) return;
  for (auto& f : facts_->news()) trace_.fact(f.of, std::move(f.what));
  trace_.close(seen_);
  seen_ = now;
}

bool player::run_until(const std::function<bool()>& done, duration limit) {
  return stage_->run_until(
      [&] {
        look();
        return done();
      },
      limit);
}

void player::settle() {
  for (;;) {
    const auto end = trace_.last_news() + quiet;
    if (stage_->now() >= end) return;
    run_until([] { return false; }, end - stage_->now());
  }
}

void player::wait(duration d) {
  run_until([] { return false; }, d);
}

template <class Reply>
void player::await(const pending<Reply>& answer) {
  run_until([&] { return answer->has_value(); }, patience);
}

// -- the cluster ----------------------------------------------------------------------------------

// Actors that end may still say something.
player::~player() {
  if (stage_) net().watch(nullptr);
}

void player::open(const std::vector<node_id>& members, const std::vector<node_id>& others) {
  stage_ = std::make_unique<stage>(options_for(members.size(), others.size()), seed_);
  facts_ = std::make_unique<facts>(nodes(), net().observer({}, {})->seen());
  net().set_weather(one_millisecond());
  // Of two answers that are awaited, that of the lesser node always comes first.
  for (const auto from : nodes().ids())
    for (const auto to : nodes().ids())
      net().set_line(from, to, {0, std::chrono::microseconds(from.value)});
  net().watch([this](node_id from, node_id to, const caf::message& m) { see(from, to, m); });
  seen_ = stage_->now();
  trace_.begin(seen_);
  for (const auto id : nodes().ids()) tell_whether_to_campaign(id);
}

void player::begin_in_the_middle(node_id leader, std::vector<node_id> followers,
                                 const std::vector<node_id>& others) {
  followers.push_back(leader);
  open(followers, others);
  time_out_first({leader});
  settle();
  trace_.take();
  trace_.begin(seen_);
  show_logs();
}

void player::tell_whether_to_campaign(node_id id) {
  configure c;
  c.elections = contains(candidates_, id);
  caf::anon_send(nodes().handle_of(id).server(), c);
}

std::vector<node_id> player::leaders() const {
  auto all = stage_->nodes().up();
  std::erase_if(all, [&](node_id id) { return !facts_->leads(id); });
  return all;
}

void player::time_out_first(const std::vector<node_id>& who) {
  candidates_ = who;
  for (const auto id : nodes().up()) tell_whether_to_campaign(id);
  const auto before = leaders();
  run_until(
      [&] {
        return std::ranges::any_of(leaders(), [&](node_id id) { return !contains(before, id); });
      },
      patience);
}

void player::start(node_id id) {
  run_until(
      [&] {
        nodes().start(id);
        return nodes().is_up(id);
      },
      patience);
  tell_whether_to_campaign(id);
}

void player::wipe(node_id id) {
  nodes().wipe(id);
  facts_->forget(id);
}

// -- clients and operators ------------------------------------------------------------------------

void player::write(node_id at) { await(stage_->begin_write(at)); }

void player::read(node_id at, read_mode mode) { await(stage_->begin_read(at, mode)); }

void player::order(admin_command what) {
  const auto all = leaders();
  const auto newest = std::ranges::max_element(
      all, {}, [&](node_id id) { return nodes().handle_of(id).metrics().vote.leader; });
  if (newest != all.end()) await(stage_->begin(*newest, std::move(what)));
}

void player::change_members(core::member_change::kind what, const std::vector<node_id>& who) {
  core::member_change change{what, {}, {}};
  for (const auto id : who) change.nodes[id].address = address_of(id);
  order(troupe::change_members{{change}, false, {}});
}

void player::show_logs() {
  for (auto& f : facts_->present()) trace_.fact(f.of, std::move(f.what));
}

}  // namespace troupe::sim::story
