#include "actors/programs/waiting/read_watcher.h"

#include <atomic>
#include <mutex>
#include <utility>

#include "actors/programs/typed_front.h"
#include "actors/programs/waiting/change_poller.h"
#include "actors/protocol/messages/lifetime.h"
#include "caf/send.hpp"

namespace troupe {
namespace {

// Other threads leave their orders here, and many of them share one wake-up.
struct waiter_intake {
  struct order {
    size_t group = 0;
    watched_read read;
    uint64_t waiter = 0;
    watched_reads::callback on_answer = {};  // null: the waiter ends
  };

  void push(order o) {
    std::unique_lock lock(mutex);
    const auto to = watcher;
    if (!to) {
      lock.unlock();
      watched_answer last{raft_errc::shutting_down};
      if (o.on_answer) o.on_answer(last);
      return;
    }
    orders.push_back(std::move(o));
    const bool is_first = orders.size() == 1;
    lock.unlock();
    if (is_first) caf::anon_send(to, wake{});
  }
  std::vector<order> take(bool closes = false) {
    const std::lock_guard lock(mutex);
    if (closes) watcher = nullptr;
    return std::exchange(orders, {});
  }

  std::atomic<uint64_t> last_waiter = 0;
  std::mutex mutex;
  caf::actor watcher;  // null once it has exited
  std::vector<order> orders;
};

// Its reads share no bundle with those of callers, and no metric counts their latency.
front::options options_for_repeats(front::options o) {
  std::erase_if(o.kinds, [](const request_kind& k) { return !k.is_read || k.type == 0; });
  o.session = ~o.session;
  o.owns_partner = false;
  o.reads = read_mode::linearizable;
  o.on_response = {};
  return with_encoded_requests(std::move(o));
}

class read_watcher final : public compat::event_actor {
 public:
  read_watcher(caf::actor_config& config, std::shared_ptr<waiter_intake> intake,
               const front::options& o)
      : compat::event_actor(config),
        intake_(std::move(intake)),
        front_(front::start(home_system(), o)) {
    auto servers = o.groups;
    if (servers.empty()) servers.emplace_back(o.servers, o.find_servers);
    for (size_t i = 0; i < servers.size(); ++i) {
      auto& g = groups_.emplace_back();
      g.poller.emplace(change_poller::owner{this, g.reads, budget_, [this, i] { advance(i); },
                                            o.attempt_timeout, servers.size()},
                       servers[i]);
    }
  }

  const char* name() const override { return "read_watcher"; }
  caf::behavior make_behavior() override {
    lifetime::manage(this);
    // The response to a poll that was given up has no handler any more.
    set_error_handler([](const caf::error&) {});
    compat::set_default_handler(this, [](const compat::content& /*late*/) { return false; });
    return {[this](const wake&) { take_orders(); }, [this](const tick& t) { on_tick(t); }};
  }
  void on_exit() override {
    for (auto& o : intake_->take(/*closes=*/true)) apply(o);
    for (auto& g : groups_) g.reads.end_all(raft_errc::shutting_down);
    groups_.clear();
    if (front_) caf::anon_send_exit(std::exchange(front_, {}), caf::exit_reason::user_shutdown);
  }

 private:
  struct group {
    watched_reads reads;
    std::optional<change_poller> poller;
  };

  void apply(waiter_intake::order& o) {
    auto& reads = groups_.at(o.group).reads;
    if (o.on_answer)
      reads.add(o.read, o.waiter, std::move(o.on_answer));
    else
      reads.remove(o.read, o.waiter);
  }

  void take_orders() {
    auto orders = intake_->take();
    for (auto& o : orders) apply(o);
    for (const auto& o : orders) advance(o.group);
  }

  // A hint may be missed, and an answer may depend on the time or on the leader's program. So each
  // read is repeated anyway, but no more than 200 of them a second.
  duration repeat_interval() const {
    int64_t reads = 0;
    for (const auto& g : groups_) reads += std::ssize(g.reads);
    return std::chrono::seconds(5) + reads * std::chrono::milliseconds(5);
  }

  void on_tick(const tick& t) {
    const bool repeats = next_repeats_.on_tick(this, t);
    for (size_t i = 0; i < groups_.size(); ++i) {
      if (repeats) groups_[i].reads.repeat_older(clock().now() - repeat_interval());
      if (groups_[i].poller.value().on_tick(t) || repeats) advance(i);
    }
  }

  void advance(size_t position) {
    auto& g = groups_[position];
    while (auto next = g.reads.begin_next(clock().now())) {
      if (next->entry.empty())
        g.reads.on_answer(*next, {});
      else
        send_read(position, *next);
    }
    if (g.reads.empty()) return;
    g.poller.value().poll();
    if (!next_repeats_.armed()) next_repeats_.set(this, clock().now() + repeat_interval() / 5);
  }

  // A front answers each request within its own timeout.
  void send_read(size_t position, const watched_read& read) {
    const auto then = [this, position, read](uint8_t code, std::string& result) {
      groups_[position].reads.on_answer(read, {raft_errc{code}, std::move(result)});
      advance(position);
    };
    request(front_, caf::infinite, uint64_t{position}, read.entry)
        .then(then, [this](const caf::error& why) { quit(why); });
  }

  const std::shared_ptr<waiter_intake> intake_;
  caf::actor front_;
  poll_budget budget_;
  std::deque<group> groups_;
  alarm next_repeats_;
};

std::shared_ptr<void> start_watcher(front& of) {
  auto intake = std::make_shared<waiter_intake>();
  const auto watcher =
      of.home_system().spawn<read_watcher>(intake, options_for_repeats(of.settings()));
  {
    const std::lock_guard lock(intake->mutex);
    intake->watcher = watcher;
  }
  of.attach_functor([watcher] { caf::anon_send_exit(watcher, caf::exit_reason::user_shutdown); });
  return intake;
}

}  // namespace

std::shared_ptr<void> add_waiter(const caf::actor& front, size_t group, watched_read read,
                                 watched_reads::callback then) {
  auto& of = dynamic_cast<class front&>(*caf::actor_cast<caf::abstract_actor*>(front));
  const auto intake = std::static_pointer_cast<waiter_intake>(of.watcher(start_watcher));
  waiter_intake::order end{group, std::move(read), ++intake->last_waiter};
  intake->push({group, end.read, end.waiter, std::move(then)});
  return {intake.get(), [intake, end = std::move(end)](void* /*any*/) { intake->push(end); }};
}

}  // namespace troupe
