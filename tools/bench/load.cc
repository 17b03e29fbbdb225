#include "tools/bench/load.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <future>

namespace troupe::bench {
namespace {

using clock = std::chrono::steady_clock;

// At most this many latencies are kept for the percentiles. Longer runs are sampled.
constexpr size_t most_samples = 4'000'000;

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
  client(shared& s, raft& leader, size_t batch) : shared_(&s), leader_(&leader), batch_(batch) {}

  void send() {
    if (rounds_ % shared_->rounds_at_once == 0 && shared_->to_send.fetch_sub(1) <= 0) {
      if (shared_->running.fetch_sub(1) == 1) shared_->finished.set_value();
      return;
    }
    outstanding_ = batch_;
    sampled_ = ++rounds_ % shared_->sample_every == 0;
    if (sampled_) sent_ = clock::now();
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
  size_t outstanding_ = 0;
  bool sampled_ = false;
  uint64_t rounds_ = 0;
  clock::time_point sent_;
  std::vector<uint64_t> latencies_;
};

}  // namespace

uint64_t measured::percentile(double p) const {
  if (latencies.empty()) return 0;
  const auto at = static_cast<size_t>(p * static_cast<double>(latencies.size() - 1));
  return latencies[at];
}

measured run(std::vector<raft> leaders, const work& w) {
  const uint64_t rounds = (w.operations + w.batch - 1) / w.batch;
  const auto at_once = std::clamp<uint64_t>(rounds / w.clients / 16, 1, 16);
  shared s{std::string(w.value_bytes, 'x'), at_once, {}, {}, {}, 1, {}};
  s.to_send = static_cast<int64_t>((rounds + at_once - 1) / at_once);
  s.running = w.clients;
  s.sample_every = std::max<uint64_t>(1, w.operations / w.batch / most_samples);
  std::vector<client> clients;
  clients.reserve(w.clients);
  for (size_t i = 0; i < w.clients; ++i)
    clients.emplace_back(s, leaders[i * leaders.size() / w.clients], w.batch);
  const std::vector<int> self = {::getpid()};
  const auto before = usage_of(self);
  const auto start = clock::now();
  for (auto& c : clients) c.send();
  s.finished.get_future().wait();
  measured m;
  m.seconds = std::chrono::duration<double>(clock::now() - start).count();
  m.used = usage_of(self);
  m.used.cpu_seconds -= before.cpu_seconds;
  m.failures = s.failures;
  for (auto& c : clients) {
    m.operations += c.rounds() * w.batch;
    m.latencies.insert(m.latencies.end(), c.latencies().begin(), c.latencies().end());
  }
  std::ranges::sort(m.latencies);
  return m;
}

}  // namespace troupe::bench
