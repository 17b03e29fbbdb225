// One Redis client: its socket and its connection. The gateway tells it what happens, and then,
// once for each round of events, lets it ask the node and answer.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "proto/ids.h"
#include "tools/node/gateway/client_socket.h"
#include "tools/node/gateway/connection/connection.h"
#include "tools/node/gateway/traffic.h"
#include "tools/node/gateway/waiting.h"

namespace troupe::tools {

class requests;

class client : public std::enable_shared_from_this<client> {
 public:
  struct options {
    std::shared_ptr<redis::budget> answers;
    const redis::current_users* users = nullptr;
    waiting* those_who_wait = nullptr;
    std::shared_ptr<traffic> seen;  // counts the failures
    // Called when the next round should look at this client.
    std::function<void(client&)> touch;
  };

  client(client_socket socket, redis::client who, options o);

  // An error says why the connection has to end.
  absl::Status on_data(caf::io::new_data_msg& m);
  void on_written(const caf::io::data_transferred_msg& m);
  void on_later();
  // The client sends no more. Returns the new handle of its connection if it may still be answered;
  // else call on_lost().
  std::optional<caf::io::connection_handle> on_input_end();
  // The client has hung up. What it had sent is done, and counted until the node has answered.
  void on_lost();
  // The same, but this side closes the connection.
  void disconnect();
  // Answers what was read, and takes no more.
  void on_drain();

  // The outcomes of what this client has asked (run_queue.h).
  void on_results(redis::ticket id, frames_view replies);
  void on_failure(redis::ticket id, redis::failure why, std::string_view detail = {});
  void on_passed_over(redis::ticket id);

  // The client may wait for elements: it is invited, or its time is over (waiting.h).
  void on_invited();
  void on_timeout(std::string_view reply = resp::nil_array_reply);
  // Every second or so.
  void on_tick();

  // In each round every client asks before one answers, since the node is the slowest.
  void ask(requests& of_round);
  void answer();

  // Whether the client has to go: it did nothing for so long, and holds up others, or has no
  // business here. Call it now and then.
  bool overstays(instant now, duration patience);
  void drop();
  // Whether all was said, and only the client has not hung up yet.
  bool finished() const { return finished_; }
  const redis::connection& connection() const { return connection_; }
  redis::connection& connection() { return connection_; }
  bool connected() const { return !lost_ && !gone_; }
  // Whether the kernel has all output.
  bool idle() const { return socket_.idle() && !connection_.has_output(); }
  void reply(redis::ticket id, std::string_view bytes);

 private:
  void touch();
  void note_wait();

  options options_;
  client_socket socket_;
  redis::connection connection_;
  waiting::number wait_ = 0;
  std::string replies_;    // to be sent in this round
  uint64_t progress_ = 0;  // of the socket, when it was looked at
  instant still_since_;
  bool touched_ = false;   // the next round will look at it
  bool finished_ = false;  // all was said
  bool lost_ = false;      // the client has hung up
  bool gone_ = false;      // nothing more happens
};

}  // namespace troupe::tools
