#include "actors/network/channel.h"

#include <sys/socket.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/network/versions.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/io.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/io/middleman.hpp"
#include "proto/batch.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using basp::frame_type;

// The largest message is one batch of entries, or several small ones.
constexpr byte_count most_message(2 * batch::max_size);
// What the other side does not read is kept up to here.
constexpr byte_count most_unsent = MiB(256);

// Reads go up to this size inside a large message, and else up to the other.
constexpr size_t large_read = 256 << 10, small_read = 16 << 10;

// A buffer that has grown beyond this is freed after its message.
constexpr size_t max_idle_buffer = 16 << 20;

// How long the last bytes may take on their way out: an empty socket takes them at once.
constexpr auto linger = std::chrono::milliseconds(20);

constexpr auto heartbeat_interval = std::chrono::milliseconds(100);
// A host may have thousands of clients.
constexpr auto client_heartbeat_interval = std::chrono::milliseconds(500);

// Releases that use CAF's broker insist on an identifier that they know: CAF's default, or that of
// their host program.
std::vector<std::string> applications_of(const caf::actor_system_config& config) {
  const std::vector<std::string> usual = {"generic-caf-app"};
  auto all = get_or(config, compat::setting("middleman.app-identifiers"), usual);
  if (all != usual) all.insert(all.end(), usual.begin(), usual.end());
  return all;
}

}  // namespace

std::set<std::string> network_identity::interface() const {
  auto all = own_interface();
  if (has_groups) all.insert(groups_signature);
  if (!cluster_name.empty()) all.insert(cluster_signature + cluster_name);
  return all;
}

channel::channel(caf::actor_config& config, options o)
    : runtime::loop_broker(config),
      options_(std::move(o)),
      accepted_(options_.socket == nullptr),
      encryption_(accepted_ ? encryption::accept(options_.here->security)
                            : encryption::to(options_.address, options_.here->security)),
      reader_(most_message),
      last_heard_(clock().now()),
      tick_due_(last_heard_) {}

caf::behavior channel::make_behavior() {
  lifetime::manage(this);
  if (options_.socket) add_scribe(std::exchange(options_.socket, nullptr));
  set_exit_handler([this](caf::exit_msg&) { end("closed"); });
  if (options_.here->server) compat::monitor_owner(this, options_.here->server);
  set_down_handler([this](const caf::down_msg& m) { on_down(m); });
  if (num_connections() == 0) {
    end("closed");
  } else {
    use_socket(connections().front());
    who_ = remote_addr(socket_);
    if (!accepted_) greet();
    on_tick();
  }
  return {
      [this](const caf::io::new_data_msg& m) { on_data(m); },
      [this](const caf::io::data_transferred_msg& m) { caf_sends_ = m.remaining != 0; },
      [this](const caf::io::connection_closed_msg&) { on_closed(); },
      [this](caf::tick_atom) { on_tick(); },
      [this](caf::connect_atom) -> caf::result<greeting> {
        if (greeting_) return *std::exchange(greeting_, std::nullopt);
        return opener_ = make_response_promise();
      },
      [this](caf::close_atom) { hang_up(); },
      [this](const wake&) {
        gathers_ = false;
        send_output();
      },
      [this](const outgoing& m) {
        forward(m.message);
        return caf::delegated<void>();
      },
  };
}

// -- what arrives ---------------------------------------------------------------------------------

void channel::on_data(const caf::io::new_data_msg& m) {
  last_heard_ = clock().now();
  const auto arrived = encryption_.decrypt(compat::view_of(m.buf), wire_);
  send_wire();  // what the TLS session itself has to say
  if (!arrived.ok()) return end(std::string(arrived.status().message()));
  auto bytes = *arrived;
  const bool was_greeting = stage_ == stage::greeting;
  while (stage_ != stage::ending) {
    const auto whole = reader_.read(bytes);
    if (!whole.ok()) return end(std::string(whole.status().message()));
    if (!*whole) break;
    if (!(stage_ == stage::greeting ? on_handshake() : on_message()))
      end("what was sent is not CAF's protocol");
  }
  if (!encryption_.status().ok()) return end(std::string(encryption_.status().message()));
  if (encryption_.on()) send_output();  // what waited for its handshake
  const bool large = reader_.missing() > small_read;
  configure_read(socket_, caf::io::receive_policy::at_most(large ? large_read : small_read));
  // Hosts with as many strands have the same groups in each.
  if (was_greeting && stage_ == stage::open && accepted_ && strand_ != 0 && !caf_sends_) {
    move_to_strand(strand_, socket_);
    send(this, wake{});  // the move waits for a message
  }
}

void channel::use_socket(caf::io::connection_handle socket) {
  socket_ = socket;
  configure_read(socket_, caf::io::receive_policy::at_most(small_read));
  ack_writes(socket_, true);
}

void channel::on_closed() {
  if (accepted_ || encryption_.begun()) return end("the connection was lost");
  end(absl::StrCat(
      "it closed the connection without a handshake: does it ",
      encryption_.on() ? "speak TLS?" : "want TLS? Give this side the secret, or a certificate"));
}

// Each side sends one handshake. The one who has connected speaks first.
bool channel::on_handshake() {
  const auto& header = reader_.header();
  const auto expected = accepted_ ? frame_type::client_handshake : frame_type::server_handshake;
  if (header.type != expected) return false;
  if (!accepted_ && header.data != basp::version) return false;
  auto theirs =
      basp::read_handshake(reader_.payload(), accepted_ ? basp::side::client : basp::side::server);
  if (!theirs) return false;
  if (const auto& why = theirs->greeting.refusal; !why.empty()) {
    end(why);
    return true;
  }
  auto objection = objection_to(theirs->greeting);
  if (objection.empty()) objection = take_role(theirs->greeting);
  if (objection.empty() && accepted_) objection = take_place(theirs->greeting);
  if (!objection.empty()) {
    greet(objection);
    end(objection);
    return true;
  }
  other_ = theirs->node;
  stage_ = stage::open;
  if (accepted_) {
    strand_ = theirs->greeting.strand;
    take_hint(*theirs);
    greet();  // it may end the channel, which forgets the hint
    send(options_.listener, greeted{options_.number});
  } else if (theirs->server == 0) {
    answer({nullptr, {}, "no actor is published there"});
  } else {
    remote_server_ = proxy::make(system(), address(), proxies_, theirs->server);
    answer({remote_server_,
            std::move(theirs->interface),
            {},
            {},
            theirs->self.process,
            theirs->greeting.from});
  }
  return true;
}

// Empty for a welcome caller. A server's certificate was judged before it could say anything.
std::string channel::objection_to(const hello& theirs) const {
  if (!accepted_) return {};
  const auto& here = *options_.here;
  if (theirs.to && here.self && theirs.to != here.self)
    return absl::StrCat("this is node ", here.self.value, ", not node ", theirs.to.value);
  if (!encryption_.on()) return {};
  const auto& allowed = here.security.allowed_names;
  const auto is_peer = [this](const std::string& name) { return encryption_.peer_is(name); };
  if (!allowed.empty() && std::ranges::none_of(allowed, is_peer))
    return "the certificate has none of the names that may use the raft port";
  if (encryption_.peer_has_secret()) return {};
  const auto address = here.address_of(theirs.from);
  const auto name = here.security.name_at(address);
  if (address.empty() || encryption_.peer_is(name)) return {};
  return absl::StrCat("the certificate is not for ", name, ", where node ", theirs.from.value,
                      " is");
}

// Empty unless the peer has none. A server that was called can send requests, too.
std::string channel::take_role(const hello& theirs) {
  const auto& names = options_.here->security.roles;
  if (names.empty()) return {};
  const auto match = [this](const auto& name) { return encryption_.match_of_peer(name); };
  role_ = peer_role::of(names, match, /*is_tool=*/!theirs.from && !theirs.is_client);
  if (!role_) return peer_role::has_no_role;
  return accepted_ || role_->is_member() ? "" : "its certificate is that of no member";
}

// Empty unless there is no room.
std::string channel::take_place(const hello& theirs) {
  auto place = options_.room->admit(theirs);
  if (!place.ok()) return std::string(place.status().message());
  place_ = *std::move(place);
  is_of_client_ = theirs.is_client;
  return {};
}

void channel::take_hint(const basp::handshake& theirs) {
  if (theirs.self.process == 0) return;
  if (theirs.greeting.from && (!role_ || role_->is_member()))
    hints_->add_caller(id(), who_, theirs.self);
  hints_sent_ = 0;
}

void channel::pass_on_hints() {
  const auto changes = hints_->changes();
  if (hints_sent_ && std::exchange(*hints_sent_, changes) != changes)
    basp::write_hints(output(), hints_->to_pass_on());
}

bool channel::on_message() {
  const auto& header = reader_.header();
  switch (header.type) {
    case frame_type::direct_message:
      break;
    case frame_type::down_message:
      if (remote_server_ && header.from == remote_server_->id()) end("the node has exited");
      return true;
    case frame_type::hints:
      if (!accepted_) hints_->set_passed_on(this->id(), who_, basp::read_hints(reader_.payload()));
      return true;
    case frame_type::monitor_message:   // it hears of the end of each asker anyway
    case frame_type::client_handshake:  // CAF repeats it to select a connection
    case frame_type::heartbeat:
      return true;
    default:
      return false;
  }
  // CAF's broker looks for a service to spawn actors, by its name.
  if ((header.flags & basp::header::named_receiver) != 0) return true;
  const auto id = caf::make_message_id(header.data);
  auto content = basp::read_content(reader_.payload());
  if (!content || (content->is == basp::role::request && !options_.here->server))
    refuse_request(caf::make_message(make_error(raft_errc::invalid)));
  else if (auto refusal =
               role_ && content->is == basp::role::request
                   ? role_->refusal_of(content->message, options_.here->access, last_heard_)
                   : std::nullopt)
    refuse_request(*std::move(refusal));
  else if (const auto receiver = receiver_of(content->is, id))
    compat::enqueue(receiver, remote_sender(), id, std::move(content->message), context());
  return true;
}

// Null: the message is dropped.
caf::strong_actor_ptr channel::receiver_of(basp::role role, caf::message_id id) const {
  if (role == basp::role::request)
    return id.is_response() ? nullptr
                            : caf::actor_cast<caf::strong_actor_ptr>(options_.here->server);
  // Any other actor would take a reply for that of its own request, or exit on an error.
  const auto it = askers_.find(reader_.header().to);
  const bool expected = role == basp::role::reply ? id.is_response() : id.is_async();
  return expected && it != askers_.end() ? it->second : nullptr;
}

// Whoever sent a request gets an answer, also when this version does not know the request.
void channel::refuse_request(caf::message answer) {
  const auto& header = reader_.header();
  const auto id = caf::make_message_id(header.data);
  if (!id.is_request() || header.from == 0) return;
  forward({0, header.from, id.response_id(), std::move(answer)});
}

// A proxy lives as long as the request that names it, so the other side cannot fill a table here.
// Most connections have one sender.
caf::strong_actor_ptr channel::remote_sender() {
  const auto id = reader_.header().from;
  if (id == 0) return nullptr;
  if (!last_sender_ || last_sender_->id() != id)
    last_sender_ = proxy::make(system(), address(), proxies_, id);
  return last_sender_;
}

// -- what is sent ---------------------------------------------------------------------------------

void channel::forward(const basp::envelope& m) {
  const bool open = stage_ == stage::open, sent = open && basp::write_message(output(), m);
  if (m.from != 0 && !sent)
    make_response_promise().deliver(open ? make_error(raft_errc::invalid)
                                         : make_error(caf::sec::request_receiver_down));
  else if (m.from != 0 && askers_.try_emplace(m.from, current_sender()).second)
    monitor(current_sender());
  send_soon();
}

// Small messages that are in the mailbox now share one packet, as the heartbeats of many groups do.
void channel::send_soon() {
  if (mailbox().empty() || output().size() >= large_read) return send_output();
  if (!std::exchange(gathers_, true)) send(this, wake{});
}

// CAF's broker keeps the proxy of an asker until it hears of its end.
void channel::on_down(const caf::down_msg& m) {
  if (options_.here->server && m.source == options_.here->server.address())
    return end("the node has exited");
  if (askers_.erase(m.source.id()) == 0) return;
  basp::write_down(output(), alias_, other_, m.source.id());
  send_output();
}

basp::buffer& channel::output() { return encryption_.on() ? unencrypted_ : wire_; }

void channel::send_output() {
  if (!unencrypted_.empty()) {
    const auto s = encryption_.encrypt({unencrypted_.data(), unencrypted_.size()}, wire_);
    unencrypted_.clear();
    if (!s.ok()) end(std::string(s.message()));
  }
  send_wire();
}

// A round of CAF's loop for each message would cost more than the message. CAF sends only what the
// kernel does not take at once.
void channel::send_wire() {
  std::string_view rest(wire_.data(), valid(socket_) ? wire_.size() : 0);
  if (!caf_sends_ && !rest.empty()) {
    const auto sent = ::send(static_cast<int>(socket_.id()), rest.data(), rest.size(),
                             MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent > 0) rest.remove_prefix(sent);
  }
  if (!rest.empty()) {
    caf_sends_ = true;
    write(socket_, rest.size(), rest.data());
    flush(socket_);
  }
  wire_.clear();
  if (wire_.capacity() > max_idle_buffer) wire_.shrink_to_fit();
}

void channel::greet(const std::string& refusal) {
  basp::handshake mine{
      .node = alias_,
      .greeting = {options_.here->self, options_.to, refusal, options_.here->is_client, strand_}};
  mine.self = {options_.here->address, options_.here->listen_host, hints_->process()};
  mine.applications = applications_of(config());
  if (options_.here->server && refusal.empty()) {
    mine.server = options_.here->server.id();
    mine.interface = options_.here->interface();
  }
  basp::write_handshake(output(), accepted_ ? basp::side::server : basp::side::client, mine);
  send_output();
}

// What arrived while this process was held up is not read yet, so only the time until the tick was
// due counts as silence.
void channel::on_tick() {
  if (stage_ == stage::ending) return;
  // The opener of a channel has a deadline of its own for the greeting.
  if (tick_due_ - last_heard_ > options_.here->timeout && (accepted_ || stage_ == stage::open))
    return end("heartbeat timeout");
  if (wr_buf(socket_).size() > most_unsent.value) return end("it does not read what it is sent");
  if (stage_ == stage::open) {
    basp::write_frame(output(), {frame_type::heartbeat}, {});
    pass_on_hints();
    send_output();
  }
  tick_due_ = clock().now() + (is_of_client_ ? client_heartbeat_interval : heartbeat_interval);
  scheduled_send(this, tick_due_, caf::tick_atom_v);
}

// -- begin and end --------------------------------------------------------------------------------

void channel::answer(greeting g) {
  if (opener_.pending())
    opener_.deliver(std::move(g));
  else
    greeting_ = std::move(g);
}

// The actor ends a little later: its last bytes may be on their way out, and CAF may be in the
// middle of an event of the socket. After that nothing waits for a peer that does not read.
void channel::end(const std::string& why) {
  if (stage_ == stage::ending) return;
  if (stage_ == stage::greeting) answer({nullptr, {}, why});
  if (stage_ == stage::greeting && accepted_) send(options_.listener, refused{who_, why});
  stage_ = stage::ending;
  place_ = nullptr;
  hints_->forget(id());
  for (const auto& [id, asker] : std::exchange(askers_, {}))
    demonitor(caf::actor_cast<caf::actor>(asker));
  proxy::disconnect(std::exchange(remote_server_, nullptr), context());
  delayed_send(this, linger, caf::close_atom_v);
}

void channel::hang_up() {
  if (valid(socket_)) ::shutdown(static_cast<int>(socket_.id()), SHUT_RDWR);
  quit();
}

caf::actor open_channel(caf::actor_system& system, int socket,
                        std::shared_ptr<const network_identity> here, node_id to,
                        std::string address) {
  auto& backend = runtime::sockets_of_strand(system);
  caf::actor_config config{&backend};
  return system.spawn_class<channel, caf::no_spawn_options>(
      config,
      channel::options{std::move(here), backend.new_scribe(socket), to, std::move(address)});
}

}  // namespace troupe
