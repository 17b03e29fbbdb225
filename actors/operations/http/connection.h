// One connection of a listener: it reads a request, waits for the handler, writes the response, and
// only then reads the next request. A stream of events ends with its connection.
#pragma once

#include <array>
#include <atomic>
#include <list>
#include <map>
#include <mutex>
#include <vector>

#include "actors/operations/http/boost.h"
#include "actors/operations/http/listener.h"
#include "actors/runtime/wakeups.h"

namespace troupe::http {

// Where other threads leave their replies for an event loop, for as long as that exists. Replies
// that are made together share one wake-up.
class reply_inbox final : public runtime::sleeper {
 public:
  struct addressed_reply {
    std::weak_ptr<connection> to;
    uint64_t request = 0;  // its number there
    std::move_only_function<reply()> make;
  };

  // Those of all threads of a listener share the room for events.
  explicit reply_inbox(size_t threads) : threads_(threads) {}

  // Null: further replies are dropped.
  void set_loop(asio::io_context* loop);
  void add(addressed_reply r);
  // Whether there is room for one more event until the loop takes them.
  bool admits_event(size_t bytes);
  void wake() override;

 private:
  void deliver_all();

  const size_t threads_;
  std::mutex mutex_;
  asio::io_context* loop_ = nullptr;
  std::vector<addressed_reply> replies_;
  size_t event_bytes_ = 0;
  bool is_posted_ = false;
};

// What all connections of a listener share. A small request that is not held changes none of it.
struct port_state {
  bool is_full() const { return buffered_bytes > listener_options::max_buffered_bytes; }

  const listener_options options;
  handler& to;
  std::atomic<size_t> buffered_bytes = 0, held = 0;
};

// The connections of one thread.
struct connection_set {
  port_state& port;
  const std::shared_ptr<reply_inbox> inbox;
  // Those that may be closed to make room, oldest first, by their wait queue. Those that wait for
  // their client are under null.
  std::map<const void*, std::list<connection*>> evictable = {};
  std::list<connection*> held = {};
  // Other threads use these three.
  std::atomic<size_t> open = 0;    // with those on their way to this thread
  std::atomic<size_t> in_use = 0;  // those that have a request, or may get one
  std::atomic<bool> is_draining = false;
};

// Its pending operations own it.
class connection : public std::enable_shared_from_this<connection> {
 public:
  connection(tcp_socket socket, connection_set& all);
  void start();
  // Closes it, and tells the client why if that needs no wait.
  void evict();
  // It gets a moment, since its next request may be under way.
  void close_soon_if_idle();
  // Does nothing if that request no longer waits for its handler.
  void on_reply(uint64_t request, reply r);
  // Ends the hold of its request, or its stream.
  void release();

 private:
  // A socket that is closed with unread bytes is reset, and the client may lose the response. So a
  // `closing` connection reads until the client has closed its side.
  enum class phase : uint8_t {
    idle,
    receiving,
    handling,
    holding,
    streaming,
    responding,
    closing,
    closed
  };

  void enter(phase next, duration timeout, const void* wait_queue = nullptr);
  void watch_deadline();
  void on_deadline();
  void count_bytes();
  void close();
  void close_with(int status, const std::string& why);

  void read();
  void on_read(std::string_view bytes);
  void parse();
  std::optional<reply> on_head();
  reply refusal_for(const error_code& error) const;
  void dispatch();
  void hold(duration timeout);

  void add_output(std::string_view plain);
  void add_response(const reply& r);
  void respond(const reply& r);
  void send_event(const reply& r);
  void flush();
  void on_flushed();

  connection_set& all_;
  port_state& port_ = all_.port;
  tcp_socket socket_;
  const std::unique_ptr<tls_session> tls_;
  phase phase_ = phase::closed;
  asio::steady_timer timer_;
  instant deadline_;
  std::list<connection*>* queue_ = nullptr;  // in connection_set::evictable
  std::list<connection*>::iterator place_;

  std::array<char, 8192> piece_{};
  std::string_view held_back_;        // the end of `piece_`, which `tls_` has not had yet
  std::vector<char> input_, output_;  // decrypted and not parsed; encrypted and not sent
  size_t counted_bytes_ = 0;

  // Of the current request.
  std::optional<beast::request_parser<beast::string_body>> parser_;
  size_t head_bytes_ = 0;
  request request_;
  bool wants_only_head_ = false, stays_open_ = false;
  uint64_t request_number_ = 0;
  std::shared_ptr<void> job_;
  std::optional<reply> unsent_;  // a provisional reply, or the event after the one being written
};

}  // namespace troupe::http
