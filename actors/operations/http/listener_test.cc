// How a listener ends without failing a request.
#include "actors/operations/http/listener.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <future>
#include <mutex>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/network/sockets.h"

namespace troupe::http {
namespace {

class http_listener_test : public testing::Test, handler {
 protected:
  static constexpr std::chrono::seconds patience{60};

  void SetUp() override {
    const auto sockets = listen_on({"127.0.0.1", 0}).value();
    sockaddr_in own{};
    socklen_t size = sizeof own;
    ASSERT_EQ(::getsockname(sockets[0]->get(), reinterpret_cast<sockaddr*>(&own), &size), 0);
    at_ = {"127.0.0.1", ntohs(own.sin_port)};
    const listener_options options{.timeout = 2 * patience, .idle_timeout = 2 * patience};
    listener_ = listener::start(sockets, options, *this).value();
  }
  // The listener's thread calls this object, so it must end before the destructor begins.
  void TearDown() override { listener_ = nullptr; }

  std::unique_ptr<socket_holder> send_request() const {
    auto socket = dial(at_, patience).value();
    constexpr std::string_view text = "GET / HTTP/1.1\r\n\r\n";
    ::send(socket->get(), text.data(), text.size(), MSG_NOSIGNAL);
    return socket;
  }

  // Empty when the listener has closed the connection.
  static std::string receive(const socket_holder& from) {
    pollfd ready{from.get(), POLLIN, 0};
    ::poll(&ready, 1, static_cast<int>(patience / std::chrono::milliseconds(1)));
    std::array<char, 4096> piece{};
    const auto size = ::recv(from.get(), piece.data(), piece.size(), MSG_DONTWAIT);
    return size < 0 ? "no answer" : std::string(piece.data(), size);
  }

  std::mutex busy_;  // holds up the listener's thread
  endpoint at_;
  std::unique_ptr<listener> listener_;

 private:
  std::optional<reply> check(const request& /*head*/) override { return std::nullopt; }
  pending handle(request /*whole*/, responder respond) override {
    respond({});
    return {};
  }
  reply refusal(int status, const std::string& why) const override { return {{status, why}}; }
  void before_sleep() override { const std::lock_guard lock(busy_); }
};

// Otherwise its next request could arrive while the node shuts down, and be cut off.
TEST_F(http_listener_test, a_drain_closes_a_connection_that_stays_idle) {
  const auto socket = send_request();
  ASSERT_THAT(receive(*socket), testing::HasSubstr("Connection: keep-alive"));
  listener_->drain(patience);
  EXPECT_EQ(receive(*socket), "");
}

TEST_F(http_listener_test, a_drain_waits_for_a_request_that_a_busy_listener_has_not_accepted) {
  listener_ = nullptr;
  std::unique_lock lock(busy_);
  SetUp();
  const auto socket = send_request();
  const auto drained = std::async(std::launch::async, [this] { listener_->drain(patience); });
  EXPECT_EQ(drained.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  lock.unlock();
  EXPECT_THAT(receive(*socket), testing::StartsWith("HTTP/1.1 200"));
}

}  // namespace
}  // namespace troupe::http
