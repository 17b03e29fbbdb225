#include "actors/network/peer_link.h"

#include <algorithm>
#include <limits>
#include <random>
#include <set>

#include "actors/network/middleman_connection.h"
#include "actors/network/strand_links.h"
#include "actors/protocol/messages/patience.h"
#include "actors/protocol/messages/tell.h"
#include "actors/runtime/compat/middleman.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "actors/runtime/compat/system.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

// The answer to a request that cannot be sent, or whose connection broke. A client is refused when
// its request was not sent, and gets `outcome_unknown` for a write that was. A read without an
// answer did nothing.
template <class Request>
auto failure_of(const Request& m, raft_errc why) {
  if constexpr (std::is_same_v<Request, propose> || std::is_same_v<Request, read>) {
    const bool unknown = why == raft_errc::outcome_unknown && std::is_same_v<Request, propose>;
    return outcome{
        m.id, unknown || why == raft_errc::busy ? why : raft_errc::not_leader, {}, {}, {}};
  } else if constexpr (std::is_same_v<Request, admin_request>) {
    const bool sent = why == raft_errc::outcome_unknown;
    return admin_reply{
        sent ? why : raft_errc::not_leader, {}, {}, sent ? "the connection was lost" : ""};
  } else {
    return make_error(why);
  }
}

// The bytes that a request counts against the bound: a header, generously, and its payload.
constexpr byte_count header(256);

template <class Request>
byte_count size_of(const Request&) {
  return header;
}
byte_count size_of(const core::append_request& m) {
  byte_count size = header;
  for (const auto& b : m.batches) size += b->size().value;
  return size;
}
byte_count size_of(const core::snapshot_request& m) { return header + m.bytes.size(); }
byte_count size_of(const propose& m) { return header + m.commands.bytes().size(); }
byte_count size_of(const read& m) { return header + m.queries.bytes().size(); }

// How long the peer may take for a request.
struct patience {
  const core::timing& timing;
  duration client;
  byte_count unanswered;  // this request and those before it, which may take long on a thin link
};

template <class Request>
duration deadline_of(const Request&, const patience& p) {
  return p.client;
}
duration deadline_of(const propose& m, const patience&) { return m.patience; }
duration deadline_of(const read& m, const patience&) { return m.patience; }
duration deadline_of(const admin_request& m, const patience& p) { return m.patience + p.client; }
// The peer saves its vote first.
duration deadline_of(const core::vote_request&, const patience& p) {
  return p.timing.rpc_timeout() + p.timing.slowest_disk;
}
duration deadline_of(const core::transfer_request&, const patience& p) {
  return p.timing.rpc_timeout();
}
duration deadline_of(const core::append_request& m, const patience& p) {
  return m.batches.empty() ? p.timing.rpc_timeout()
                           : p.timing.rpc_timeout(p.unanswered) + p.timing.slowest_disk;
}
// The peer answers the last request when it has verified the whole snapshot.
duration deadline_of(const core::snapshot_request& m, const patience& p) {
  return m.offset < m.snapshot.size ? p.timing.rpc_timeout(p.unanswered)
                                    : core::time_to_install(p.timing, m.snapshot.size);
}
// One batch may be so large. The actor that asks has its own deadline.
duration deadline_of(const fetch_request&, const patience& p) {
  return p.timing.rpc_timeout(byte_count(batch::max_size));
}
duration deadline_of(const backup_request&, const patience& p) {
  return p.timing.rpc_timeout(byte_count(batch::max_size));
}

template <class Request>
bool is_urgent(const Request&) {
  return std::is_same_v<Request, core::vote_request> ||
         std::is_same_v<Request, core::transfer_request>;
}
bool is_urgent(const core::append_request& m) { return m.batches.empty(); }
bool is_urgent(const admin_request& m) {
  const auto* command = std::get_if<host_command>(&m.command);
  return command != nullptr && command->is_pulse;
}

}  // namespace

peer_link::peer_link(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      urgent_(self, options_, /*urgent=*/true),
      bulk_(self, options_, /*urgent=*/false) {
  self_->set_exit_handler([this](caf::exit_msg& m) { on_exit(m); });
  self_->set_down_handler([this](caf::down_msg& m) { on_down(m); });
  compat::monitor_owner(self_, options_.owner);
  lifetime::escalate(caf::actor_cast<caf::actor>(self_), options_.owner.address());
}

peer_link::~peer_link() {
  for (auto& [ticket, f] : flights_) f.fail(raft_errc::outcome_unknown);
}

void peer_link::on_exit(const caf::exit_msg& m) {
  if (m.reason) return self_->quit(m.reason);
  end_.set(self_, self_->clock().now() + options_.client_deadline);
}

void peer_link::on_down(const caf::down_msg& m) {
  if (m.source == options_.owner.address()) return self_->quit();
  for (line* l : {&urgent_, &bulk_})
    if (l->on_down(m)) {
      fail_if([l](const flight& f) { return f.over == l; });
      if (!options_.reconnects) self_->quit();
    }
}

void peer_link::fail_if(const std::function<bool(const flight&)>& over) {
  std::vector<flight> failed;
  for (auto it = flights_.begin(); it != flights_.end();) {
    const auto next = std::next(it);
    if (over(it->second)) {
      unanswered_ = unanswered_ - it->second.size.value;
      failed.push_back(std::move(it->second));
      flights_.erase(it);
    }
    it = next;
  }
  for (auto& f : failed) {
    f.fail(raft_errc::outcome_unknown);
    give_up(self_, f.response);
  }
}

void peer_link::fail_late() {
  const auto now = self_->clock().now();
  fail_if([now](const flight& f) { return f.until <= now; });
  for (const auto& [ticket, f] : flights_) late_.set_by(self_, f.until);
}

// Thousands of groups may wait for an overloaded host, and their questions must not add to that.
void peer_link::ask_later(duration pause) {
  const auto for_all = static_cast<int64_t>(groups_asked_) * std::chrono::milliseconds(1);
  doubt_.set_by(self_, self_->clock().now() + std::max<duration>(pause, for_all));
}

// An election takes about as long as clients have waited now, or less.
void peer_link::ask_who_leads() {
  std::set<group_id> groups;
  for (const auto& [ticket, f] : flights_)
    if (f.for_leader) groups.insert(f.group);
  groups_asked_ = groups.size();
  for (const auto group : groups) ask_who_leads(group);
}

void peer_link::ask_who_leads(group_id group) {
  // A server says who leads when it may not pass a request on.
  read question;
  question.hops = std::numeric_limits<uint32_t>::max();
  question.group = group;
  self_->request(options_.owner, options_.timing.rpc_timeout(), question)
      .then(
          [this, group](const outcome& o) {
            const bool owner_leads = o.code == raft_errc::none;
            on_answer(group, owner_leads || (o.leader && o.leader != options_.peer));
          },
          [this, group](const caf::error&) { on_answer(group, false); });
}

// A leader that handed over in order still answers, so it gets a little time for that.
void peer_link::on_answer(group_id group, bool another_leads) {
  const auto soon = self_->clock().now() + options_.timing.election_timeout_min;
  if (!another_leads) return ask_later(options_.timing.election_timeout_min);
  for (auto& [ticket, f] : flights_)
    if (f.for_leader && f.group == group) f.until = std::min(f.until, soon);
  late_.set_by(self_, soon);
}

// -- relaying -------------------------------------------------------------------------------------

bool peer_link::land(uint64_t ticket) {
  const auto it = flights_.find(ticket);
  if (it == flights_.end()) return false;
  unanswered_ = unanswered_ - it->second.size.value;
  flights_.erase(it);
  return true;
}

// Null when the request cannot be sent.
template <class Request>
const line* peer_link::line_for(const Request& m) const {
  const auto [first, second] =
      is_urgent(m) ? std::pair(&urgent_, &bulk_) : std::pair(&bulk_, &urgent_);
  const line* l = first->remote() ? first : second;
  return l->remote() && l->knows(typeid(Request)) && l->takes(m.group) ? l : nullptr;
}

template <class Exchange>
caf::result<typename Exchange::reply> peer_link::relay(const typename Exchange::request& m) {
  using request = typename Exchange::request;
  using reply = typename Exchange::reply;
  const line* over = line_for(m);
  if (over == nullptr && options_.first_link) return self_->delegate(options_.first_link, m);
  if (over == nullptr) return failure_of(m, raft_errc::unreachable);
  const auto size = size_of(m);
  // Entries leave room for pulses and votes.
  const auto bound = options_.unanswered + (is_urgent(m) ? options_.unanswered.value / 16 : 0);
  if (unanswered_ + size.value > bound && !flights_.empty()) return failure_of(m, raft_errc::busy);
  caf::strong_actor_ptr proposer;
  if constexpr (std::is_same_v<request, propose>)
    if (m.notify_commit) proposer = self_->current_sender();  // making the promise clears it
  auto promise = self_->make_response_promise<reply>();
  const auto ticket = ++tickets_;
  // For a failure, only the id of the request is kept and not its payload.
  request named;
  request_id id;
  if constexpr (requires { named.id = m.id; }) named.id = id = m.id;
  auto fail = [promise, named](raft_errc why) mutable { promise.deliver(failure_of(named, why)); };
  unanswered_ += size.value;
  const auto until =
      self_->clock().now() +
      bounded(deadline_of(m, patience{options_.timing, options_.client_deadline, unanswered_}));
  late_.set_by(self_, until);
  bool for_leader = std::is_same_v<reply, outcome>;
  // A poll is meant to wait, and any replica can answer it, so it raises no doubt about the leader.
  if constexpr (std::is_same_v<request, read>) for_leader = !m.min_applied;
  if (for_leader) ask_later(options_.timing.election_timeout_max);
  auto sent = self_->request(over->remote(), caf::infinite, m);
  flights_.emplace(ticket, flight{over, size, until, sent.id(), fail, for_leader, id,
                                  std::move(proposer), m.group});
  sent.then(
      [this, ticket, promise](reply& r) mutable {
        if (land(ticket)) promise.deliver(std::move(r));
      },
      [this, ticket, promise, fail](caf::error& e) mutable {
        if (!land(ticket)) return;
        if constexpr (std::is_same_v<reply, outcome> || std::is_same_v<reply, admin_reply>)
          fail(raft_errc::outcome_unknown);
        else
          promise.deliver(std::move(e));
      });
  return promise;
}

void peer_link::on_committed(const committed& m) {
  for (const auto& [ticket, f] : flights_)
    if (f.id == m.id && f.group == m.group) tell(self_, f.proposer, m);
}

namespace {

template <class Exchange>
auto relayed_by(peer_link* link) {
  return [link](const typename Exchange::request& m) { return link->relay<Exchange>(m); };
}

template <class... Exchange, class... Handler>
peer_link_actor::behavior_type behavior_of(peer_link* link, exchange_list<Exchange...>,
                                           Handler... others) {
  return {relayed_by<Exchange>(link)..., std::move(others)...};
}

// No request waits for such a link. So it connects after those of the earlier strands and gives a
// handshake time, since those of all strands at once could keep a busy peer from finishing any.
link_options for_further_strand(link_options o, const peer_actor& first) {
  const auto strand = static_cast<int64_t>(compat::strand_scope::current());
  o.first_link = first;
  o.backoff_min = strand * std::chrono::milliseconds(200);
  o.backoff_max = std::chrono::seconds(5);
  o.greeting_timeout = std::chrono::seconds(10);
  return o;
}

}  // namespace

peer_link_actor::behavior_type peer_link::behavior() {
  return behavior_of(
      this, exchanges(), [this](const committed& m) { on_committed(m); },
      [this](const tick& t) {
        urgent_.on_tick(t);
        bulk_.on_tick(t);
        if (late_.on_tick(self_, t)) fail_late();
        if (doubt_.on_tick(self_, t)) ask_who_leads();
        if (end_.on_tick(self_, t)) self_->quit();
      });
}

peer_actor spawn_peer_link(caf::actor_system& system, link_options o,
                           const network_options& network) {
  o.seed = std::random_device{}();
  o.cluster_name = network.cluster_name;
  if (network.is_middleman()) {
    const middleman_peer to{o.address, o.peer, network, o.timing.rpc_timeout(),
                            connection_timeout(o.timing)};
    // CAF has one connection between two processes.
    o.connect = [&system, to](bool urgent) {
      return urgent ? connect_over_middleman(system, to) : caf::actor();
    };
    o.greeting_timeout = std::chrono::minutes(1);  // it includes the lookup of the host's name
  }
  return system.spawn(as_actor<peer_link>, std::move(o));
}

std::function<peer_actor(const server_actor&, node_id, const std::string&)> resolver_of_links(
    caf::actor_system& system, link_options common, const network_options& network) {
  warn_of_middleman_settings(system, network);
  return [&system, common = std::move(common), network](const server_actor& owner, node_id id,
                                                        const std::string& address) {
    auto o = common;
    o.owner = owner;
    o.peer = id;
    o.address = address;
    if (network.is_middleman() || !runtime::has_several_loops(system))
      return spawn_peer_link(system, std::move(o), network);
    return link_for_each_strand(system, [&system, o, network](const peer_actor& first) {
      return spawn_peer_link(system, first ? for_further_strand(o, first) : o, network);
    });
  };
}

void warn_of_middleman_settings(caf::actor_system& system, const network_options& network) {
  if (network.is_middleman() && !compat::closes_silent_connections(system.config()))
    TROUPE_EVENT(warn) << "CAF's middleman keeps dead connections, so a peer may stay unreachable "
                       << "for minutes after a partition. Set these in all processes: "
                       << compat::setting("middleman.heartbeat-interval") << "=1s, "
                       << compat::setting("middleman.connection-timeout") << "=5s";
}

}  // namespace troupe
