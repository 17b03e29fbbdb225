#include "actors/operations/join/join.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/core/backoff.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/actor.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "caf/stateful_actor.hpp"

namespace troupe {
namespace {

constexpr duration first_wait = std::chrono::milliseconds(50);
// Failures at the very start are not reported: at first there is no connection yet.
constexpr duration silent_at_first = std::chrono::milliseconds(500);
constexpr duration longest_wait = std::chrono::seconds(1);
// A node that answers at all answers long before this.
constexpr duration deadline = std::chrono::seconds(15);
// The leader waits this long for the node to catch up before it makes it a voter. That is short,
// because nobody else can change the members meanwhile.
constexpr duration patience = std::chrono::seconds(1);

using kind = core::member_change::kind;

admin_request to_change(node_id id, kind what, const std::string& address) {
  return {request_id(id.value << 48), change_members{{{what, {{id, {address}}}, {}}}, false, {}},
          patience};
}

std::string reason_of(const admin_reply& reply) {
  if (reply.code == raft_errc::not_leader && reply.why.empty()) return "no leader is known";
  return reply.why.empty() ? std::string(to_string(reply.code)) : reply.why;
}

class join {
 public:
  join(caf::event_based_actor* self, join_options options)
      : self_(self),
        options_(std::move(options)),
        began_(self->clock().now()),
        backoff_(first_wait, longest_wait) {
    self_->link_to(options_.server);
    for (const auto& address : options_.members)
      contacts_.push_back({address, options_.connect(address), {}});
    look();
  }

  void on_tick(const tick& t) {
    if (retry_.on_tick(self_, t)) (this->*next_)();
  }

 private:
  using step = void (join::*)();
  struct contact {
    std::string address;
    peer_actor link;   // closed when the node has joined
    std::string said;  // the last reason that was reported for it
  };

  template <class Reply, class Target, class Request, class Then>
  void ask(const Target& whom, Request request, step otherwise, const char* failed, Then then) {
    self_->request(whom, deadline, std::move(request))
        .then([then](const Reply& reply) { then(reply); },
              [this, otherwise, failed](const caf::error&) { again(otherwise, failed); });
  }

  // -- the steps, in their order --

  // Once this node's own log says that it is a member, no other node has to be asked.
  void look() {
    ask<status>(options_.server, status_request{}, &join::look, "this node does not answer",
                [this](const status& mine) {
                  const bool member = mine.members.contains(options_.id) &&
                                      mine.members.admits(options_.id, options_.incarnation);
                  if (member)
                    catch_up();
                  else
                    look_at_cluster();
                });
  }

  void look_at_cluster() {
    ask<status>(contacts_.front().link, status_request{}, &join::look,
                "no member answers there; is it a node's raft address?",
                [this](const status& cluster) { judge(cluster); });
  }

  void judge(const status& cluster) {
    if (cluster.members.empty())
      return again(&join::look, "that node is not a member of a cluster yet");
    const auto me = cluster.members.nodes().find(options_.id);
    if (me == cluster.members.nodes().end())
      return options_.query.empty() ? check_fit(cluster, "") : ask_query(cluster);
    if (!cluster.members.admits(options_.id, options_.incarnation))
      return again(
          &join::look,
          absl::StrCat("the cluster knows node ", options_.id.value, ", at ", me->second.address,
                       ", with another data directory. A new node needs another --id, and an empty "
                       "directory. If it replaces a node that is lost for good, run `ctl --node=",
                       contacts_.front().address, " remove ", options_.id.value, "`"));
    again(&join::look, "the leader has not sent its log yet");
  }

  void ask_query(const status& cluster) {
    read m{request_id(options_.id.value << 48), {}, read_mode::stale};
    m.queries.add(options_.query);
    ask<outcome>(contacts_.front().link, std::move(m), &join::look, "the connection was lost",
                 [this, cluster](const outcome& o) {
                   if (o.results.empty())
                     return again(&join::look, "that node does not answer reads now");
                   check_fit(cluster, *o.results.begin());
                 });
  }

  void check_fit(const status& cluster, std::string_view answer) {
    const auto why = options_.objection ? options_.objection(cluster, answer) : "";
    if (why.empty())
      ask_to_be_added();
    else
      again(&join::look, why);
  }

  void ask_to_be_added() {
    ask<admin_reply>(
        contacts_.front().link, to_change(options_.id, kind::add_nodes, options_.address),
        &join::look, "the connection was lost",
        [this](const admin_reply& reply) { on_answer(reply, &join::look, &join::look); });
  }

  // A `follower` read without queries is answered when this node has applied all that the leader
  // had committed.
  void catch_up() {
    ask<outcome>(options_.server,
                 read{request_id(options_.id.value << 48), {}, read_mode::follower},
                 &join::catch_up, "this node does not answer", [this](const outcome& o) {
                   if (o.code != raft_errc::none)
                     return again(&join::catch_up, "the leader's log is still coming in");
                   if (options_.voter)
                     ask_to_vote();
                   else
                     finish();
                 });
  }

  void ask_to_vote() {
    ask<admin_reply>(options_.server, to_change(options_.id, kind::add_voters, ""), &join::catch_up,
                     "this node does not answer", [this](const admin_reply& reply) {
                       on_answer(reply, &join::finish, &join::catch_up);
                     });
  }

  void finish() {
    for (const auto& c : contacts_) caf::anon_send_exit(c.link, caf::exit_reason::user_shutdown);
    options_.on_joined();
    self_->quit();
  }

  // -- trying again --

  void on_answer(const admin_reply& reply, step next, step otherwise) {
    if (reply.code != raft_errc::none) return again(otherwise, reason_of(reply));
    (this->*next)();
  }

  // Runs `next` later. Reports `why`, unless it was the last line or the node has only just
  // started.
  void again(step next, const std::string& why) {
    const bool early = self_->clock().now() < began_ + silent_at_first;
    if (!early && std::exchange(contacts_.front().said, why) != why)
      options_.on_waiting(absl::StrCat("node ", options_.id.value, ": waits to join through ",
                                       contacts_.front().address, ": ", why));
    if (next == &join::look) std::ranges::rotate(contacts_, contacts_.begin() + 1);
    next_ = next;
    retry_.set(self_, self_->clock().now() + backoff_.next());
  }

  caf::event_based_actor* self_;
  join_options options_;
  instant began_;
  std::vector<contact> contacts_;  // the first one is asked
  step next_ = nullptr;
  alarm retry_;
  core::backoff backoff_;
};

struct join_state {
  static inline const char* name = "join";
  std::unique_ptr<join> me;
};

caf::behavior join_behavior(caf::stateful_actor<join_state, compat::event_actor>* self,
                            join_options options) {
  lifetime::manage(self);
  compat::state_of(self).me = std::make_unique<join>(self, std::move(options));
  auto* me = compat::state_of(self).me.get();
  return {[me](const tick& t) { me->on_tick(t); }};
}

}  // namespace

void start_joining(caf::actor_system& system, join_options options) {
  system.spawn(join_behavior, std::move(options));
}

}  // namespace troupe
