#include "actors/network/line.h"

#include "actors/network/dialer.h"
#include "actors/network/versions.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

line::line(peer_link_actor::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      random_(options_.seed),
      backoff_(options_.backoff_min, options_.backoff_max) {
  if (options_.here->security.plain_too) {
    auto plain = *options_.here;
    plain.security = {};
    plain_ = std::make_shared<const network_identity>(std::move(plain));
  }
  connect();
}

line::~line() { caf::anon_send_exit(channel_, caf::exit_reason::user_shutdown); }

void line::connect() {
  if (options_.connect) {
    if (auto connection = options_.connect()) greet(std::move(connection));
    return;
  }
  const auto to = parse_endpoint(options_.address);
  if (!to) return retry("not a host:port: " + options_.address);
  self_
      ->request(self_->spawn<caf::detached>(dialer), caf::infinite,
                dial_request{*to, options_.timing.rpc_timeout()})
      .then(
          [this](const dialed& d) {
            if (d.socket)
              greet(open_channel(self_->system(), d.socket->take(),
                                 try_plain_ ? plain_ : options_.here, options_.peer,
                                 options_.address));
            else
              retry(d.why);
          },
          [this](const caf::error&) { retry("the dialer exited"); });
}

void line::greet(caf::actor channel) {
  channel_ = std::move(channel);
  self_->request(channel_, options_.greeting_timeout, caf::connect_atom_v)
      .then([this](const greeting& g) { on_greeting(g); },
            [this](const caf::error&) { retry("no handshake in time"); });
}

void line::on_greeting(const greeting& g) {
  if (!g.server) {
    try_plain_ = plain_ != nullptr && !try_plain_;
    return retry(g.why);
  }
  if (g.interface.contains(greeter_signature)) return retry("that node uses CAF's middleman");
  unknown_ = options_.connect ? g.unknown : requests_missing_in(g.interface);
  has_groups_ = options_.connect || g.interface.contains(groups_signature);
  if (unknown_.contains(typeid(core::vote_request)))
    return retry("what is published there is not a Troupe server");
  if (!options_.name.empty()) TROUPE_EVENT(info) << "connected to " << options_.name;
  remote_ = caf::actor_cast<peer_actor>(g.server);
  // When the proxy is dead already, this fires at once.
  self_->monitor(watched());
  backoff_.reset();
  last_failure_.clear();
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
  if (why != last_failure_ && !options_.name.empty())
    TROUPE_EVENT(warn) << "no connection to " << options_.name << ": " << why;
  last_failure_ = why;
  std::uniform_real_distribution<double> jitter(0.5, 1.0);
  const auto wait = std::chrono::duration_cast<duration>(backoff_.next() * jitter(random_));
  retry_.set(self_, self_->clock().now() + wait);
}

void line::on_tick(const tick& t) {
  if (retry_.on_tick(self_, t)) connect();
}

}  // namespace troupe
