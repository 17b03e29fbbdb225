#include "actors/hosts/client/known_servers.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/core/backoff.h"
#include "actors/hosts/host_survey.h"
#include "actors/hosts/known_hosts.h"
#include "actors/hosts/routing.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

using address_list = std::vector<std::string>;

address_report report_in(const status& member) {
  address_report report{member.incarnation};
  if (!member.is_relocated)
    for (const auto& [id, node] : member.members.nodes())
      report.incarnations[node.address] = node.incarnation;
  return report;
}

std::optional<address_report> report_in(const admin_reply& answer) {
  proto::HostReply reply;
  if (answer.code != raft_errc::none || !reply.ParseFromString(answer.bytes)) return std::nullopt;
  address_report report{reply.incarnation()};
  for (const auto& host : reply.hosts())
    report.incarnations[host.address()] =
        host.id() == reply.id() ? reply.incarnation() : incarnation_met(reply, node_id(host.id()));
  return report;
}

class discovery {
 public:
  static constexpr const char* actor_name = "discovery";
  using handle = caf::typed_actor<reacts_to<wake>, reacts_to<tick>>;
  struct options {
    std::weak_ptr<known_servers> servers;
    known_servers::source from;
  };

  discovery(handle::pointer self, options o) : self_(self), options_(std::move(o)) {}

  handle::behavior_type behavior() {
    next_.set(self_, now());
    return {[this](const wake&) { next_.set_by(self_, asked_ + min_interval); },
            [this](const tick& t) {
              if (next_.on_tick(self_, t)) ask();
            }};
  }

 private:
  static constexpr std::chrono::milliseconds interval{1000}, min_interval{100}, timeout{2000};

  instant now() const { return self_->clock().now(); }

  // New links take a moment to connect, so it asks often at first.
  void ask() {
    const auto servers = options_.servers.lock();
    if (!servers) return self_->quit();
    asked_ = now();
    next_.set(self_, asked_ + backoff_.next());
    proto::HostRequest request;
    request.set_list(only_hosts);
    for (const auto& server : servers->next_to_ask(asked_)) {
      if (options_.from == known_servers::source::members)
        ask<status>(server, status_request{});
      else
        ask<admin_reply>(server, to_admin_request(request, timeout));
    }
  }

  template <class Reply>
  void ask(const peer_actor& server, auto request) {
    self_->request(server, timeout, std::move(request))
        .then([this, server](const Reply& reply) { take(server, report_in(reply)); },
              [](const caf::error&) { /* it is asked again */ });
  }

  void take(const peer_actor& from, std::optional<address_report> report) {
    const auto servers = options_.servers.lock();
    if (!servers || !report || !servers->on_answer(from, *std::move(report), now())) return;
    backoff_.reset();
    next_.set_by(self_, now() + backoff_.next());
  }

  handle::pointer self_;
  const options options_;
  alarm next_;
  instant asked_;
  core::backoff backoff_{std::chrono::milliseconds(5), interval};
};

}  // namespace

std::shared_ptr<known_servers> known_servers::of(const std::shared_ptr<link_pool>& pool,
                                                 const address_list& given, source from) {
  using key = std::tuple<const link_pool*, address_list, source>;
  static auto& all = *new shared_objects<key, known_servers>;
  return all.get({pool.get(), given, from}, [&] {
    auto made = std::make_shared<known_servers>(pool, given, from);
    if (from == source::none) return made;
    made->discovery_ = caf::actor_cast<caf::actor>(
        pool->owner().home_system().spawn(as_actor<discovery>, discovery::options{made, from}));
    lifetime::escalate(made->discovery_, pool->owner().address());
    lifetime::stop_at_exit(made->discovery_);
    return made;
  });
}

known_servers::known_servers(std::shared_ptr<link_pool> pool, address_list given, source from)
    : pool_(std::move(pool)), learns_(from != source::none), book_(std::move(given)) {
  update_links();
}

known_servers::~known_servers() {
  caf::anon_send_exit(discovery_, caf::exit_reason::user_shutdown);
}

bool known_servers::update_links() {
  const auto before = std::exchange(servers_, {});
  bool has_new = false;
  for (const auto& address : book_.addresses()) {
    const auto link = pool_->open(address, /*reconnects=*/!learns_);
    const auto known = std::ranges::find(before, link, &server::link);
    has_new |= known == before.end();
    servers_.push_back({address, link, known != before.end() && known->has_answered});
  }
  return has_new;
}

std::vector<peer_actor> known_servers::next_to_ask(instant now) {
  const std::lock_guard lock(mutex_);
  book_.on_tick(now);
  update_links();
  const auto* chosen = &servers_[next_++ % servers_.size()];
  std::vector<peer_actor> due;
  for (const auto& s : servers_)
    if (!s.has_answered || &s == chosen) due.push_back(s.link->actor());
  return due;
}

bool known_servers::on_answer(const peer_actor& from, address_report report, instant now) {
  std::erase_if(report.incarnations, [this](const auto& named) {
    return !check_addresses("", {named.first}, pool_->network()).ok();
  });
  const std::lock_guard lock(mutex_);
  const auto asked =
      std::ranges::find(servers_, from, [](const auto& s) { return s.link->actor(); });
  if (asked == servers_.end() || !book_.on_answer(asked->address, report, now)) return false;
  asked->has_answered = true;
  return update_links();
}

std::vector<peer_actor> known_servers::usable_servers() const {
  std::vector<peer_actor> all;
  const std::lock_guard lock(mutex_);
  for (const auto& s : servers_)
    if (s.has_answered || book_.accepts_any_node_at(s.address)) all.push_back(s.link->actor());
  // A front needs one. The owner of the links is no server, so it only refuses.
  if (all.empty()) all.push_back(caf::actor_cast<peer_actor>(pool_->owner()));
  return all;
}

std::function<std::vector<peer_actor>()> known_servers::finder(const std::string& group) {
  return [weak = weak_from_this(), group] {
    const auto servers = weak.lock();
    if (!servers) return std::vector<peer_actor>();
    if (servers->discovery_) caf::anon_send(servers->discovery_, wake{});
    auto all = servers->usable_servers();
    if (!group.empty())
      for (auto& server : all) server = addressed_to(id_of_group(group), server);
    return all;
  };
}

std::string known_servers::failures() const {
  std::string text;
  const std::lock_guard lock(mutex_);
  for (const auto& s : servers_)
    if (const auto why = s.link->failure(); !why.empty())
      absl::StrAppend(&text, "; no connection to ", s.address, ": ", why);
  return text;
}

}  // namespace troupe
