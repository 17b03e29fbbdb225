#include "actors/network/channel.h"

#include <sys/socket.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/messages/errors.h"
#include "actors/network/middleman.h"
#include "actors/network/vocabulary.h"
#include "caf/actor_registry.hpp"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/defaults.hpp"
#include "caf/io/basp/version.hpp"
#include "proto/batch.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using caf::io::basp::message_type;

// The largest message is one batch of entries, or several small ones.
constexpr byte_count most_message(2 * batch::max_size);
// CAF keeps an object for each actor that the other side speaks for.
constexpr size_t most_proxies = 10'000;
// What the other side does not read is kept up to here.
constexpr byte_count most_unsent = MiB(256);

// Reads go up to this size inside a large message, and else up to the other.
constexpr size_t large_read = 256 << 10, small_read = 16 << 10;

// How long the last bytes may take on their way out: an empty socket takes them at once.
constexpr auto linger = std::chrono::milliseconds(20);

std::set<std::string> interface_of(caf::actor_system& system, const server_actor& server) {
  return server ? system.message_types<peer_actor>() : std::set<std::string>();
}

}  // namespace

channel::channel(caf::actor_config& config, options o)
    : basp_broker(config),
      options_(std::move(o)),
      accepted_(options_.socket == nullptr),
      encryption_(accepted_ ? encryption::accept(options_.here->security)
                            : encryption::to(options_.address, options_.here->security)),
      reader_(most_message),
      last_heard_(clock().now()) {}

caf::behavior channel::make_behavior() {
  auto of_caf = basp_broker::make_behavior();
  if (options_.socket) add_scribe(std::exchange(options_.socket, nullptr));
  set_exit_handler([this](caf::exit_msg&) { end("closed"); });
  if (options_.here->server) monitor(options_.here->server);
  set_down_handler([this](caf::down_msg& m) {
    if (options_.here->server && m.source == options_.here->server.address())
      return end("the node has ended");
    handle_down_msg(m);
  });
  if (num_connections() == 0) {
    end("closed");
  } else {
    socket_ = connections().front();
    who_ = remote_addr(socket_);
    configure_read(socket_, caf::io::receive_policy::at_most(small_read));
    ack_writes(socket_, true);
    if (!accepted_) greet();
  }
  // The first handler that fits a message takes it.
  return caf::message_handler{
      [this](const caf::io::new_data_msg& m) { on_data(m); },
      [this](const caf::io::data_transferred_msg& m) { caf_sends_ = m.remaining != 0; },
      [this](const caf::io::connection_closed_msg&) { on_closed(); },
      [this](caf::tick_atom, caf::actor_clock::time_point due, caf::timespan interval,
             caf::timespan patience) { on_tick(due, interval, patience); },
      [this](caf::connect_atom) -> caf::result<greeting> {
        if (greeting_) return *std::exchange(greeting_, std::nullopt);
        return opener_ = make_response_promise();
      },
      [this](caf::close_atom) { hang_up(); },
      [this](caf::forward_atom, const caf::strong_actor_ptr& from,
             const std::vector<caf::strong_actor_ptr>&, const caf::strong_actor_ptr& to,
             caf::message_id id, const caf::message& m) { forward(from, to, id, m); },
  }
      .or_else(std::move(of_caf));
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
    on_frame();
  }
  if (!encryption_.status().ok()) return end(std::string(encryption_.status().message()));
  if (encryption_.on()) flush(socket_);  // what the session itself has to say
  const bool large = reader_.missing() > small_read;
  configure_read(socket_, caf::io::receive_policy::at_most(large ? large_read : small_read));
}

void channel::on_closed() {
  if (accepted_ || encryption_.begun()) return end("the connection was lost");
  end(absl::StrCat("it hung up without a word: does it ", encryption_.on() ? "speak" : "want",
                   " TLS?"));
}

void channel::on_frame() {
  const bool sound = stage_ == stage::greeting ? on_handshake() : on_message();
  // CAF keeps a pointer to what it has just parsed.
  set_last_hop(nullptr);
  if (!sound) end("what was sent is not CAF's protocol");
}

// Each side sends one handshake. The one who has connected speaks first.
bool channel::on_handshake() {
  const auto expected = accepted_ ? message_type::client_handshake : message_type::server_handshake;
  if (reader_.header().operation != expected) return false;
  const auto theirs = their_hello();
  if (!theirs.refusal.empty()) return end(theirs.refusal), true;
  if (const auto why = objection_to(theirs); !why.empty()) return greet(why), end(why), true;
  if (requires_shutdown(instance.handle(context(), socket_, reader_.header(), &reader_.payload())))
    return false;
  other_ = instance.tbl().lookup_direct(socket_);
  if (!other_ || other_ == this_node()) return false;
  stage_ = stage::open;
  if (accepted_) {
    greet();
    send(options_.listener, greeted{options_.number});
  }
  return true;
}

// Older versions say nothing behind CAF's handshake.
hello channel::their_hello() {
  caf::node_id node;
  std::vector<std::string> applications;
  caf::actor_id server;
  std::set<std::string> interface;
  std::string text;
  caf::binary_deserializer source(context(), reader_.payload());
  if (accepted_ ? source(node) : source(node, applications, server, interface)) return {};
  if (source.remaining() == 0 || source(text)) return {};
  return decode_hello(text).value_or(hello{});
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
  auto& header = reader_.header();
  switch (header.operation) {
    case message_type::direct_message:
      // Older versions look for CAF's service to spawn actors, by its name.
      if (header.has(header.named_receiver_flag)) return true;
      switch (kind_of(reader_.payload())) {
        case spoken::unknown:
          refuse_request();
          break;
        case spoken::request:
          deliver_request();
          break;
        case spoken::reply:
          if (message_id().is_response()) deliver(asker());
          break;
        case spoken::notice:
          if (message_id().is_async()) deliver(asker());
          break;
      }
      return true;
    case message_type::monitor_message:
    case message_type::down_message:
      return !requires_shutdown(instance.handle(context(), socket_, header, &reader_.payload()));
    case message_type::client_handshake:  // CAF repeats it to select a connection
    case message_type::heartbeat:
      return true;
    default:
      return false;
  }
}

caf::message_id channel::message_id() {
  return caf::make_message_id(reader_.header().operation_data);
}

void channel::deliver_request() {
  const auto& server = options_.here->server;
  if (!server) return refuse_request();
  if (!message_id().is_response()) deliver(caf::actor_cast<caf::strong_actor_ptr>(server));
}

// Null for an actor that has sent no request: it would take the reply for another one's, and end
// itself if that was an error.
caf::strong_actor_ptr channel::asker() {
  const auto id = reader_.header().dest_actor;
  return middleman::of(system()).askers().contains(id) ? system().registry().get(id) : nullptr;
}

void channel::deliver(const caf::strong_actor_ptr& receiver) {
  if (!receiver) return;
  const auto& header = reader_.header();
  caf::mailbox_element::forwarding_stack none;
  caf::message content;
  caf::binary_deserializer source(context(), reader_.payload());
  if (source(none, content)) return refuse_request();
  if (proxies().count_proxies(other_) > most_proxies) return end("it speaks for too many actors");
  auto sender = header.source_actor ? proxies().get_or_put(other_, header.source_actor) : nullptr;
  receiver->enqueue(caf::make_mailbox_element(std::move(sender), message_id(), std::move(none),
                                              std::move(content)),
                    context());
}

// Whoever sent a request gets an answer, also when this version does not know the request.
void channel::refuse_request() {
  const auto& header = reader_.header();
  const auto id = message_id();
  if (!id.is_request() || header.source_actor == 0) return;
  if (const auto sender = proxies().get_or_put(other_, header.source_actor))
    sender->enqueue(nullptr, id.response_id(), caf::make_message(make_error(raft_errc::invalid)),
                    context());
}

// -- what is sent ---------------------------------------------------------------------------------

// Does what CAF's broker does, but names only those to the other side who ask, and who may get a
// reply. CAF keeps alive whom it names: an actor that had answered would keep its process alive.
void channel::forward(const caf::strong_actor_ptr& from, const caf::strong_actor_ptr& to,
                      caf::message_id id, const caf::message& content) {
  if (!to || to->node() == this_node()) return;
  const auto asker = id.is_request() ? from : nullptr;
  if (asker) {
    system().registry().put(asker->id(), asker);
    middleman::of(system()).askers().insert(asker->id());
  }
  if (!instance.dispatch(context(), asker, {}, to->node(), to->id(), 0, id, content) && asker)
    asker->enqueue(nullptr, id.response_id(),
                   caf::make_message(make_error(caf::sec::request_receiver_down)), context());
}

std::vector<char>& channel::get_buffer(caf::io::connection_handle socket) {
  return encryption_.on() ? unencrypted_ : wr_buf(socket);
}

void channel::flush(caf::io::connection_handle socket) {
  if (encryption_.on() && !unencrypted_.empty()) {
    const auto s = encryption_.encrypt({unencrypted_.data(), unencrypted_.size()}, wr_buf(socket));
    unencrypted_.clear();
    if (!s.ok()) end(std::string(s.message()));
  }
  if (!caf_sends_) push_to_kernel();
  caf_sends_ |= !wr_buf(socket).empty();
  if (caf_sends_) basp_broker::flush(socket);
}

// A round of CAF's loop for each message would cost more than the message. CAF sends what the
// kernel does not take.
void channel::push_to_kernel() {
  if (!valid(socket_)) return;
  auto& bytes = wr_buf(socket_);
  if (bytes.empty()) return;
  const auto sent = ::send(static_cast<int>(socket_.id()), bytes.data(), bytes.size(),
                           MSG_DONTWAIT | MSG_NOSIGNAL);
  if (sent > 0) bytes.erase(bytes.begin(), bytes.begin() + sent);
}

// Writes this side's handshake, which CAF knows, and the hello behind it.
void channel::greet(const std::string& refusal) {
  const auto text = encode({options_.here->self, options_.to, refusal});
  const auto& server = refusal.empty() ? options_.here->server : server_actor();
  auto payload = caf::make_callback([&](caf::serializer& sink) -> caf::error {
    if (!accepted_) return sink(this_node(), text);
    const auto applications =
        get_or(config(), "middleman.app-identifiers", caf::defaults::middleman::app_identifiers);
    const caf::actor_id id = server ? server.id() : 0;
    return sink(this_node(), applications, id, interface_of(system(), server), text);
  });
  caf::io::basp::header header{message_type::client_handshake, 0, 0, 0, 0, 0};
  if (accepted_) {
    header.operation = message_type::server_handshake;
    header.operation_data = caf::io::basp::version;
  }
  caf::io::basp::instance::write(context(), get_buffer(socket_), header, &payload);
  flush(socket_);
}

// What arrived while this process was held up is not read yet, so only the time until the tick was
// due counts as silence.
void channel::on_tick(instant due, caf::timespan interval, caf::timespan patience) {
  if (stage_ == stage::ending) return;
  const auto now = clock().now();
  // The opener of a channel has a deadline of its own for the greeting.
  if (due - last_heard_ > patience && (accepted_ || stage_ == stage::open))
    return end("silent for too long");
  if (wr_buf(socket_).size() > most_unsent.value) return end("it does not read what it is sent");
  if (stage_ == stage::open) {
    instance.write_heartbeat(context(), get_buffer(socket_));
    flush(socket_);
  }
  scheduled_send(this, now + interval, caf::tick_atom_v, now + interval, interval, patience);
}

// -- begin and end --------------------------------------------------------------------------------

void channel::finalize_handshake(const caf::node_id& node, caf::actor_id server,
                                 std::set<std::string>& interface) {
  answer({server ? proxies().get_or_put(node, server) : nullptr, std::move(interface),
          server ? "" : "nobody is published there"});
}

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
  proxies().clear();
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
