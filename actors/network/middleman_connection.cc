#include "actors/network/middleman_connection.h"

#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/network/channel.h"
#include "actors/network/dialer.h"
#include "actors/network/middleman_certificates.h"
#include "actors/network/role_gate.h"
#include "actors/network/tls/caf_module.h"
#include "actors/network/versions.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/middleman.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "caf/actor_system.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/io/middleman.hpp"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {
namespace {

class middleman_connection final : public compat::event_actor {
 public:
  middleman_connection(caf::actor_config& config, middleman_peer to)
      : compat::event_actor(config), to_(std::move(to)) {}

  const char* name() const override { return "middleman_connection"; }
  void on_exit() override {
    if (is_connecting_) compat::hold_during_connects(middleman_, lifetime::hold(system()));
    if (is_greeter_in_doubt_) compat::forget_published(middleman_, at_.host, at_.port, greeter_);
    if (opener_.pending()) opener_.deliver(greeting{nullptr, {}, why_});
    middleman_ = nullptr;
    greeter_ = nullptr;
    to_.network.find_peer = nullptr;
  }

  caf::behavior make_behavior() override {
    lifetime::manage(this);
    set_down_handler([this](const caf::down_msg&) { quit(); });
    return {[this](caf::connect_atom) {
              opener_ = make_response_promise();
              middleman_ = compat::middleman_actor_of(system(), has_tls());
              if (!middleman_) return fail("the program has not loaded CAF's OpenSSL module");
              if (to_.network.find_peer)
                ask_program();
              else
                probe();
            },
            [this](caf::ok_atom) { silent_intervals_ = 0; },
            [this](const tick& t) {
              if (handshake_.on_tick(this, t)) fail("no handshake in time");
              if (next_ping_.on_tick(this, t)) ping();
            }};
  }

 private:
  using signature_set = std::set<std::string>;
  static constexpr int pings_per_timeout = 8;

  bool has_tls() const { return to_.network.kind == network_kind::middleman_tls; }

  void fail(std::string why) {
    why_ = std::move(why);
    quit();
  }
  auto fail_with(const char* why) {
    return [this, why](const caf::error& e) { fail(absl::StrCat(why, ": ", to_text(e))); };
  }

  void ask_program() {
    handshake_.set(this, clock().now() + to_.silence_timeout);
    const auto peer = to_.network.find_peer(to_.address);
    if (peer)
      look_up(peer.node());
    else
      fail("the program has no handle for it");
  }

  void probe() {
    const auto at = parse_endpoint(to_.address);
    if (!at) return fail("the address is not host:port");
    const dial_request m{*at, to_.probe_timeout, has_tls() ? probe_kind::tls : probe_kind::plain};
    request(spawn_dialer(system()), caf::infinite, m)
        .then(
            [this, port = at->port](const dialed& d) {
              if (!d.why.empty()) return fail(d.why);
              handshake_.set_by(this, clock().now() + to_.silence_timeout);
              at_ = {d.numeric_host, port};
              connect();
            },
            fail_with("the dialer exited"));
  }

  void connect() {
    is_connecting_ = true;
    request(middleman_, caf::infinite, caf::connect_atom_v, at_.host, at_.port)
        .then(
            [this](const caf::node_id& process, const caf::strong_actor_ptr& published,
                   const signature_set& interface) {
              is_connecting_ = false;
              is_greeter_in_doubt_ = published && interface.contains(greeter_signature);
              if (is_greeter_in_doubt_) return greet(published);
              if (requests_missing_in(interface).contains(typeid(core::vote_request)))
                return look_up(process);
              fail("that node does not use CAF's middleman");
            },
            [this](const caf::error& e) {
              is_connecting_ = false;
              // CAF closes a new connection if its heartbeat comes before the handshake has ended.
              // The peer may also have been cut off, and would then block the next connect.
              if (e == caf::sec::connection_timeout) return probe();
              fail_with(
                  "CAF cannot connect; has that node another network, or other certificates?")(e);
            });
  }

  void look_up(const caf::node_id& process) {
    const auto found = [this](const caf::strong_actor_ptr& greeter) {
      if (greeter)
        greet(greeter);
      else
        fail("that process has no node on CAF's middleman");
    };
    if (process == node())
      return found(caf::actor_cast<caf::strong_actor_ptr>(compat::registered_greeter(system())));
    request(middleman_, caf::infinite, caf::spawn_atom_v, process, std::string(compat::node_lookup),
            caf::message(), signature_set())
        .then(found, [found](const caf::error&) { found(nullptr); });
  }

  // The middleman may have given a proxy that is dead. Its monitor then fires at once.
  void greet(const caf::strong_actor_ptr& greeter) {
    greeter_ = caf::actor_cast<caf::actor>(greeter);
    compat::monitor_owner(this, greeter_);
    request(greeter_, caf::infinite, caf::connect_atom_v)
        .then(
            [this](uint64_t id, const caf::strong_actor_ptr& server,
                   const signature_set& interface) {
              is_greeter_in_doubt_ = false;
              if (to_.id && id == 0) return fail("the host there is still joining a cluster");
              if (to_.id && id != to_.id.value)
                return fail(absl::StrCat("this is node ", id, ", not node ", to_.id.value));
              const greeting found{server, interface, {}, requests_missing_in(interface)};
              const auto name = value_in(interface, roles_signature);
              if (name.empty()) return open(found);
              const auto own = certificates_of_middleman(system());
              if (!own.ok()) return fail(std::string(own.status().message()));
              prove_role((*own)->connect(name), "", found);
            },
            fail_with("it does not greet"));
  }

  // As in role_gate.h.
  void prove_role(const std::shared_ptr<tls_session>& session, const std::string& received,
                  const greeting& found) {
    const auto next = handshake_step(*session, received);
    if (!next.ok()) return fail(std::string(next.status().message()));
    if (next->empty()) return open(found);
    request(greeter_, caf::infinite, caf::connect_atom_v, *next)
        .then(
            [this, session, found](const std::string& bytes, const std::string& refusal) {
              if (!refusal.empty()) return fail(refusal);
              prove_role(session, bytes, found);
            },
            fail_with("it does not take the certificate"));
  }

  void open(const greeting& found) {
    std::exchange(opener_, {}).deliver(found);
    handshake_.cancel();
    ping();
  }

  // It counts intervals, so that a pause of this process is not taken for silence of the other.
  void ping() {
    if (++silent_intervals_ > pings_per_timeout) return quit();
    send(greeter_, caf::tick_atom_v);
    next_ping_.set(this, clock().now() + to_.silence_timeout / pings_per_timeout);
  }

  middleman_peer to_;
  caf::response_promise opener_;
  std::string why_ = "the connection was lost";
  caf::actor middleman_, greeter_;
  endpoint at_;                       // as the middleman was given it
  bool is_connecting_ = false;        // the middleman has not answered yet
  bool is_greeter_in_doubt_ = false;  // it may be from the middleman's cache, and has not answered
  int silent_intervals_ = 0;
  alarm handshake_, next_ping_;
};

}  // namespace

void prepare_openssl_module(caf::actor_system& system) {
  system.middleman().run_later(isolate_errors_of_tls_sessions);
  watch_openssl_files(system);
}

caf::actor connect_over_middleman(caf::actor_system& system, middleman_peer to) {
  if (to.network.kind == network_kind::middleman_tls) prepare_openssl_module(system);
  return system.spawn<middleman_connection>(std::move(to));
}

}  // namespace troupe
