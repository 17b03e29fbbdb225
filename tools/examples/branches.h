// A bank whose branches are Raft groups. A transfer takes the money at one branch and calls the
// other. If that refuses it, the money goes back.
#pragma once

#include <troupe/actors/replicated_actor.h>

namespace branches {

struct open_account {
  std::string name;
  int64_t cents = 0;
};
struct balance_of {
  std::string name;
};
struct transfer {
  std::string from, branch, to;  // the sender checks that the branch exists
  int64_t cents = 0;
};
struct credit {
  std::string from, to;
  int64_t cents = 0;
};

inline caf::error refusal(std::string why) {
  return make_error(caf::sec::invalid_argument, std::move(why));
}

struct branch {
  using messages = troupe::types<open_account, balance_of, transfer, credit>;
  using responses = troupe::types<troupe::response<credit>>;
  troupe::cow_map<std::string, int64_t> cents;

  bool on(const open_account& m) { return cents.insert({m.name, m.cents}); }
  int64_t on(const balance_of& m) const { return cents.contains(m.name) ? cents.at(m.name) : 0; }
  caf::expected<int64_t> on(const transfer& m, troupe::effects<branch>& fx) {
    if (m.cents <= 0 || on(balance_of{m.from}) < m.cents) return refusal("not enough money");
    fx.call(m.branch, credit{m.from, m.to, m.cents});
    return cents[m.from] -= m.cents;
  }
  caf::expected<void> on(const credit& m) {
    if (!cents.contains(m.to)) return refusal("no such account");
    cents[m.to] += m.cents;
    return {};
  }
  void on(const troupe::response<credit>& r) {
    if (r.outcome() == troupe::call_outcome::refused) cents[r.request.from] += r.request.cents;
  }
};
auto inspect(auto& f, open_account& m) { return TROUPE_FIELDS(f, m.name, m.cents); }
auto inspect(auto& f, balance_of& m) { return TROUPE_FIELDS(f, m.name); }
auto inspect(auto& f, transfer& m) { return TROUPE_FIELDS(f, m.from, m.branch, m.to, m.cents); }
auto inspect(auto& f, credit& m) { return TROUPE_FIELDS(f, m.from, m.to, m.cents); }
auto inspect(auto& f, branch& b) { return TROUPE_FIELDS(f, b.cents); }

}  // namespace branches

TROUPE_MESSAGE_TYPES(220, branches::open_account, branches::balance_of, branches::transfer,
                     branches::credit);
