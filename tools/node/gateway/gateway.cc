#include "tools/node/gateway/gateway.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/network/certificate_watcher.h"
#include "actors/network/listener.h"
#include "actors/network/loopback.h"
#include "caf/actor_system.hpp"
#include "caf/io/middleman.hpp"
#include "caf/scoped_actor.hpp"
#include "caf/send.hpp"
#include "tools/node/gateway/connection/client_filter.h"
#include "tools/node/kv/engine/reply_builder.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/text.h"

namespace troupe::tools {
namespace {

using caf::io::connection_handle;

using drain_atom = caf::close_atom;
using round_atom = caf::flush_atom;  // CAF's loop has told all that it found
using look_atom = caf::tick_atom;    // for what takes too long

using news_atom = caf::publish_atom;  // of the message feed

// At the end, clients that have all their answers get so much time to hang up.
constexpr auto linger = std::chrono::milliseconds(20);
constexpr std::string_view cannot_follow =
    "-NOLEADER this node cannot follow a leader; nothing happened, try another node\r\n";

constexpr std::string_view denied =
    "-DENIED this node is in protected mode, since clients need no password, and serves only "
    "clients on loopback; start it with --users or --client_tls_ca, or with --protected_mode=false "
    "if only trusted machines can reach it\r\n";

port_kind port_of(const client& c) {
  return c.connection().who().shared->is_sentinel ? port_kind::sentinel : port_kind::clients;
}

// The events of a Sentinel and invalidations come without the log, and matter most during a fault.
bool awaits_published_messages(const redis::client& who) {
  bool found = false;
  for (const std::string_view topic : who.topics) {
    const auto name = topic.substr(1);
    if (!name.starts_with('*') && sentinel_events::match(name)) return false;
    found |= name != redis::invalidations::channel;
  }
  return found && !who.shared->is_sentinel;
}

// A command may wait for another client's script, and then be one itself.
duration attempt_deadline(const gateway_options& o) {
  const auto& scripts = o.machine_services.scripts;
  return scripts ? o.deadline + 2 * scripts->time_limit() : o.deadline;
}

}  // namespace

gateway::gateway(caf::actor_config& config, gateway_options o, server_actor server, node_id node,
                 doormen doors, doormen sentinel_doors)
    : compat::actor_base<compat::broker>(config),
      options_(std::move(o)),
      server_(std::move(server)),
      node_(node),
      doors_(std::move(doors)),
      sentinel_doors_(std::move(sentinel_doors)),
      answers_(std::make_shared<redis::budget>(options_.answer_bytes)),
      shared_(std::make_shared<redis::commons>(
          redis::commons{.machine = options_.machine_services,
                         .max_clients = options_.max_connections,
                         .possible_clients = options_.max_connections,
                         .default_reads = options_.lease_reads ? redis::read_mode::lease
                                                               : redis::read_mode::linearizable})),
      waiting_(this, node, options_.invited),
      about_(
          this, server_, attempt_deadline(options_),
          {options_.machine, options_.users, [this]() -> const traffic& { return count_traffic(); },
           [this](uint64_t id) { return list_clients(id); }, options_.at.port,
           options_.sentinel_port, options_.master_names, options_.followers_as_replicas}),
      requests_(this,
                {server_, node, attempt_deadline(options_), options_.retries,
                 [this](const auto& who, const auto& a) { on_admin(who, a); },
                 [this](const outcome& o, auto reply) { on_tracked_write(o, std::move(reply)); }}),
      client_port_{shared_,
                   {node, shared_,
                    [this](const std::string& entry, auto done) {
                      requests_.propose_own(entry, std::move(done));
                    }}},
      sentinel_port_(make_sentinel_port(node)),
      leader_(this, about_.members(),
              {[this](port_kind at, const sentinel_events::event& e) { announce(at, e); },
               [this](bool is_replica) { shared_->is_replica = is_replica; }}),
      lag_(this, {server_, options_.failover_time, options_.heartbeat_interval,
                  [this] {
                    client_port_.invalidations.invalidate_all();
                    client_port_.invalidations.send_early();
                  },
                  [this] { dismiss_listeners(); }}) {}

caf::behavior gateway::make_behavior() {
  // Without its node there is nothing to serve.
  monitor(server_);
  set_down_handler([this](const caf::down_msg& m) { quit(m.reason); });
  if (options_.followers_as_replicas || !sentinel_doors_.empty()) leader_.start();
  std::map<caf::io::accept_handle, port_kind> ports;
  for (const auto& [doors, kind] :
       {std::pair(&doors_, port_kind::clients), std::pair(&sentinel_doors_, port_kind::sentinel)})
    for (const auto& door : std::exchange(*doors, {})) {
      ports[door->hdl()] = kind;
      add_doorman(door);
    }
  look_later();
  if (const auto& feed = shared_->machine.feed) {
    feed->on_news([to = address()] {
      if (const auto self = caf::actor_cast<caf::actor>(to)) caf::anon_send(self, news_atom());
    });
    feed->own_clients = kv::client_number(node_, 0);
    feed->take();
  }
  return {
      [this, ports](const caf::io::new_connection_msg& m) { accept(m.handle, ports.at(m.source)); },
      [this](caf::io::new_data_msg& m) { on_data(m); },
      [this](const caf::io::data_transferred_msg& m) {
        with(m.handle, [&](client& c) { c.on_written(m); });
      },
      [this](const caf::io::connection_closed_msg& m) { on_lost(m.handle); },
      [this](round_atom) { on_round(); },
      [this](later_atom, int64_t socket) {
        with(connection_handle::from_int(socket), [](client& c) { c.on_later(); });
      },
      [this](news_atom) { on_news(); },
      [this](leader_atom) { leader_.poll(); },
      [this](lag_atom) {
        if (has_listeners())
          lag_.poll();
        else
          lag_.stop();
      },
      [this](look_atom) { look(); },
      [this](poll_atom) { about_.members().poll(); },
      [this](retry_atom) { requests_.look(clock().now()); },
      [this](invited_atom, uint64_t who) { on_invited(who); },
      [this](timeout_atom, waiting::number wait) { waiting_.on_timeout(wait); },
      [this](loaded_atom, uint64_t load, const std::string& why) { about_.on_loaded(load, why); },
      [this, ports](drain_atom) {
        for (const auto& [door, kind] : ports) close(door);
        drain();
      },
      [this](const caf::io::acceptor_closed_msg&) {
        if (!draining_) quit(caf::exit_reason::unknown);
      },
  };
}

// CAF would wait until all bytes are sent, and the process for CAF. So a client that reads nothing
// would hold up both for ever.
void gateway::on_exit() {
  if (std::exchange(alive_, nullptr) == nullptr) return;
  if (shared_->machine.feed) shared_->machine.feed->on_news(nullptr);
  for (const auto& [socket, c] : clients_) c->drop();
}

template <class Use>
void gateway::with(connection_handle socket, Use use) {
  if (const auto found = clients_.find(socket.id()); found != clients_.end()) use(*found->second);
}

// -- clients come and go --------------------------------------------------------------------------

void gateway::accept(connection_handle socket, port_kind at) {
  if (draining_) {
    close(socket);
    return;
  }
  client_socket own(this, socket, encryption::accept(options_.security));
  const auto refuse = [&own](std::string_view error) {
    if (!own.shakes_hands()) own.send(std::string(error));
    own.drop();
  };
  if (const auto ip = remote_addr(socket);
      options_.protected_mode && !is_loopback(ip) && needs_no_password(options_.users.get())) {
    refusals_.add(clock().now(), {ip, "the node is in protected mode; see --users"});
    return refuse(denied);
  }
  if (clients_.size() >= shared_->max_clients)
    return refuse("-ERR max number of clients reached\r\n");
  redis::client who{.id = ++seen_->accepted,
                    .counts = &seen_->commands,
                    .number = kv::client_number(node_, static_cast<uint64_t>(socket.id())),
                    .offset = options_.time_offset,
                    .memory = options_.memory.get(),
                    .disk_full = &requests_.disk_full(),
                    .shared = state_of(at).shared,
                    .address = absl::StrCat(remote_addr(socket), ":", remote_port(socket)),
                    .connected_at = clock().now()};
  const auto* users = options_.users ? &options_.users->users() : nullptr;
  const auto on_touch = [this, alive = std::weak_ptr(alive_)](client& c) {
    if (!alive.expired()) touch(c);
  };
  const auto fresh = std::make_shared<client>(
      std::move(own), std::move(who), client::options{answers_, users, &waiting_, seen_, on_touch});
  clients_[socket.id()] = fresh;
  state_of(port_of(*fresh)).invalidations.add(fresh->connection());
}

void gateway::on_data(caf::io::new_data_msg& m) {
  with(m.handle, [&](client& c) {
    const auto heard = c.on_data(m);
    if (heard.ok()) return;
    if (!absl::IsCancelled(heard))
      refusals_.add(clock().now(), {remote_addr(m.handle), std::string(heard.message())});
    c.disconnect();
    remove(m.handle);
  });
}

void gateway::on_lost(connection_handle socket) {
  const auto found = clients_.find(socket.id());
  if (found == clients_.end()) return;
  const auto c = found->second;
  if (const auto kept = c->on_input_end()) {
    clients_.erase(found);
    clients_[kept->id()] = c;
    return;
  }
  c->on_lost();
  remove(socket);
}

// In order, so that a simulation can be repeated.
void gateway::on_invited(uint64_t who) {
  std::vector<int64_t> sockets{static_cast<int64_t>(kv::socket_of(who))};
  if (who == kv::invitations::everybody) {
    sockets.clear();
    for (const auto& [socket, c] : clients_) sockets.push_back(socket);
    std::ranges::sort(sockets);
  }
  for (const auto socket : sockets)
    with(connection_handle::from_int(socket), [](client& c) { c.on_invited(); });
}

void gateway::remove(connection_handle socket) {
  with(socket, [this](client& c) {
    state_of(port_of(c)).subscriptions.drop(c.connection());
    state_of(port_of(c)).invalidations.drop(c.connection());
  });
  clients_.erase(socket.id());
  if (draining_ && clients_.empty()) quit();
}

void gateway::look() {
  const auto now = clock().now();
  requests_.look(now);
  about_.look(now);
  client_port_.subscriptions.on_tick();
  transfer_.on_tick();
  for (const auto& [socket, c] : clients_) c->on_tick();
  std::vector<connection_handle> leaving;
  for (const auto& [socket, c] : clients_)
    if (draining_ ? c->finished() : c->overstays(now, options_.deadline))
      leaving.push_back(connection_handle::from_int(socket));
  for (const auto& socket : leaving) {
    with(socket, [](client& c) { c.drop(); });
    remove(socket);
  }
  if (options_.traffic) options_.traffic->show(count_traffic());
  look_later();
}

const traffic& gateway::count_traffic() {
  seen_->connections = clients_.size();
  seen_->most_connections = shared_->max_clients;
  seen_->waiting = waiting_.size();
  seen_->tracking = shared_->tracked.clients().size();
  seen_->answer_bytes = answers_->used();
  if (options_.memory) seen_->memory = options_.memory->get();
  return *seen_;
}

std::string gateway::list_clients(uint64_t id) {
  std::string text;
  for (const auto& [number, c] : clients_)
    if (id == 0 || id == c->connection().who().id)
      text += client_text(c->connection(), clock().now());
  return text;
}

// -- messages that answer no command ------------------------------------------------------------

void gateway::on_news() {
  auto news = shared_->machine.feed->take();
  client_port_.subscriptions.deliver(news);
  client_port_.invalidations.deliver(news);
  for (auto& reply : news.replies)
    with(connection_handle::from_int(static_cast<int64_t>(kv::socket_of(reply.client))),
         [&](client& c) { c.connection().offer(std::move(reply)); });
}

// A node that is behind cannot tell which keys the write has changed.
void gateway::on_tracked_write(const outcome& o, std::function<void()> reply) {
  auto finish = [this, reply = std::move(reply)](bool is_applied) {
    if (is_applied)
      on_news();
    else
      client_port_.invalidations.invalidate_all_soon();
    reply();
    has_tracked_write_ = true;
  };
  const bool leads = o.under.node == node_;
  if (!leads && !lag_.may_be_stale()) return applied_.await(o.index, std::move(finish));
  applied_.release(o.index, leads);
  finish(leads);
}

bool gateway::has_listeners() const {
  return waiting_.size() != 0 || !client_port_.subscriptions.empty() ||
         !shared_->tracked.clients().empty();
}

// In order, so that a simulation can be repeated.
void gateway::dismiss_listeners() {
  for (const auto& [socket, c] : std::map(clients_.begin(), clients_.end())) {
    if (c->connection().awaited() != nullptr) c->on_timeout(cannot_follow);
    if (awaits_published_messages(c->connection().who())) c->connection().cut();
  }
}

void gateway::announce(port_kind at, const sentinel_events::event& e) {
  state_of(at).subscriptions.announce(e.channel, e.payload);
}

// Its feed stays empty.
gateway::port_state gateway::make_sentinel_port(node_id node) {
  const auto shared = std::make_shared<redis::commons>();
  shared->machine.feed = std::make_shared<kv::message_feed>();
  shared->is_sentinel = true;
  return {shared, {node, shared, nullptr}};
}

gateway::port_state& gateway::state_of(port_kind at) {
  return at == port_kind::sentinel ? sentinel_port_ : client_port_;
}

// -- commands about the node and about connections ------------------------------------------------

void gateway::ask_about_node(const std::shared_ptr<client>& who, const redis::action& a) {
  if (a.admin == redis::admin_request::sentinel) {
    leader_.start();
    for (const auto master : a.commands) leader_.on_query(master);
  }
  about_.ask(
      a, port_of(*who), [who, id = a.id](const std::string& reply) { who->reply(id, reply); },
      [who, id = a.id](const caf::error& e) { who->on_failure(id, failure_after(e)); });
}

void gateway::on_admin(const std::shared_ptr<client>& who, const redis::action& a) {
  if (a.admin < redis::admin_request::subscribe) return ask_about_node(who, a);
  const bool listens =
      a.admin == redis::admin_request::subscribe || a.admin == redis::admin_request::sync;
  if (listens && !who->connected()) return who->reply(a.id, resp::ok_reply);
  if (a.admin == redis::admin_request::subscribe) {
    if (sentinel_events::are_wanted_by(kv::arguments(*a.commands.begin()))) leader_.start();
    return state_of(port_of(*who)).subscriptions.change(who->connection(), a);
  }
  if (a.admin == redis::admin_request::sync) return transfer_.begin(who, a.id);
  std::vector<std::string_view> words;
  for (kv::arguments args(*a.commands.begin()); !args.done();) words.push_back(args.take());
  const auto options = kv::words(words).subspan(2);
  who->reply(a.id, a.admin == redis::admin_request::kill ? kill(*who, options) : unblock(options));
}

std::string gateway::kill(client& sender, kv::words options) {
  redis::client_filter filter;
  if (const auto why = filter.read(options); !why.empty()) return resp::error_reply(why);
  std::vector<connection_handle> meant;
  for (const auto& [socket, c] : clients_)
    if (filter.matches(c->connection().who(), sender.connection().who(), clock().now()))
      meant.push_back(connection_handle::from_int(socket));
  for (const auto& socket : meant) {
    const auto c = clients_.at(socket.id());
    c->connection().cut();
    if (c.get() != &sender) {
      c->disconnect();
      remove(socket);
    }
  }
  if (!filter.is_old_form) return absl::StrCat(":", meant.size(), "\r\n");
  return std::string(meant.empty() ? "-ERR No such client\r\n" : resp::ok_reply);
}

std::string gateway::unblock(kv::words options) {
  int64_t id = 0;
  const bool fails = options.size() == 2 && same_word(options[1], "error");
  if (options.size() > 2 || (options.size() == 2 && !fails && !same_word(options[1], "timeout")))
    return "-ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR\r\n";
  if (!kv::parse_integer(options[0], id)) return resp::error_reply(kv::not_an_integer);
  for (const auto& [socket, c] : clients_) {
    if (c->connection().who().id != uint64_t(id) || c->connection().awaited() == nullptr) continue;
    c->on_timeout(fails ? "-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n"
                        : resp::nil_array_reply);
    return ":1\r\n";
  }
  return ":0\r\n";
}

void gateway::look_later() {
  delayed_send(this, draining_ ? linger : options_.deadline / 10, look_atom());
}

void gateway::drain() {
  draining_ = true;
  for (const auto& [socket, c] : clients_) c->on_drain();
  if (clients_.empty()) return quit();
  look_later();
}

// -- rounds ---------------------------------------------------------------------------------------

void gateway::touch(client& c) {
  if (touched_.empty()) send(this, round_atom());
  touched_.push_back(c.shared_from_this());
}

void gateway::on_round() {
  if (std::exchange(has_tracked_write_, false))
    client_port_.invalidations.send_early();
  else
    client_port_.invalidations.send();
  const auto touched = std::exchange(touched_, {});
  for (const auto& c : touched) c->ask(requests_);
  requests_.send();
  for (const auto& c : touched) c->answer();
  transfer_.go_on();
  if (has_listeners()) lag_.start();
}

// -- for the node's process -----------------------------------------------------------------------

absl::StatusOr<caf::actor> serve_redis(caf::actor_system& system, const raft& node,
                                       gateway_options options) {
  options.time_offset = [board = node.board()] { return board->time_offset(); };
  // The doors are opened here, so that a port in use is known before the node prints `ready`.
  auto doors = open_doormen(system, options.at);
  if (!doors.ok()) return doors.status();
  absl::StatusOr<doormen> sentinel_doors = doormen();
  if (options.sentinel_port != 0)
    sentinel_doors = open_doormen(system, {options.at.host, options.sentinel_port});
  if (!sentinel_doors.ok()) return sentinel_doors.status();
  if (options.security.tls) spawn_certificate_watcher(system, options.security.tls);
  caf::actor_config config{&system.middleman().backend()};
  return system.spawn_class<gateway, caf::no_spawn_options>(
      config, options, node.server(), node.id(), *std::move(doors), *std::move(sentinel_doors));
}

void drain(caf::actor_system& system, const caf::actor& gateway, duration patience) {
  caf::scoped_actor self{system};
  self->monitor(gateway);
  self->send(gateway, drain_atom());
  self->receive([](const caf::down_msg&) {}, caf::after(patience) >> [] {});
}

}  // namespace troupe::tools
