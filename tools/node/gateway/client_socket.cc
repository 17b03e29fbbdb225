#include "tools/node/gateway/client_socket.h"

#include <fcntl.h>
#include <sys/socket.h>

#include <algorithm>
#include <utility>

#include "actors/runtime/compat/io.h"
#include "caf/actor_system.hpp"
#include "caf/io/middleman.hpp"
#include "caf/send.hpp"

namespace troupe::tools {
namespace {

using caf::io::receive_policy;

// Each socket has a buffer for the next read. It is small, until one was not enough.
constexpr size_t small_read = 2 << 10, large_read = 16 << 10;
// What is encrypted at once: one record of TLS.
constexpr size_t record_size = 16 << 10;
// CAF gets no more of plain bytes at once.
constexpr size_t piece_size = 16 << 10;

int descriptor(caf::io::connection_handle handle) { return static_cast<int>(handle.id()); }

}  // namespace

client_socket::client_socket(caf::io::broker* owner, caf::io::connection_handle handle,
                             encryption how)
    : owner_(owner), handle_(handle), encryption_(std::move(how)) {
  owner_->ack_writes(handle_, true);
  owner_->configure_read(handle_, receive_policy::at_most(small_read));
}

absl::Status client_socket::receive(caf::io::new_data_msg& m,
                                    absl::FunctionRef<void(std::string_view)> take) {
  std::vector<char> wire;
  const auto bytes = encryption_.decrypt(compat::view_of(m.buf), wire);
  push({wire.data(), wire.size()}, wire.size());
  if (!bytes.ok()) return bytes.status();
  if (!bytes->empty()) take(*bytes);
  fit_reads(m);
  return encryption_.status();
}

// CAF reads into the message's buffer again.
void client_socket::fit_reads(caf::io::new_data_msg& m) {
  const bool much = m.buf.size() >= small_read;
  if (much == std::exchange(reads_much_, much)) return;
  if (!much) compat::byte_buffer().swap(m.buf);
  owner_->configure_read(handle_, receive_policy::at_most(much ? large_read : small_read));
}

// -- replies --------------------------------------------------------------------------------------

void client_socket::send(std::string bytes) {
  ++progress_;
  sending_ = std::move(bytes);
  unsent_ = sending_;
  pump();
}

void client_socket::on_written(const caf::io::data_transferred_msg& m) {
  ++progress_;
  in_caf_ = m.remaining;
  pump();
}

void client_socket::pump() {
  while (in_caf_ == 0 && !unsent_.empty()) {
    if (encryption_.on()) {
      const auto record = unsent_.substr(0, record_size);
      std::vector<char> wire;
      // A session that has failed says so when the client's next bytes arrive.
      encryption_.encrypt(record, wire).IgnoreError();
      push({wire.data(), wire.size()}, wire.size());
      unsent_.remove_prefix(record.size());
    } else {
      unsent_.remove_prefix(push(unsent_, piece_size));
    }
  }
  if (unsent_.empty()) std::string().swap(sending_);
}

// Returns how many bytes were taken: all that the kernel takes, and up to `most` more.
size_t client_socket::push(std::string_view wire, size_t most) {
  const size_t sent = in_caf_ == 0 ? push_to_kernel(wire) : 0;
  const auto rest = wire.substr(sent, most);
  if (!rest.empty()) {
    owner_->write(handle_, rest.size(), rest.data());
    owner_->flush(handle_);
    in_caf_ += rest.size();
  }
  return sent + rest.size();
}

// CAF meets the same error when it gets the rest, and tells the owner.
size_t client_socket::push_to_kernel(std::string_view wire) const {
  if (wire.empty() || lost_) return 0;
  const auto sent =
      ::send(descriptor(handle_), wire.data(), wire.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  return sent > 0 ? static_cast<size_t>(sent) : 0;
}

// -- reading or not -------------------------------------------------------------------------------

void client_socket::read(bool on) {
  if (changing_ || on == reading_ || only_sends_) return;
  if (on)
    owner_->trigger(handle_);
  else
    owner_->halt(handle_);
  reading_ = on;
  changing_ = true;
  owner_->system().middleman().backend().post(
      [owner = caf::actor_cast<caf::actor>(owner_), id = handle_.id()] {
        caf::anon_send(owner, later_atom(), id);
      });
}

// CAF closes its socket, and gets a copy of it that it never reads. What CAF had not sent yet is
// lost, and TLS ends with the first side that closes.
std::optional<caf::io::connection_handle> client_socket::keep_open() {
  if (only_sends_ || lost_ || encryption_.on() || in_caf_ != 0) return std::nullopt;
  const int copy = ::fcntl(descriptor(handle_), F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return std::nullopt;
  only_sends_ = true;
  handle_ = owner_->add_scribe(copy);
  owner_->ack_writes(handle_, true);
  return handle_;
}

// -- the end --------------------------------------------------------------------------------------

void client_socket::finish() {
  ++progress_;
  std::vector<char> wire;
  encryption_.close(wire);
  push_to_kernel({wire.data(), wire.size()});
  if (!lost_) ::shutdown(descriptor(handle_), SHUT_WR);
}

void client_socket::drop() {
  if (std::exchange(lost_, true)) return;
  ::shutdown(descriptor(handle_), SHUT_RDWR);
  owner_->close(handle_);
}

}  // namespace troupe::tools
