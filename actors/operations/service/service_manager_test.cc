// systemd hears what is true: a node that does not answer is not alive.
#include "actors/operations/service/service_manager.h"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <cstdlib>

#include <gtest/gtest.h>

namespace troupe::service {
namespace {

class service_manager_test : public testing::Test {
 protected:
  service_manager_test() {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    // The kernel chooses a name, which begins with '\0'.
    EXPECT_EQ(::bind(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof(sa_family_t)), 0);
    socklen_t size = sizeof address;
    ::getsockname(socket_, reinterpret_cast<sockaddr*>(&address), &size);
    const std::string name(address.sun_path + 1, size - sizeof(sa_family_t) - 1);
    ::setenv("NOTIFY_SOCKET", ("@" + name).c_str(), 1);
  }
  ~service_manager_test() override {
    for (const auto* name : {"NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"}) ::unsetenv(name);
    ::close(socket_);
  }

  // Waits for the next message, or returns "" if there is none and it may not wait.
  std::string heard(int flags = 0) const {
    char text[100];
    const auto size = ::recv(socket_, text, sizeof text, flags);
    return size < 0 ? "" : std::string(text, static_cast<size_t>(size));
  }

  const int socket_ = ::socket(AF_UNIX, SOCK_DGRAM, 0);
};

TEST_F(service_manager_test, hears_what_it_is_told) {
  tell_service_manager("READY=1");
  EXPECT_EQ(heard(), "READY=1");
}

TEST_F(service_manager_test, hears_of_a_live_node_only) {
  ::setenv("WATCHDOG_USEC", "3000", 1);
  std::atomic<int> asked = 0;
  const watchdog w([&](auto) { return ++asked > 2; });
  EXPECT_EQ(heard(), "WATCHDOG=1");
  EXPECT_GT(asked, 2);
  EXPECT_EQ(heard(), "WATCHDOG=1") << "it goes on";
}

TEST_F(service_manager_test, hears_nothing_that_it_did_not_ask_for) {
  const auto check = [](auto) {
    ADD_FAILURE();
    return true;
  };
  { const watchdog w(check); }
  ::setenv("WATCHDOG_USEC", "3000", 1);
  ::setenv("WATCHDOG_PID", "1", 1);
  { const watchdog w(check); }
  EXPECT_EQ(heard(MSG_DONTWAIT), "");
}

}  // namespace
}  // namespace troupe::service
