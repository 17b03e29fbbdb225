#include "actors/operations/http/listener.h"

#include <netinet/tcp.h>
#include <sys/resource.h>

#include <algorithm>
#include <list>
#include <thread>

#include "absl/strings/str_cat.h"
#include "actors/operations/http/connection.h"
#include "proto/trace.h"

namespace troupe::http {
namespace {

class asio_listener final : public listener {
 public:
  asio_listener(const listening_sockets& sockets, listener_options options, handler& to)
      : all_{std::move(options), to} {
    for (const auto& socket : sockets) take(*socket);
    all_.inbox->set_loop(&loop_);
    thread_ = std::jthread([this] { run(); });
  }

  ~asio_listener() override {
    all_.inbox->set_loop(nullptr);
    loop_.stop();
  }

  void drain(duration timeout) override {
    asio::post(loop_, [this] {
      for (auto& port : acceptors_) {
        for (int left = SOMAXCONN; left > 0 && accept_one(port);) --left;
        port.close();
      }
      for (auto* waiting : all_.evictable[nullptr]) waiting->close_soon_if_idle();
      all_.is_draining = true;
      for (auto* held : std::vector(all_.held.begin(), all_.held.end())) held->release();
    });
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    while ((!all_.is_draining || all_.in_use > 0) && std::chrono::steady_clock::now() < deadline)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }

  bool can_hold() const override { return all_.held.size() < max_connections() / 2; }

 private:
  using acceptor = asio::ip::tcp::acceptor;

  void take(socket_holder& socket) {
    // A connection arrives together with its request, so a burst cannot evict it in between.
    // But drain() would then miss one that a client has opened for later requests.
    const int one = 1;
    if (all_.options.idle_timeout == duration())
      ::setsockopt(socket.get(), IPPROTO_TCP, TCP_DEFER_ACCEPT, &one, sizeof one);
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    // Nothing here uses the family.
    auto& port = acceptors_.emplace_back(loop_, asio::ip::tcp::v6(), socket.get());
    socket.take();
    port.non_blocking(true);
    port.listen();  // a client that finds the backlog full retries only after a second
    await_connection(port);
  }

  // A connection whose step has thrown ends at its deadline.
  void run() {
    while (!loop_.stopped()) try {
        handle_events();
      } catch (const std::exception& e) {
        TROUPE_EVENT(warn) << "an HTTP connection has failed: " << e.what();
      }
  }

  void handle_events() {
    constexpr std::chrono::milliseconds longest(100);
    all_.to.before_sleep();
    loop_.run_one();
    const auto end = std::chrono::steady_clock::now() + longest;
    while (loop_.poll_one() != 0 && std::chrono::steady_clock::now() < end) {
    }
  }

  void await_connection(acceptor& port) {
    port.async_wait(asio::socket_base::wait_read, [this, &port](const error_code& closed) {
      if (closed) return;
      await_connection(port);
      // Without a descriptor the port stays readable.
      if (!accept_one(port) && errno != EAGAIN)
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    });
  }

  // Asio's own accept would leave the socket open in the program's child processes.
  bool accept_one(acceptor& port) {
    socket_holder accepted(
        ::accept4(port.native_handle(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (accepted.get() < 0) return false;
    tcp_socket socket(loop_, asio::ip::tcp::v6(), accepted.get());
    accepted.take();
    std::make_shared<connection>(std::move(socket), all_)->start();
    if (all_.open > max_connections()) evict_one();
    return true;
  }

  size_t max_connections() const {
    rlimit files{RLIM_INFINITY, RLIM_INFINITY};
    ::getrlimit(RLIMIT_NOFILE, &files);
    const size_t all = files.rlim_cur;
    return std::min(all_.options.max_connections, all > 8192 ? (all - 4096) / 2 : all / 4);
  }

  // The oldest of the longest queue. That is the new connection if no other may be closed.
  void evict_one() {
    const auto length = [](const auto& queue) { return queue.second.size(); };
    std::ranges::max_element(all_.evictable, {}, length)->second.front()->evict();
  }

  connection_set all_;
  asio::io_context loop_{1};
  std::list<acceptor> acceptors_;
  std::jthread thread_;
};

}  // namespace

// Asio and the standard library throw if no descriptor or thread is left.
absl::StatusOr<std::unique_ptr<listener>> listener::start(const listening_sockets& sockets,
                                                          listener_options options,
                                                          handler& to) try {
  return std::make_unique<asio_listener>(sockets, std::move(options), to);
} catch (const std::runtime_error& e) {
  return absl::UnavailableError(absl::StrCat("cannot start a thread for HTTP: ", e.what()));
}

}  // namespace troupe::http
