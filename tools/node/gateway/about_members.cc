#include "tools/node/gateway/about_members.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "tools/node/resp/writer.h"

namespace troupe::tools {
namespace {

// Clients of a Sentinel often wait for half a second only.
constexpr std::chrono::milliseconds member_timeout(200), poll_interval(2), idle_poll_interval(20);
constexpr std::chrono::seconds own_timeout(10);
// Those of clients that have hung up count until their timeout.
constexpr size_t max_waiters = 20'000;

}  // namespace

void about_members::ask(const redis::action& a, port_kind asked_at, told tell, failed fail) {
  const bool is_aof = a.admin == redis::admin_request::wait_aof;
  if (a.admin == redis::admin_request::wait || is_aof) {
    if (waiters_.size() >= max_waiters) return tell("-BUSY too many clients wait for replicas\r\n");
    const std::chrono::milliseconds timeout(a.argument & UINT32_MAX);
    waiters_.push_back({a.argument >> 32 & INT32_MAX, self_->clock().now() + timeout,
                        std::move(tell), is_aof, (a.argument & redis::wait_for_leader) != 0});
    if (!std::exchange(polling_, true)) poll();
    return;
  }
  const auto question = static_cast<redis::sentinel_question>(a.argument);
  auto names = a.commands.empty() ? names_ : std::vector{std::string(*a.commands.begin())};
  survey(
      scope::all,
      [this, tell = std::move(tell), question, asked_at, names = std::move(names),
       is_role = a.admin == redis::admin_request::role](const std::vector<status>& answers) {
        const auto view = view_of(answers, asked_at);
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
          .then(
              [answers, count](const status& s) {
                answers->push_back(s);
                count();
              },
              [count](const caf::error&) { count(); });
    }
    count();
  };
  self_->request(server_, own_timeout, status_request{}).then(ask_others, std::move(fail));
}

// Only a member itself tells its client address.
sentinel_view about_members::view_of(const std::vector<status>& answers, port_kind asked_at) {
  const auto now = self_->clock().now();
  for (const auto& s : answers) last_answers_[s.id] = {s, now};
  std::erase_if(last_answers_,
                [&](const auto& last) { return !answers.front().members.contains(last.first); });
  sentinel_view view(answers, asked_at);
  for (const auto& [id, last] : last_answers_)
    if (std::ranges::count(answers, id, &status::id) == 0)
      view.add_silent(last.first, now - last.second);
  return view;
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

// The log of any leader has all acknowledged writes. Its followers may sync them before it does.
void about_members::waiter::count(const status& leader) {
  const auto end = std::max(leader.last, leader.committed);
  const auto needed = std::min(index.value_or(end), end);
  index = needed;
  const auto has_it = [&](const status::peer& p) { return is_connected(p) && p.matched >= needed; };
  replicas = std::max<size_t>(replicas, std::ranges::count_if(leader.replication, has_it));
  wanted = std::min(wanted, leader.replication.size());
  leader_has_it = leader.last >= needed;
}

std::string about_members::waiter::reply() const {
  std::string out;
  if (is_aof) {
    resp::append_array(out, 2);
    resp::append_integer(out, leader_has_it ? 1 : 0);
  }
  resp::append_integer(out, static_cast<int64_t>(replicas));
  return out;
}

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
      w.count(leader);
    }
    if (is_asked_for && (w.is_satisfied() || now >= w.until))
      w.tell(w.reply());
    else
      left.push_back(std::move(w));
  }
  waiters_ = std::move(left);
  polling_ = !waiters_.empty();
  if (polling_)
    self_->delayed_send(self_, has_new ? poll_interval : idle_poll_interval, poll_atom());
}

}  // namespace troupe::tools
