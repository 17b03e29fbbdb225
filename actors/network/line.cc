#include "actors/network/line.h"

#include "absl/strings/str_cat.h"
#include "actors/network/dialer.h"
#include "actors/network/versions.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

line::line(peer_link_actor::pointer self, const link_options& options, bool urgent)
    : self_(self),
      options_(options),
      urgent_(urgent),
      random_(options.seed + urgent),
      backoff_(options.backoff_min, options.backoff_max) {
  if (urgent || !options.is_client) connect();
}

line::~line() { caf::anon_send_exit(channel_, caf::exit_reason::user_shutdown); }

std::string line::peer_name() const {
  const auto id = options_.peer ? absl::StrCat("node ", options_.peer.value, " at ") : "";
  return id + options_.address;
}

std::shared_ptr<const network_identity> line::identity() const {
  return std::make_shared<network_identity>(
      network_identity{.self = options_.self,
                       .server = options_.owner,
                       .security = try_plain_ ? security() : options_.security,
                       .timeout = connection_timeout(options_.timing),
                       .is_client = options_.is_client});
}

void line::connect() {
  if (options_.connect) {
    if (auto connection = options_.connect(urgent_)) greet(std::move(connection));
    return;
  }
  const auto to = parse_endpoint(options_.address);
  if (!to) return retry("the address is not host:port");
  self_
      ->request(spawn_dialer(self_->home_system()), caf::infinite,
                dial_request{*to, options_.timing.rpc_timeout()})
      .then(
          [this](const dialed& d) {
            if (d.socket)
              greet(open_channel(self_->system(), d.socket->take(), identity(), options_.peer,
                                 options_.address));
            else
              retry(d.why);
          },
          [this](const caf::error&) { retry("the dialer exited"); });
}

void line::greet(caf::actor channel) {
  channel_ = std::move(channel);
  const auto timeout = options_.greeting_timeout.value_or(options_.timing.rpc_timeout());
  self_->request(channel_, timeout, caf::connect_atom_v)
      .then([this](const greeting& g) { on_greeting(g); },
            [this](const caf::error&) { retry("no handshake in time"); });
}

void line::on_greeting(const greeting& g) {
  if (!g.server) {
    try_plain_ = options_.security.plain_too && !try_plain_;
    return retry(g.why);
  }
  if (g.interface.contains(greeter_signature)) return retry("that node uses CAF's middleman");
  if (const auto why = why_other_cluster(g.interface, options_.cluster_name); !why.empty())
    return retry(why);
  unknown_ = options_.connect ? g.unknown : requests_missing_in(g.interface);
  has_groups_ = options_.connect || g.interface.contains(groups_signature);
  if (unknown_.contains(typeid(core::vote_request)))
    return retry("what is published there is not a Troupe server");
  if (is_logged()) TROUPE_EVENT(info) << "connected to " << peer_name();
  remote_ = caf::actor_cast<peer_actor>(g.server);
  // When the proxy is dead already, this fires at once.
  self_->monitor(watched());
  backoff_.reset();
  last_failure_.clear();
  if (options_.on_attempt) options_.on_attempt("");
}

// The actor whose exit ends the connection. A channel exits some time after its proxy. On CAF's
// middleman it is the other way round: the proxy stays when the peer is silent.
caf::actor line::watched() const {
  return options_.connect ? channel_ : caf::actor_cast<caf::actor>(remote_);
}

bool line::on_down(const caf::down_msg& m) {
  if (!remote_ || m.source != watched().address()) return false;
  remote_ = nullptr;
  retry("the connection was lost");
  return true;
}

void line::retry(const std::string& why) {
  caf::anon_send_exit(std::exchange(channel_, nullptr), caf::exit_reason::user_shutdown);
  if (why != last_failure_ && is_logged())
    TROUPE_EVENT(warn) << "no connection to " << peer_name() << ": " << why;
  last_failure_ = why;
  if (options_.on_attempt) options_.on_attempt(why);
  std::uniform_real_distribution<double> jitter(0.5, 1.0);
  const auto wait = std::chrono::duration_cast<duration>(backoff_.next() * jitter(random_));
  retry_.set(self_, self_->clock().now() + wait);
}

void line::on_tick(const tick& t) {
  if (retry_.on_tick(self_, t)) connect();
}

}  // namespace troupe
