#include "actors/client/server_directory.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/core/backoff.h"
#include "actors/groups/host_survey.h"
#include "actors/groups/routing.h"
#include "actors/messages/alarm.h"
#include "actors/messages/as_actor.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

using address_list = std::vector<std::string>;

address_list addresses_in(const status& member) {
  address_list all;
  if (!member.is_relocated)
    for (const auto& [id, node] : member.members.nodes()) all.push_back(node.address);
  return all;
}

address_list addresses_in(const admin_reply& answer) {
  address_list all;
  if (proto::HostReply reply; answer.code == raft_errc::none && reply.ParseFromString(answer.bytes))
    for (const auto& host : reply.hosts()) all.push_back(host.address());
  return all;
}

class discovery {
 public:
  static constexpr const char* actor_name = "discovery";
  using handle = caf::typed_actor<reacts_to<wake>, reacts_to<tick>>;
  struct options {
    std::weak_ptr<server_directory> directory;
    server_directory::source from;
  };

  discovery(handle::pointer self, options o) : self_(self), options_(std::move(o)) {}

  handle::behavior_type behavior() {
    next_.set(self_, now());
    return {[this](const wake&) {
              if (next_.armed()) next_.set_by(self_, asked_ + min_interval);
            },
            [this](const tick& t) {
              if (next_.on_tick(self_, t)) ask();
            }};
  }

 private:
  static constexpr std::chrono::milliseconds interval{1000}, min_interval{100}, timeout{2000};

  instant now() const { return self_->clock().now(); }

  void ask() {
    const auto directory = options_.directory.lock();
    if (!directory) return self_->quit();
    const auto servers = directory->servers();
    const auto& server = servers[turn_++ % servers.size()];
    asked_ = now();
    if (options_.from == server_directory::source::members)
      return ask<status>(server, status_request{});
    proto::HostRequest request;
    request.set_list(".");  // no group has this name, so the answer has only the hosts
    ask<admin_reply>(server, to_admin_request(request, timeout));
  }

  template <class Reply>
  void ask(const peer_actor& server, auto request) {
    self_->request(server, timeout, std::move(request))
        .then([this](const Reply& reply) { take(addresses_in(reply)); },
              [this](const caf::error&) { take({}); });
  }

  void take(address_list named) {
    const auto directory = options_.directory.lock();
    if (!directory) return self_->quit();
    if (named.empty()) {
      directory->on_failure(now());
      return next_.set(self_, now() + backoff_.next());
    }
    directory->on_answer(std::move(named), now());
    backoff_.reset();
    next_.set(self_, now() + interval);
  }

  handle::pointer self_;
  const options options_;
  alarm next_;  // not set while a request is under way
  instant asked_;
  size_t turn_ = 0;
  core::backoff backoff_{std::chrono::milliseconds(5), interval};
};

}  // namespace

std::shared_ptr<server_directory> server_directory::of(const std::shared_ptr<link_pool>& pool,
                                                       const address_list& given, source from) {
  using key = std::tuple<const link_pool*, address_list, source>;
  static auto& all = *new shared_objects<key, server_directory>;
  return all.get({pool.get(), given, from}, [&] {
    auto made = std::make_shared<server_directory>(pool, given);
    if (from == source::none) return made;
    made->discovery_ = caf::actor_cast<caf::actor>(
        pool->owner().home_system().spawn(as_actor<discovery>, discovery::options{made, from}));
    lifetime::escalate(made->discovery_, pool->owner().address());
    lifetime::stop_at_exit(made->discovery_);
    return made;
  });
}

server_directory::server_directory(std::shared_ptr<link_pool> pool, address_list given)
    : pool_(std::move(pool)), book_(std::move(given)) {
  update_links();
}

server_directory::~server_directory() {
  caf::anon_send_exit(discovery_, caf::exit_reason::user_shutdown);
}

void server_directory::update_links() {
  const auto kept = std::exchange(links_, {});
  for (const auto& address : book_.addresses()) links_.emplace_back(address, pool_->open(address));
}

void server_directory::on_answer(address_list named, instant now) {
  std::erase_if(named, [this](const std::string& address) {
    return !check_addresses("", {address}, pool_->network()).ok();
  });
  const std::lock_guard lock(mutex_);
  book_.on_answer(named, now);
  update_links();
}

void server_directory::on_failure(instant now) {
  const std::lock_guard lock(mutex_);
  book_.on_failure(now);
  update_links();
}

std::vector<peer_actor> server_directory::servers() const {
  std::vector<peer_actor> all;
  const std::lock_guard lock(mutex_);
  all.reserve(links_.size());
  for (const auto& [address, link] : links_) all.push_back(link->actor());
  return all;
}

std::function<std::vector<peer_actor>()> server_directory::finder(const std::string& group) {
  return [weak = weak_from_this(), group] {
    const auto directory = weak.lock();
    if (!directory) return std::vector<peer_actor>();
    if (directory->discovery_) caf::anon_send(directory->discovery_, wake{});
    auto all = directory->servers();
    if (!group.empty())
      for (auto& server : all) server = addressed_to(id_of_group(group), server);
    return all;
  };
}

std::string server_directory::failures() const {
  std::string text;
  const std::lock_guard lock(mutex_);
  for (const auto& [address, link] : links_)
    if (const auto why = link->failure(); !why.empty())
      absl::StrAppend(&text, "; no connection to ", address, ": ", why);
  return text;
}

}  // namespace troupe
