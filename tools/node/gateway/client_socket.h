// The socket of one Redis client: plain bytes in and out, whether it is encrypted or not.
//
// The kernel gets replies at once. CAF gets only what the kernel does not take, in small pieces: it
// keeps the room for the largest piece as long as the client stays.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "actors/network/encryption.h"
#include "caf/io/broker.hpp"

namespace troupe::tools {

// CAF carries out `halt` and `trigger` at the end of a round of its event loop, and drops the
// second of two calls in one round: the socket might never be read again. So this atom comes back
// to the owner in a later round, with the socket's id, and on_later() allows the next change.
using later_atom = caf::idle_atom;

class client_socket {
 public:
  // `owner` has the connection, and outlives this object or calls on_lost().
  client_socket(caf::io::broker* owner, caf::io::connection_handle handle, encryption how);

  // Hands the plain bytes of `m` to `take`. An error says why the connection has to end.
  absl::Status receive(caf::io::new_data_msg& m, absl::FunctionRef<void(std::string_view)> take);
  // Only while idle().
  void send(std::string bytes);
  void on_written(const caf::io::data_transferred_msg& m);
  // Whether the kernel has all that was sent.
  bool idle() const { return in_caf_ == 0 && unsent_.empty(); }

  // Whether the client's bytes are read; else they stay in the kernel, and the client has to wait.
  void read(bool on);
  void on_later() { changing_ = false; }

  // Changes when the client takes something, or is given something new to do.
  uint64_t progress() const { return progress_; }
  // Whether nothing can be said to the client yet.
  bool shakes_hands() const { return encryption_.on() && !encryption_.established(); }

  // Call it while CAF reports that nothing more can be read: the client has hung up, or has closed
  // only its sending side and waits for answers, which shows when it is sent one. Returns the
  // connection's new handle, or nothing if the client cannot be answered any more.
  std::optional<caf::io::connection_handle> keep_open();
  bool only_sends() const { return only_sends_; }

  // Tells the client that no more comes. It hangs up then, or drop() does.
  void finish();
  // Hangs up. What was not sent is lost, since CAF would wait for a client that reads nothing, and
  // the process for CAF.
  void drop();
  // The client has hung up: its number may be another socket's from now on.
  void on_lost() { lost_ = true; }

 private:
  void fit_reads(caf::io::new_data_msg& m);
  void pump();
  size_t push(std::string_view wire, size_t most);
  size_t push_to_kernel(std::string_view wire) const;

  caf::io::broker* owner_;
  caf::io::connection_handle handle_;
  encryption encryption_;
  std::string sending_;
  std::string_view unsent_;  // the rest of sending_
  size_t in_caf_ = 0;        // bytes that CAF has not sent yet
  uint64_t progress_ = 1;    // it has connected
  bool reads_much_ = false;
  bool reading_ = true;
  bool changing_ = false;    // reading_ changed in this round
  bool only_sends_ = false;  // after keep_open()
  bool lost_ = false;
};

}  // namespace troupe::tools
