#include "actors/network/line.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/network/versions.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

// The head start of the name, and the time between two looks for a hint.
constexpr std::chrono::milliseconds hint_interval(250);
// A hint that leads nowhere holds up the next one for so long.
constexpr std::chrono::seconds hint_timeout(1);

}  // namespace

void line::route::close() {
  caf::anon_send_exit(std::exchange(channel, nullptr), caf::exit_reason::user_shutdown);
}

line::line(peer_link_actor::pointer self, const link_options& options, bool urgent)
    : self_(self),
      options_(options),
      urgent_(urgent),
      random_(options.seed + urgent),
      by_name_{{options.backoff_min, options.backoff_max}},
      by_hint_{{hint_interval, hint_timeout}} {
  if (!urgent && options.is_client) return;
  // A link that starts late follows no hints: it could not tell a copy from its original.
  if (options.first_link) {
    try_later(by_name_);
    return;
  }
  connect();
  if (options.connect || !has_host_name(options.address)) return;
  hints_ = address_hints::of(self->home_system());
  try_later(by_hint_);
}

line::~line() {
  by_name_.close();
  by_hint_.close();
}

std::string line::peer_name() const {
  const auto id = options_.peer ? absl::StrCat("node ", options_.peer.value, " at ") : "";
  return id + options_.address;
}

std::shared_ptr<const network_identity> line::identity(const route& by) const {
  const auto ways = options_.security.ways_to_connect();
  return std::make_shared<network_identity>(
      network_identity{.self = options_.self,
                       .server = options_.owner,
                       .security = ways[by.way % ways.size()],
                       .timeout = connection_timeout(options_.timing),
                       .is_client = options_.is_client,
                       .address = options_.own_address,
                       .listen_host = options_.listen_host});
}

void line::connect() {
  if (options_.connect) {
    if (auto connection = options_.connect(urgent_)) greet(by_name_, std::move(connection));
    return;
  }
  const auto to = parse_endpoint(options_.address);
  if (!to) return retry(by_name_, "the address is not host:port");
  dial(by_name_, *to, options_.timing.rpc_timeout());
}

void line::follow_hint() {
  auto known = hints_->about(options_.address);
  if (remote_) {
    copies_.note(peer_process_, known);
    return look_for_copies_later();
  }
  std::erase_if(known, [this](const auto& hint) { return copies_.is_copy(hint); });
  if (known.empty()) {
    by_hint_.backoff.reset();
    return try_later(by_hint_);
  }
  if (by_hint_.way == 0) hint_ = known[hints_tried_++ % known.size()];
  const auto port = parse_endpoint(options_.address).value_or(endpoint()).port;
  dial(by_hint_, {hint_.ip, port}, hint_timeout);
}

void line::look_for_copies_later() {
  by_hint_.next_attempt.set(self_, self_->clock().now() + 2 * connection_timeout(options_.timing));
}

// Whatever is dialed, the certificate must be for the peer's address.
void line::dial(route& by, const endpoint& to, duration timeout) {
  by.is_trying = true;
  self_->request(spawn_dialer(self_->home_system()), caf::infinite, dial_request{to, timeout})
      .then(
          [this, &by](const dialed& d) {
            if (d.socket)
              greet(by, open_channel(self_->system(), d.socket->take(), identity(by), options_.peer,
                                     options_.address));
            else
              retry(by, d.why);
          },
          [this, &by](const caf::error&) { retry(by, "the dialer exited"); });
}

void line::greet(route& by, caf::actor channel) {
  by.channel = std::move(channel);
  const auto timeout = options_.greeting_timeout.value_or(options_.timing.rpc_timeout());
  self_->request(by.channel, timeout, caf::connect_atom_v)
      .then([this, &by](const greeting& g) { on_greeting(by, g); },
            [this, &by](const caf::error&) { retry(by, "no handshake in time"); });
}

// Empty if the server is the peer.
std::string line::objection_to(const route& by, const greeting& g) const {
  if (&by == &by_hint_ && g.process != hint_.process) return "another process gave the hint";
  if (g.interface.contains(greeter_signature)) return "that node uses CAF's middleman";
  if (auto why = why_other_cluster(g.interface, options_.cluster_name); !why.empty()) return why;
  const auto unknown = options_.connect ? g.unknown : requests_missing_in(g.interface);
  if (unknown.contains(typeid(core::vote_request)))
    return "what is published there is not a Troupe server";
  return {};
}

void line::on_greeting(route& by, const greeting& g) {
  by.is_trying = false;
  if (!g.server) return try_next_way(by, g.why);
  by.way = 0;
  if (const auto why = objection_to(by, g); !why.empty()) return retry(by, why);
  if (!remote_) return use(by, g);
  if (&by == &by_hint_ || g.process == hint_.process) return by.close();
  // The name is out of date, and another node has taken its IP address.
  if (g.node != peer_id_) return retry(by, "another node answers");
  successor_ = g;
  by_hint_.close();
}

void line::use(route& by, const greeting& g) {
  unknown_ = options_.connect ? g.unknown : requests_missing_in(g.interface);
  has_groups_ = options_.connect || g.interface.contains(groups_signature);
  if (is_logged())
    TROUPE_EVENT(info) << "connected to " << peer_name()
                       << (&by == &by_hint_ ? ", by the hint " + hint_.ip : "");
  used_ = &by;
  remote_ = caf::actor_cast<peer_actor>(g.server);
  // When the proxy is dead already, this fires at once.
  self_->monitor(watched());
  peer_id_ = g.node;
  peer_process_ = g.process;
  by_hint_.backoff.reset();
  hints_tried_ = 0;
  if (hints_) look_for_copies_later();
  last_failure_.clear();
  if (options_.on_attempt) options_.on_attempt("");
}

// The actor whose exit ends the connection. A channel exits some time after its proxy. On CAF's
// middleman it is the other way round: the proxy stays when the peer is silent.
caf::actor line::watched() const {
  return options_.connect ? by_name_.channel : caf::actor_cast<caf::actor>(remote_);
}

bool line::on_down(const caf::down_msg& m) {
  if (!remote_ || m.source != watched().address()) return false;
  remote_ = nullptr;
  used_->close();
  if (const auto next = std::exchange(successor_, std::nullopt)) {
    use(by_name_, *next);
    return true;
  }
  report("the connection was lost");
  by_name_.backoff.reset();  // the name gets its head start
  try_later(by_name_);
  if (hints_) try_later(by_hint_);
  return true;
}

void line::report(const std::string& why) {
  if (why != last_failure_ && is_logged())
    TROUPE_EVENT(warn) << "no connection to " << peer_name() << ": " << why;
  last_failure_ = why;
  if (options_.on_attempt) options_.on_attempt(why);
}

// A peer that lacks one secret may have the next, so that is no reason to back off.
void line::try_next_way(route& by, const std::string& why) {
  if (by.way == 0) by.first_failure = why;
  if (++by.way >= options_.security.ways_to_connect().size()) return retry(by, by.first_failure);
  by.close();
  by.next_attempt.set(self_, self_->clock().now());
}

void line::retry(route& by, const std::string& why) {
  by.way = 0;
  by.is_trying = false;
  by.close();
  if (&by == &by_name_ && !remote_) report(why);
  try_later(by);
}

void line::try_later(route& by) {
  if (by.is_trying) return;
  std::uniform_real_distribution<double> jitter(0.5, 1.0);
  const auto wait = std::chrono::duration_cast<duration>(by.backoff.next() * jitter(random_));
  by.next_attempt.set(self_, self_->clock().now() + wait);
}

void line::on_tick(const tick& t) {
  if (by_name_.next_attempt.on_tick(self_, t)) connect();
  if (by_hint_.next_attempt.on_tick(self_, t)) follow_hint();
}

}  // namespace troupe
