#include "tools/bench/load.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <thread>

namespace troupe::bench {
namespace {

using clock = std::chrono::steady_clock;

// At most this many latencies are kept for the percentiles. Longer runs are sampled.
constexpr size_t most_samples = 200'000;

struct shared {
  std::string value;
  // Clients take their work in parts, or the cores would contend for this counter.
  uint64_t rounds_at_once;
  std::atomic<int64_t> to_send;  // parts
  std::atomic<size_t> running;
  std::atomic<uint64_t> failures{0};
  uint64_t sample_every = 1;
  std::promise<void> finished;
};

class client {
 public:
  // Clients with different numbers sample different rounds.
  client(shared& s, raft& leader, size_t batch, uint64_t number)
      : shared_(&s), leader_(&leader), batch_(batch), until_sample_(number % s.sample_every) {}

  void send() {
    if (rounds_ % shared_->rounds_at_once == 0 && shared_->to_send.fetch_sub(1) <= 0) {
      if (shared_->running.fetch_sub(1) == 1) shared_->finished.set_value();
      return;
    }
    outstanding_ = batch_;
    ++rounds_;
    sampled_ = until_sample_-- == 0;
    if (sampled_) sent_ = clock::now(), until_sample_ = shared_->sample_every - 1;
    for (size_t i = 0; i < batch_; ++i)
      leader_->write(shared_->value, [this](const answer& a) { on_answer(a); });
  }

  const std::vector<uint64_t>& latencies() const { return latencies_; }
  uint64_t rounds() const { return rounds_; }

 private:
  // All answers of a client come from one edge actor, so there is one call at a time.
  void on_answer(const answer& a) {
    if (a.code != raft_errc::none) shared_->failures.fetch_add(1, std::memory_order_relaxed);
    if (--outstanding_ != 0) return;
    if (sampled_) latencies_.push_back(static_cast<uint64_t>((clock::now() - sent_).count()));
    send();
  }

  shared* shared_;
  raft* leader_;
  size_t batch_;
  uint64_t until_sample_;  // rounds
  size_t outstanding_ = 0;
  bool sampled_ = false;
  uint64_t rounds_ = 0;
  clock::time_point sent_;
  std::vector<uint64_t> latencies_;
};

measured run_closed(std::vector<raft>& leaders, const work& w) {
  const uint64_t rounds = (w.operations + w.batch - 1) / w.batch;
  const auto at_once = std::clamp<uint64_t>(rounds / w.clients / 16, 1, 16);
  shared s{std::string(w.value_bytes, 'x'), at_once, {}, {}, {}, w.sample_every(), {}};
  s.to_send = static_cast<int64_t>((rounds + at_once - 1) / at_once);
  s.running = w.clients;
  std::vector<client> clients;
  clients.reserve(w.clients);
  for (size_t i = 0; i < w.clients; ++i)
    clients.emplace_back(s, leaders[i * leaders.size() / w.clients], w.batch, i);
  const auto start = clock::now();
  for (auto& c : clients) c.send();
  s.finished.get_future().wait();
  measured m;
  m.seconds = std::chrono::duration<double>(clock::now() - start).count();
  m.failures = s.failures;
  for (auto& c : clients) {
    m.operations += c.rounds() * w.batch;
    m.latencies.insert(m.latencies.end(), c.latencies().begin(), c.latencies().end());
  }
  return m;
}

class open_loop {
 public:
  explicit open_loop(const work& w)
      : work_(w),
        rounds_((w.operations + w.batch - 1) / w.batch),
        sample_every_(w.sample_every()),
        latencies_((rounds_ + sample_every_ - 1) / sample_every_) {}

  measured run(std::vector<raft>& leaders) {
    const std::string value(work_.value_bytes, 'x');
    auto now = start_ = clock::now();
    for (uint64_t round = 0; round < rounds_; ++round) {
      if (const auto due = start_ + work_.due_after(round); due > now) {
        std::this_thread::sleep_until(due);
        now = clock::now();
      }
      if (round >= work_.clients) await_rounds(round - work_.clients + 1);
      send(leaders[round % leaders.size()], value, round);
    }
    await_rounds(rounds_);
    const std::chrono::duration<double> took =
        std::max<std::chrono::nanoseconds>(clock::now() - start_, work_.due_after(rounds_));
    return {took.count(), {}, rounds_ * work_.batch, failures_, std::move(latencies_)};
  }

 private:
  // The answers to one thread keep their order, so the last one ends the round.
  void send(raft& leader, std::string_view value, uint64_t round) {
    for (size_t i = 1; i < work_.batch; ++i)
      leader.write(value, [this](const answer& a) { count(a); });
    leader.write(value, [this, round](const answer& a) {
      if (round % sample_every_ == 0)
        latencies_[round / sample_every_] =
            static_cast<uint64_t>((clock::now() - start_ - work_.due_after(round)).count());
      count(a);
    });
  }

  void count(const answer& a) {
    if (a.code != raft_errc::none) failures_.fetch_add(1, std::memory_order_relaxed);
    answers_.fetch_add(1, std::memory_order_release);
  }

  // Every write is answered by its deadline. The sleep adds to the latency of a write that is late.
  void await_rounds(uint64_t rounds) const {
    while (answers_.load(std::memory_order_acquire) < rounds * work_.batch)
      std::this_thread::sleep_for(std::chrono::microseconds(50));
  }

  const work work_;
  const uint64_t rounds_;
  const uint64_t sample_every_;
  std::vector<uint64_t> latencies_;
  clock::time_point start_;
  std::atomic<uint64_t> answers_{0};
  std::atomic<uint64_t> failures_{0};
};

}  // namespace

std::chrono::nanoseconds work::due_after(uint64_t round) const {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(
      std::chrono::duration<double>(static_cast<double>(round * batch) / rate));
}

uint64_t work::sample_every() const { return 1 + operations / batch / most_samples; }

uint64_t measured::percentile(double p) const {
  if (latencies.empty()) return 0;
  const auto at = static_cast<size_t>(p * static_cast<double>(latencies.size() - 1));
  return latencies[at];
}

measured run(std::vector<raft> leaders, const work& w) {
  const std::vector<int> self = {::getpid()};
  std::vector<leader_id> led_by;
  led_by.reserve(leaders.size());
  for (const auto& node : leaders) led_by.push_back(node.metrics().leader);
  const auto before = usage_of(self);
  auto m = w.rate == 0 ? run_closed(leaders, w) : open_loop(w).run(leaders);
  m.used = usage_of(self);
  m.used.cpu_seconds -= before.cpu_seconds;
  for (size_t i = 0; i < leaders.size(); ++i)
    if (!leaders[i].is_leader() || leaders[i].metrics().leader != led_by[i]) ++m.lost_leaders;
  std::ranges::sort(m.latencies);
  return m;
}

}  // namespace troupe::bench
