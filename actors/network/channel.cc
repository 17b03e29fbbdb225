#include "actors/network/channel.h"

#include <sys/socket.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/messages/errors.h"
#include "actors/messages/lifetime.h"
#include "actors/network/proxy.h"
#include "actors/network/vocabulary.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/defaults.hpp"
#include "caf/io/basp/version.hpp"
#include "caf/io/middleman.hpp"
#include "proto/batch.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using caf::io::basp::message_type;

// The largest message is one batch of entries, or several small ones.
constexpr byte_count most_message(2 * batch::max_size);
// What the other side does not read is kept up to here.
constexpr byte_count most_unsent = MiB(256);

// Reads go up to this size inside a large message, and else up to the other.
constexpr size_t large_read = 256 << 10, small_read = 16 << 10;

// How long the last bytes may take on their way out: an empty socket takes them at once.
constexpr auto linger = std::chrono::milliseconds(20);

constexpr auto heartbeat_interval = std::chrono::milliseconds(100);

// Releases that use CAF's broker insist on an identifier that they know: CAF's default, or that of
// their host program.
std::vector<std::string> applications_of(const caf::actor_system_config& config) {
  const auto& usual = caf::defaults::middleman::app_identifiers;
  auto all = get_or(config, "middleman.app-identifiers", usual);
  if (all != usual) all.insert(all.end(), usual.begin(), usual.end());
  return all;
}

}  // namespace

channel::channel(caf::actor_config& config, options o)
    : broker(config),
      options_(std::move(o)),
      accepted_(options_.socket == nullptr),
      encryption_(accepted_ ? encryption::accept(options_.here->security)
                            : encryption::to(options_.address, options_.here->security)),
      reader_(most_message),
      last_heard_(clock().now()) {}

caf::behavior channel::make_behavior() {
  lifetime::manage(this);
  if (options_.socket) add_scribe(std::exchange(options_.socket, nullptr));
  set_exit_handler([this](caf::exit_msg&) { end("closed"); });
  if (options_.here->server) monitor(options_.here->server);
  set_down_handler([this](const caf::down_msg& m) { on_down(m); });
  if (num_connections() == 0) {
    end("closed");
  } else {
    socket_ = connections().front();
    who_ = remote_addr(socket_);
    configure_read(socket_, caf::io::receive_policy::at_most(small_read));
    ack_writes(socket_, true);
    if (!accepted_) greet();
    on_tick(clock().now());
  }
  return {
      [this](const caf::io::new_data_msg& m) { on_data(m); },
      [this](const caf::io::data_transferred_msg& m) { caf_sends_ = m.remaining != 0; },
      [this](const caf::io::connection_closed_msg&) { on_closed(); },
      [this](caf::tick_atom, instant due) { on_tick(due); },
      [this](caf::connect_atom) -> caf::result<greeting> {
        if (greeting_) return *std::exchange(greeting_, std::nullopt);
        return opener_ = make_response_promise();
      },
      [this](caf::close_atom) { hang_up(); },
      [this](const outgoing& m) {
        forward(m.message);
        return caf::delegated<void>();
      },
  };
}

// -- what arrives ---------------------------------------------------------------------------------

void channel::on_data(const caf::io::new_data_msg& m) {
  last_heard_ = clock().now();
  const auto arrived = encryption_.decrypt({m.buf.data(), m.buf.size()}, wr_buf(socket_));
  if (!arrived.ok()) return end(std::string(arrived.status().message()));
  auto bytes = *arrived;
  while (stage_ != stage::ending) {
    const auto whole = reader_.read(bytes);
    if (!whole.ok()) return end(std::string(whole.status().message()));
    if (!*whole) break;
    if (!(stage_ == stage::greeting ? on_handshake() : on_message()))
      end("what was sent is not CAF's protocol");
  }
  if (!encryption_.status().ok()) return end(std::string(encryption_.status().message()));
  if (encryption_.on()) send_output();  // what the session itself has to say
  const bool large = reader_.missing() > small_read;
  configure_read(socket_, caf::io::receive_policy::at_most(large ? large_read : small_read));
}

void channel::on_closed() {
  if (accepted_ || encryption_.begun()) return end("the connection was lost");
  end(absl::StrCat("it hung up without a word: does it ", encryption_.on() ? "speak" : "want",
                   " TLS?"));
}

// Each side sends one handshake. The one who has connected speaks first.
bool channel::on_handshake() {
  const auto& header = reader_.header();
  const auto expected = accepted_ ? message_type::client_handshake : message_type::server_handshake;
  if (header.operation != expected) return false;
  if (!accepted_ && header.operation_data != caf::io::basp::version) return false;
  auto theirs =
      basp::read_handshake(reader_.payload(), accepted_ ? basp::side::client : basp::side::server);
  if (!theirs) return false;
  if (const auto& why = theirs->greeting.refusal; !why.empty()) return end(why), true;
  if (const auto why = objection_to(theirs->greeting); !why.empty())
    return greet(why), end(why), true;
  other_ = theirs->node;
  stage_ = stage::open;
  if (accepted_) {
    greet();
    send(options_.listener, greeted{options_.number});
  } else if (theirs->server == 0) {
    answer({nullptr, {}, "nobody is published there"});
  } else {
    // CAF compares handles by node and id. Under the alias, the proxies of two connections differ.
    remote_server_ = proxy::make(system(), address(), alias_, theirs->server);
    answer({remote_server_, std::move(theirs->interface), {}});
  }
  return true;
}

// Empty for a welcome caller. A server's certificate was judged before it could say anything.
std::string channel::objection_to(const hello& theirs) const {
  if (!accepted_) return {};
  const auto& here = *options_.here;
  if (theirs.to && here.self && theirs.to != here.self)
    return absl::StrCat("this is n", here.self.value, ", not n", theirs.to.value);
  if (!encryption_.on()) return {};
  const auto& allowed = here.security.allowed_names;
  const auto is_peer = [this](const std::string& name) { return encryption_.peer_is(name); };
  if (!allowed.empty() && std::ranges::none_of(allowed, is_peer))
    return "the certificate has none of the names that may use the raft port";
  const auto address = here.address_of(theirs.from);
  const auto name = here.security.name_at(address);
  if (address.empty() || encryption_.peer_is(name)) return {};
  return absl::StrCat("the certificate is not for ", name, ", where n", theirs.from.value, " is");
}

bool channel::on_message() {
  const auto& header = reader_.header();
  switch (header.operation) {
    case message_type::direct_message:
      break;
    case message_type::down_message:
      if (remote_server_ && header.source_actor == remote_server_->id()) end("the node has ended");
      return true;
    case message_type::monitor_message:   // it hears of the end of each asker anyway
    case message_type::client_handshake:  // CAF repeats it to select a connection
    case message_type::heartbeat:
      return true;
    default:
      return false;
  }
  // CAF's broker looks for a service to spawn actors, by its name.
  if (header.has(header.named_receiver_flag)) return true;
  const auto id = caf::make_message_id(header.operation_data);
  const auto kind = kind_of(reader_.payload());
  const auto& server = options_.here->server;
  if (kind == spoken::unknown || (kind == spoken::request && !server)) {
    refuse_request();
  } else if (kind == spoken::request) {
    if (!id.is_response()) deliver(caf::actor_cast<caf::strong_actor_ptr>(server));
  } else if (kind == spoken::reply ? id.is_response() : id.is_async()) {
    // Any other actor would take a reply for that of its own request, or exit on an error.
    if (const auto it = askers_.find(header.dest_actor); it != askers_.end()) deliver(it->second);
  }
  return true;
}

void channel::deliver(const caf::strong_actor_ptr& receiver) {
  auto content = basp::read_content(reader_.payload(), context());
  if (!content) return refuse_request();
  receiver->enqueue(remote_sender(), caf::make_message_id(reader_.header().operation_data),
                    *std::move(content), context());
}

// Whoever sent a request gets an answer, also when this version does not know the request.
void channel::refuse_request() {
  const auto& header = reader_.header();
  const auto id = caf::make_message_id(header.operation_data);
  if (!id.is_request() || header.source_actor == 0) return;
  forward({0, header.source_actor, id.response_id(),
           caf::make_message(make_error(raft_errc::invalid))});
}

// A proxy lives as long as the request that names it, so the other side cannot fill a table here.
// Most connections have one sender.
caf::strong_actor_ptr channel::remote_sender() {
  const auto id = reader_.header().source_actor;
  if (id == 0) return nullptr;
  if (!last_sender_ || last_sender_->id() != id)
    last_sender_ = proxy::make(system(), address(), alias_, id);
  return last_sender_;
}

// -- what is sent ---------------------------------------------------------------------------------

void channel::forward(const basp::envelope& m) {
  auto error = stage_ == stage::open ? basp::write_message(output(), context(), m)
                                     : make_error(caf::sec::request_receiver_down);
  if (m.from != 0 && error)
    make_response_promise().deliver(std::move(error));
  else if (m.from != 0 && askers_.try_emplace(m.from, current_sender()).second)
    monitor(current_sender());
  send_output();
}

// CAF's broker keeps the proxy of an asker until it hears of its end.
void channel::on_down(const caf::down_msg& m) {
  if (options_.here->server && m.source == options_.here->server.address())
    return end("the node has ended");
  if (askers_.erase(m.source.id()) == 0) return;
  basp::write_down(output(), alias_, other_, m.source.id());
  send_output();
}

basp::buffer& channel::output() { return encryption_.on() ? unencrypted_ : wr_buf(socket_); }

// A round of CAF's loop for each message would cost more than the message. CAF sends only what the
// kernel does not take at once.
void channel::send_output() {
  if (!valid(socket_)) return;
  auto& bytes = wr_buf(socket_);
  if (!unencrypted_.empty()) {
    const auto s = encryption_.encrypt({unencrypted_.data(), unencrypted_.size()}, bytes);
    unencrypted_.clear();
    if (!s.ok()) end(std::string(s.message()));
  }
  if (!caf_sends_ && !bytes.empty()) {
    const auto sent = ::send(static_cast<int>(socket_.id()), bytes.data(), bytes.size(),
                             MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent > 0) bytes.erase(bytes.begin(), bytes.begin() + sent);
  }
  caf_sends_ |= !bytes.empty();
  if (caf_sends_) flush(socket_);
}

void channel::greet(const std::string& refusal) {
  basp::handshake mine{.node = alias_, .greeting = {options_.here->self, options_.to, refusal}};
  mine.applications = applications_of(config());
  if (options_.here->server && refusal.empty()) {
    mine.server = options_.here->server.id();
    mine.interface = system().message_types<peer_actor>();
  }
  basp::write_handshake(output(), accepted_ ? basp::side::server : basp::side::client, mine);
  send_output();
}

// What arrived while this process was held up is not read yet, so only the time until the tick was
// due counts as silence.
void channel::on_tick(instant due) {
  if (stage_ == stage::ending) return;
  // The opener of a channel has a deadline of its own for the greeting.
  if (due - last_heard_ > options_.here->timeout && (accepted_ || stage_ == stage::open))
    return end("silent for too long");
  if (wr_buf(socket_).size() > most_unsent.value) return end("it does not read what it is sent");
  if (stage_ == stage::open) {
    basp::write_heartbeat(output());
    send_output();
  }
  const instant next = clock().now() + heartbeat_interval;
  scheduled_send(this, next, caf::tick_atom_v, next);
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
  askers_.clear();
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
  auto& backend = system.middleman().backend();
  caf::actor_config config{&backend};
  return system.spawn_class<channel, caf::no_spawn_options>(
      config,
      channel::options{std::move(here), backend.new_scribe(socket), to, std::move(address)});
}

}  // namespace troupe
