#include "testing/bank/backlogs.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/programs/description/own_request.h"
#include "actors/replicated/couriers.h"
#include "proto/trace.h"
#include "testing/bank/actor_guests.h"
#include "testing/bank/backlog_program.h"
#include "testing/bank/deployment.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {
namespace {

using namespace std::chrono_literals;
using backlog::work_id;

constexpr size_t shard_count = backlog::worker::shard_count;
// Work is set aside for a minute after two kills, and is parked after four.
constexpr int kills_to_set_aside = 2, kills_to_park = 4;
// After the last fault, the hosts start and the shards elect their leaders in this time.
constexpr duration time_to_recover = 10s;
constexpr duration max_probe_latency = 3s, max_gap_between_slow_writes = 10s;
// When no work has ended for so long, a shard must list a failure, the operator helps, and the seed
// fails.
constexpr duration stall_until_listed = 20s, stall_until_retry = 75s, max_stall = 90s;

template <class T>
T draw(dice& chance, std::initializer_list<T> values) {
  return values.begin()[chance.below(values.size())];
}

size_t shard_of(const std::string& key) { return entity_detail::shard_of(key, shard_count); }

std::string key_in(size_t shard, const std::string& prefix) {
  for (int i = 0;; ++i)
    if (auto key = absl::StrCat(prefix, "-", i); shard_of(key) == shard) return key;
}

std::string text_of(const work_id& w) {
  return absl::StrCat("number ", w.number, " of the ", w.stream, " at ", w.key);
}

// Pieces of work of one kind that arrive together.
struct burst {
  enum class kind { calls, one_way_calls, responses, timers, writes };

  kind of = kind::calls;
  duration begins_after{0};
  uint64_t count = 0;
  int64_t work_ms = 0;

  duration work() const { return count * work_ms * 1ms; }
};

// No handler takes 250 ms, at which a real node would report it as slow: virtual time has no
// activity monitor.
burst draw_burst(dice& chance, duration work, duration begins_after) {
  using enum burst::kind;
  burst b{draw(chance, {calls, calls, one_way_calls, responses, timers, writes}), begins_after};
  const int64_t max_count = b.of == writes ? 150 : 600;
  b.work_ms = std::clamp<int64_t>(work / 1ms / max_count, draw(chance, {5, 20, 80}), 200);
  b.count = std::clamp<int64_t>(work / 1ms / b.work_ms, 1, max_count);
  return b;
}

// The faults last up to twenty times as long as in other seeds, so they are rarer. Those of disks
// and directories are left to payments.h.
void stretch_faults(scenario& plan, dice& chance) {
  plan.trouble = draw<duration>(chance, {10s, 30s, 90s});
  for (auto* mean : {&plan.partitions, &plan.crashes, &plan.pauses, &plan.order_every}) *mean *= 20;
  plan.disk_faults = plan.wipes = plan.rots = plan.mistakes = {};
  plan.slow_disks.clear();
  plan.small_disks.clear();
  plan.disk_hangs = false;
  plan.mean_downtime = draw<duration>(chance, {200ms, 1s, 2s});
  // These would cost many steps in each virtual second.
  if (!plan.cluster.is_managed()) plan.cluster.nodes = std::min<size_t>(plan.cluster.nodes, 5);
  plan.cluster.timing = {};
  plan.cluster.limits.replication = {};
  plan.cluster.compaction.snapshot_after_entries *= 20;
  plan.cluster.check_interval += 10s;
  plan.clients = 1;
  plan.think_max = 1s;
}

struct slow_writer {
  uint64_t open_writes = 0;
  instant answered_at;
};

class backlog_guests final : public actor_guests, backlog::observer {
 public:
  backlog_guests() : actor_guests(entity_detail::shard_description<backlog::worker>()) {
    backlog::simulation = this;
  }
  backlog_guests(const backlog_guests&) = delete;
  backlog_guests& operator=(const backlog_guests&) = delete;
  ~backlog_guests() override { backlog::simulation = nullptr; }

  void adapt(scenario& plan, dice chance) override {
    adapt_to_two_groups(plan, chance);
    stretch_faults(plan, chance);
    plan.cluster.guest = [this](node_id) { return machine_with_sessions(program()); };
    const bool is_long = chance.chance(0.6);
    for (auto left = chance.between(4, 8); left > 0; --left) {
      const auto work = chance.between(500ms, is_long ? 20s : 3s);
      bursts_.push_back(draw_burst(chance, work, chance.between(0s, plan.trouble / 2)));
    }
    // The longest one drains without faults.
    bursts_.push_back(draw_burst(chance, is_long ? chance.between(30s, 120s) : 2s, plan.trouble));
    std::ranges::sort(bursts_, std::greater(), &burst::begins_after);
    plan.time_for_backlog = 2 * max_stall;
    for (const auto& b : bursts_) plan.time_for_backlog += 2 * b.work();
    work_between_kills_ = draw<duration>(chance, {1s, 4s}) * (is_long ? 4 : 1);
  }
  bool served() const override { return has_all_ended_; }
  bool at_rest() const override { return open_requests() == 0; }

 private:
  const group& group_of(size_t shard) const { return where().nodes.groups().at(shard); }
  // Null if it has none.
  replica* leader_of(size_t shard) const {
    return where().nodes.replica_of(group_of(shard), where().nodes.leader_of(group_of(shard)));
  }
  instant now() const { return where().time.now(); }

  caf::actor_addr connect() {
    const auto& client = entity_detail::handle_description<backlog::worker>::get();
    return open_two_shards(client);
  }

  void start_clients() override {
    where().nodes.let_evaluations_take_time();
    began_at_ = now();
    handle_ = connect();
    probe_handle_ = where().chance.chance(0.5) ? handle_ : connect();
    begin_due_bursts();
  }

  void attend(raft replica) override {
    add_shards_as_call_targets(replica, shard_count);
    attach_couriers(system(), replica, program(), nullptr);
  }

  // -- the work --

  void begin_due_bursts() {
    may_begin_ = may_begin_ || (logs_outcomes(group_of(0)) && logs_outcomes(group_of(1)));
    for (; may_begin_ && !bursts_.empty(); bursts_.pop_back()) {
      if (now() < began_at_ + bursts_.back().begins_after) break;
      begin_burst(bursts_.back());
    }
    if (!bursts_.empty() || !where().calm) return call_after(100ms, [this] { begin_due_bursts(); });
    progress_at_ = now();
    audit();
    call_after(time_to_recover, [this] { start_probes(); });
  }

  std::string any_key(const std::string& role) const {
    const auto shard = where().chance.below(shard_count);
    return key_in(shard, absl::StrCat(role, where().chance.below(2)));
  }

  void begin_burst(const burst& b) {
    const auto key = any_key("worker");
    TROUPE_EVENT(debug) << "SIM " << key << " gets " << b.count << " times " << b.work_ms
                        << " ms of kind " << static_cast<int>(b.of);
    if (b.of == burst::kind::writes) return send_writes(key, b);
    if (b.of == burst::kind::timers)
      return order({{key, backlog::timer_stream}}, key, backlog::set_timers{b.count, b.work_ms});
    backlog::make_calls m{.to = key,
                          .count = b.count,
                          .is_one_way = b.of == burst::kind::one_way_calls,
                          .has_equal_bytes = where().chance.chance(0.7)};
    (b.of == burst::kind::responses ? m.response_ms : m.work_ms) = b.work_ms;
    const auto sender = any_key(m.is_one_way ? "sender" : "worker");
    std::vector<work_id> streams{{key, backlog::calls_from(sender)}};
    if (!m.is_one_way) streams.push_back({sender, backlog::responses_from(key)});
    order(streams, sender, m);
  }

  // The request adds `m.count` pieces of work to each of the streams.
  void order(const std::vector<work_id>& streams, const std::string& key, const auto& m) {
    ++open_orders_;
    const auto on_committed = [this, streams, count = m.count](uint64_t last) {
      --open_orders_;
      for (const auto& s : streams)
        for (uint64_t i = 0; i < count; ++i) expected_[s.key][s.stream].add(last - i);
    };
    insist<uint64_t>(handle_, on_committed, key, m);
  }

  // One actor sends them, since only the requests of one sender keep their order. So each burst has
  // a key of its own.
  void send_writes(const std::string& beside, const burst& b) {
    const auto key = key_in(shard_of(beside), absl::StrCat("written", bursts_.size()));
    writers_[key] = {b.count, now()};
    keep(system().spawn([=, this](caf::event_based_actor* self) {
      for (uint64_t number = 1; number <= b.count; ++number) {
        const work_id work{key, backlog::write_stream, number};
        self->request(caf::actor_cast<caf::actor>(handle_), caf::infinite, key,
                      backlog::slow_write{number, b.work_ms})
            .then([this, work](uint64_t /*number*/) { on_write_answered(work, {}); },
                  [this, work](const caf::error& e) { on_write_answered(work, e); });
      }
    }));
  }

  void on_write_answered(const work_id& work, const caf::error& e) {
    auto& writer = writers_.at(work.key);
    writer = {writer.open_writes - 1, now()};
    count_answer();
    if (!e)
      expected_[work.key][work.stream].add(work.number);
    else if (e != raft_errc::invalid || kills_in(work) < kills_to_set_aside)
      complain(text_of(work) + " got " + to_text(e));
  }

  void on_failed_call(const std::string& sender, const std::string& error) override {
    complain("a call of " + sender + " got an error that no handler gave: " + error);
  }

  // -- kills --

  void spend(const work_id& on, std::chrono::milliseconds time) override {
    if (!*presence()) return;
    auto& nodes = where().nodes;
    const auto host = nodes.running_site();
    if (!host) return;
    if (!where().calm && draw_kill(on, time))
      call_after(where().chance.between(0ms, time / 2), [&nodes, host] {
        if (nodes.is_up(host)) nodes.kill(host);
      });
    where().time.spend(time);
    if (!*presence() || nodes.running_site()) return;
    ++kills_[on];
    TROUPE_EVENT(debug) << "SIM n" << host << " has ended in " << text_of(on);
  }

  // After a kill, the next leader often dies in the same work, or a few handlers later.
  bool draw_kill(const work_id& in, duration time) {
    auto& chance = where().chance;
    const bool kills = deadly_.erase(in) != 0 || (is_next_kill_near_ && chance.chance(0.2)) ||
                       chance.between(0s, work_between_kills_) < time;
    if (!kills) return false;
    if (chance.chance(kills_in(in) == 0 ? 0.4 : 0.8)) deadly_.insert(in);
    is_next_kill_near_ = chance.chance(0.4);
    return true;
  }

  int kills_in(const work_id& work) const { return kills_.contains(work) ? kills_.at(work) : 0; }

  // -- reads and writes beside the backlog --

  void start_probes() {
    for (auto& [key, writer] : writers_) writer.answered_at = now();
    watch_writers();
    for (size_t shard = 0; shard < shard_count; ++shard) {
      probe<uint64_t>("a write", key_in(shard, "probe"), backlog::touch{});
      probe<backlog::tallies>("a read", key_in(shard, "worker0"), backlog::get_tallies{});
    }
  }

  // A key whose own writes are slow gets its turns too.
  void watch_writers() {
    for (const auto& [key, writer] : writers_)
      if (writer.open_writes > 0 && now() > writer.answered_at + max_gap_between_slow_writes)
        complain("the writes of " + key + " wait behind another backlog");
    if (!has_all_ended_) call_after(1s, [this] { watch_writers(); });
  }

  template <class Result>
  void probe(const char* what, const std::string& key, const auto& m) {
    if (has_all_ended_) return;
    const auto is_answered = std::make_shared<bool>(false);
    call_after(max_probe_latency, [=, this] {
      if (!*is_answered) complain(absl::StrCat(what, " of ", key, " waits behind the backlog"));
    });
    const auto on_answer = [=, this](const Result& /*result*/) {
      *is_answered = true;
      call_after(where().chance.between(0s, 2s), [=, this] { probe<Result>(what, key, m); });
    };
    insist<Result>(probe_handle_, on_answer, key, m);
  }

  // -- the audit --

  // Its answers do not drive it, since a shard that has stopped may give none.
  void audit() {
    const auto missing = first_missing();
    has_all_ended_ = missing.empty();
    for (const auto& [key, streams] : expected_) read_tallies(key);
    if (has_all_ended_) return;
    const auto stall = now() - progress_at_;
    if (stall > max_stall) return complain("committed work does not end: " + missing);
    if (may_have_failures(0) || may_have_failures(1)) listed_at_ = now();
    if (now() - std::max(progress_at_, listed_at_) > stall_until_listed)
      return complain("committed work waits, and no shard lists a failure: " + missing);
    if (stall > stall_until_retry) retry_parked_work();
    call_after(2s, [this] { audit(); });
  }

  // Returns an empty text if all work has ended.
  std::string first_missing() {
    for (const auto& [key, streams] : expected_)
      for (const auto& [stream, wanted] : streams)
        if (const auto count = seen_[key][stream].count; count < wanted.count)
          return absl::StrCat(key, " has handled ", count, " of ", wanted.count, " ", stream);
    for (const auto& [key, writer] : writers_)
      if (writer.open_writes > 0) return "writes of " + key + " have no answer";
    return open_orders_ == 0 ? "" : "a write that makes calls or timers has no answer";
  }

  void read_tallies(const std::string& key) {
    const auto on_tallies = [this, key, is_final = has_all_ended_](const backlog::tallies& found) {
      for (const auto& [stream, tally] : found.by_stream) {
        auto& seen = seen_[key][stream];
        if (tally.count > seen.count) {
          seen = tally;
          progress_at_ = now();
        }
        check_order(key, stream, tally);
        if (is_final && tally.checksum != expected_[key][stream].checksum)
          complain(absl::StrCat(key, " has not handled each of the ", stream, " exactly once"));
      }
    };
    insist<backlog::tallies>(probe_handle_, on_tallies, key, backlog::get_tallies{});
  }

  void check_order(const std::string& key, const std::string& stream, const backlog::tally& tally) {
    for (const auto number : tally.overtaken)
      if (const work_id w{key, stream, number}; !may_be_overtaken(w))
        complain(text_of(w) + " was overtaken or repeated");
  }

  // The response to a call that was set aside returns by another way than the earlier responses.
  bool may_be_overtaken(const work_id& w) const {
    return std::ranges::any_of(kills_, [&](const auto& entry) {
      const auto& [killed, kills] = entry;
      if (kills < kills_to_set_aside) return false;
      if (killed == w)
        return w.stream == backlog::timer_stream ||
               w.stream.starts_with(backlog::responses_from(""));
      return w.stream == backlog::responses_from(killed.key) &&
             killed.stream == backlog::calls_from(w.key) && killed.number > w.number;
    });
  }

  // Asks as `ctl failures` does.
  bool may_have_failures(size_t shard) const {
    auto* leader = leader_of(shard);
    if (leader == nullptr) return true;
    frames answers;
    leader->machine().query(bytes_of({own_request::failures{}}), answers);
    leader->machine().query(
        bytes_of({entity_detail::for_shard(entity_detail::shard_request::set_aside_calls)}),
        answers);
    return std::ranges::any_of(answers, [](std::string_view answer) {
      return value_in_result<entity_detail::entity_failures>(answer)
                 .value_or(entity_detail::entity_failures())
                 .count > 0;
    });
  }

  void retry_parked_work() {
    for (const auto& [work, kills] : kills_) {
      const auto shard = shard_of(work.key);
      auto* leader = leader_of(shard);
      if (kills < kills_to_park || leader == nullptr || !retried_shards_.insert(shard).second)
        continue;
      TROUPE_EVENT(debug) << "SIM the operator retries the failures of shard " << shard;
      caf::anon_send(
          leader->handle().server(),
          propose{{},
                  only({entity_detail::for_shard(entity_detail::shard_request::retry_failures)})});
      progress_at_ = now();
    }
  }

  std::vector<burst> bursts_;  // that have not begun; the next is the last
  instant began_at_;
  bool may_begin_ = false;
  caf::actor_addr handle_, probe_handle_;

  duration work_between_kills_{0};
  bool is_next_kill_near_ = false;
  std::set<work_id> deadly_;  // its next run is killed
  std::map<work_id, int> kills_;

  uint64_t open_orders_ = 0;
  std::map<std::string, slow_writer> writers_;                                    // by key
  std::map<std::string, std::map<std::string, backlog::tally>> expected_, seen_;  // by key, stream
  instant progress_at_;
  instant listed_at_;  // when a shard last had a failure
  std::set<size_t> retried_shards_;
  bool has_all_ended_ = false;
};

}  // namespace

std::unique_ptr<guests> entity_backlogs() { return std::make_unique<backlog_guests>(); }

}  // namespace troupe::sim
