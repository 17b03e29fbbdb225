#include "tools/gateway/about_members.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "tools/resp/writer.h"

namespace troupe::tools {
namespace {

// Clients of a Sentinel often wait for half a second only.
constexpr std::chrono::milliseconds member_timeout(200), poll_interval(2), idle_poll_interval(20);
constexpr std::chrono::seconds own_timeout(10);
// Those of clients that have hung up count until their timeout.
constexpr size_t max_waiters = 20'000;

}  // namespace

void about_members::ask(const redis::action& a, port_kind asked_at, told tell, failed fail) {
  if (a.admin == redis::admin_request::wait) {
    if (waiters_.size() >= max_waiters) return tell("-BUSY too many clients wait for replicas\r\n");
    const std::chrono::milliseconds timeout(a.argument & UINT32_MAX);
    waiters_.push_back({a.argument >> 32, self_->clock().now() + timeout, std::move(tell)});
    if (!std::exchange(polling_, true)) poll();
    return;
  }
  const auto question = static_cast<redis::sentinel_question>(a.argument);
  auto names = a.commands.empty() ? names_ : std::vector{std::string(*a.commands.begin())};
  survey(
      scope::all,
      [tell = std::move(tell), question, asked_at, names = std::move(names),
       is_role = a.admin == redis::admin_request::role](const std::vector<status>& answers) {
        const sentinel_view view(answers, asked_at);
        tell(is_role ? view.role(names) : view.reply(question, names));
      },
      std::move(fail));
}

void about_members::survey(scope of, std::function<void(const std::vector<status>&)> then,
                           failed fail) {
  const auto ask_others = [this, of, then = std::move(then)](const status& own) {
    const auto answers = std::make_shared<std::vector<status>>(1, own);
    const auto open = std::make_shared<size_t>(1);
    const auto count = [then, answers, open] {
      if (--*open == 0) then(*answers);
    };
    for (const auto& [id, member] : own.members.nodes()) {
      if (id == own.id || of == scope::this_node) continue;
      ++*open;
      self_->request(server_, member_timeout, status_request{id})
          .then([answers, count](const status& s) { answers->push_back(s), count(); },
                [count](const caf::error&) { count(); });
    }
    count();
  };
  self_->request(server_, own_timeout, status_request{}).then(ask_others, std::move(fail));
}

// An answer counts only for the clients that waited before it was asked for.
void about_members::poll() {
  const auto on_answer = [this, count = waiters_.size()](const status& s) { on_polled(count, s); };
  const auto on_error = [on_answer](const caf::error&) { on_answer({}); };
  self_->request(server_, own_timeout, status_request{})
      .then(
          [this, on_answer, on_error](const status& own) {
            if (!own.leader || own.leader == own.id) return on_answer(own);
            self_->request(server_, member_timeout, status_request{own.leader})
                .then(on_answer, on_error);
          },
          on_error);
}

// The log of any leader has all acknowledged writes, so they end at its end or before.
void about_members::on_polled(size_t asked_for, const status& leader) {
  const bool leads = leader.id && leader.leader == leader.id;
  const auto now = self_->clock().now();
  bool has_new = asked_for < waiters_.size();
  std::vector<waiter> left;
  for (auto& w : std::exchange(waiters_, {})) {
    const bool is_asked_for = asked_for > 0;
    asked_for -= is_asked_for ? 1 : 0;
    if (is_asked_for && leads) {
      has_new |= !w.index;
      w.index = std::min(w.index.value_or(leader.last), leader.last);
      const auto has_it = [&](const status::peer& p) { return p.matched >= *w.index; };
      w.replicas = std::max<size_t>(w.replicas, std::ranges::count_if(leader.replication, has_it));
      w.wanted = std::min(w.wanted, leader.replication.size());
    }
    if (std::string reply; is_asked_for && (w.replicas >= w.wanted || now >= w.until))
      resp::append_integer(reply, static_cast<int64_t>(w.replicas)), w.tell(reply);
    else
      left.push_back(std::move(w));
  }
  waiters_ = std::move(left);
  polling_ = !waiters_.empty();
  if (polling_)
    self_->delayed_send(self_, has_new ? poll_interval : idle_poll_interval, poll_atom());
}

}  // namespace troupe::tools
