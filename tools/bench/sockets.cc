#include "tools/bench/sockets.h"

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <deque>
#include <memory>
#include <random>
#include <utility>
#include <vector>

#include <hiredis/hiredis.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace troupe::bench {
namespace {

using clock = std::chrono::steady_clock;

constexpr size_t key_digits = 12;

// The commands of one round, with keys that are drawn again for each.
class request {
 public:
  explicit request(const socket_work& w) : keys_(w.keys) {
    const std::string key = "key:" + std::string(key_digits, '0');
    const std::string value(w.what.value_bytes, 'x');
    const auto get = absl::StrFormat("*2\r\n$3\r\nGET\r\n$%d\r\n%s\r\n", key.size(), key);
    const auto set = absl::StrFormat("*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", key.size(),
                                     key, value.size(), value);
    for (size_t i = 1; i <= w.what.batch; ++i) {
      const auto& command = w.read_every != 0 && i % w.read_every == 0 ? get : set;
      digits_at_.push_back(text_.size() + command.find(key) + key.size() - key_digits);
      text_ += command;
    }
  }

  const std::string& next() {
    for (const size_t at : digits_at_) {
      const auto key = absl::StrFormat("%0*d", static_cast<int>(key_digits), random_() % keys_);
      std::copy_n(key.begin(), key_digits, text_.begin() + static_cast<ptrdiff_t>(at));
    }
    return text_;
  }

 private:
  const uint64_t keys_;
  std::string text_;
  std::vector<size_t> digits_at_;
  std::mt19937_64 random_;  // the same keys in each run
};

absl::Status failure(const char* what) {
  return absl::UnavailableError(absl::StrCat(what, ": ", std::strerror(errno)));
}

// One client: a connection with at most one round under way.
class client {
 public:
  absl::Status connect(const endpoint& to) {
    connection_.reset(::redisConnect(to.host.c_str(), to.port));
    if (connection_ == nullptr) return absl::ResourceExhaustedError("no memory for a connection");
    if (connection_->err != 0)
      return absl::UnavailableError(
          absl::StrCat("cannot connect to ", to.host, ":", to.port, ": ", connection_->errstr));
    ::fcntl(fd(), F_SETFL, ::fcntl(fd(), F_GETFL) | O_NONBLOCK);
    // Answers are only counted, so none becomes an object.
    answers_.reset(::redisReaderCreateWithFunctions(nullptr));
    return absl::OkStatus();
  }

  int fd() const { return connection_->fd; }
  bool is_idle() const { return awaited_ == 0; }
  bool has_unsent() const { return !unsent_.empty(); }
  clock::time_point due() const { return due_; }
  uint64_t refused() const { return refused_; }

  absl::Status begin(const std::string& round, size_t commands, clock::time_point due) {
    awaited_ = commands;
    due_ = due;
    return send(round);
  }
  absl::Status go_on() { return send(std::exchange(unsent_, {})); }

  absl::Status receive() {
    std::array<char, 65536> bytes{};
    const auto n = ::recv(fd(), bytes.data(), bytes.size(), 0);
    if (n < 0) return errno == EAGAIN ? absl::OkStatus() : failure("recv");
    if (n == 0) return absl::UnavailableError("the server ended a connection");
    ::redisReaderFeed(answers_.get(), bytes.data(), static_cast<size_t>(n));
    for (void* type = nullptr;; --awaited_) {
      if (::redisReaderGetReply(answers_.get(), &type) != REDIS_OK)
        return absl::DataLossError("the server does not answer in Redis' protocol");
      if (type == nullptr) return absl::OkStatus();
      refused_ += reinterpret_cast<uintptr_t>(type) == REDIS_REPLY_ERROR;
    }
  }

 private:
  absl::Status send(std::string_view bytes) {
    while (!bytes.empty()) {
      const auto n = ::send(fd(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (n < 0 && errno != EAGAIN) return failure("send");
      if (n < 0) break;
      bytes.remove_prefix(static_cast<size_t>(n));
    }
    unsent_ = bytes;
    return absl::OkStatus();
  }

  struct ender {
    void operator()(redisContext* c) const { ::redisFree(c); }
    void operator()(redisReader* r) const { ::redisReaderFree(r); }
  };
  std::unique_ptr<redisContext, ender> connection_;
  std::unique_ptr<redisReader, ender> answers_;
  std::string unsent_;  // what the socket did not take yet
  size_t awaited_ = 0;
  uint64_t refused_ = 0;
  clock::time_point due_;
};

class load {
 public:
  explicit load(const socket_work& w)
      : work_(w),
        rounds_(std::max<uint64_t>(1, w.what.operations / w.what.batch)),
        request_(w),
        clients_(w.what.clients),
        poll_(::epoll_create1(EPOLL_CLOEXEC)) {}
  ~load() { ::close(poll_); }
  load(const load&) = delete;

  absl::Status connect(const endpoint& to) {
    for (size_t i = 0; i < clients_.size(); ++i) {
      if (auto s = clients_[i].connect(to); !s.ok()) return s;
      watch(i, EPOLL_CTL_ADD);
      idle_.push_back(i);
    }
    return absl::OkStatus();
  }

  absl::StatusOr<measured> run() {
    start_ = clock::now();
    while (latencies_.size() < rounds_) {
      if (auto s = begin_rounds(); !s.ok()) return s;
      if (auto s = handle_events(); !s.ok()) return s;
    }
    measured m;
    m.seconds = std::chrono::duration<double>(clock::now() - start_).count();
    m.operations = rounds_ * work_.what.batch;
    for (const auto& c : clients_) m.failures += c.refused();
    std::ranges::sort(latencies_);
    m.latencies = std::move(latencies_);
    return m;
  }

 private:
  clock::time_point next_due() const {
    return work_.what.rate == 0 ? clock::now() : start_ + work_.what.due_after(begun_);
  }

  absl::Status begin_rounds() {
    for (; begun_ < rounds_ && !idle_.empty(); ++begun_) {
      const auto due = next_due();
      if (due > clock::now()) break;
      const size_t i = idle_.front();
      idle_.pop_front();
      if (auto s = clients_[i].begin(request_.next(), work_.what.batch, due); !s.ok()) return s;
      if (clients_[i].has_unsent()) watch(i, EPOLL_CTL_MOD);
    }
    return absl::OkStatus();
  }

  // Waits for answers, at most until the next round is due.
  absl::Status handle_events() {
    std::array<epoll_event, 1024> events{};
    const bool more_due = work_.what.rate != 0 && begun_ < rounds_ && !idle_.empty();
    const auto pause = std::max<int64_t>(0, (next_due() - clock::now()).count());
    const timespec until{pause / 1'000'000'000, pause % 1'000'000'000};
    const int n =
        ::epoll_pwait2(poll_, events.data(), events.size(), more_due ? &until : nullptr, nullptr);
    if (n < 0 && errno != EINTR) return failure("epoll_pwait2");
    for (int e = 0; e < n; ++e)
      if (auto s = handle(events[static_cast<size_t>(e)]); !s.ok()) return s;
    return absl::OkStatus();
  }

  absl::Status handle(const epoll_event& e) {
    auto& c = clients_[e.data.u64];
    if ((e.events & EPOLLOUT) != 0) {
      if (auto s = c.go_on(); !s.ok()) return s;
      if (!c.has_unsent()) watch(e.data.u64, EPOLL_CTL_MOD);
    }
    if ((e.events & ~uint32_t{EPOLLOUT}) == 0) return absl::OkStatus();
    if (auto s = c.receive(); !s.ok()) return s;
    if (!c.is_idle()) return absl::OkStatus();
    latencies_.push_back(static_cast<uint64_t>((clock::now() - c.due()).count()));
    idle_.push_back(e.data.u64);
    return absl::OkStatus();
  }

  void watch(size_t client, int change) {
    epoll_event e{};
    e.events = clients_[client].has_unsent() ? EPOLLIN | EPOLLOUT : EPOLLIN;
    e.data.u64 = client;
    ::epoll_ctl(poll_, change, clients_[client].fd(), &e);
  }

  const socket_work work_;
  const uint64_t rounds_;
  request request_;
  std::vector<client> clients_;
  std::deque<size_t> idle_;
  const int poll_;
  clock::time_point start_;
  uint64_t begun_ = 0;
  std::vector<uint64_t> latencies_;
};

// Each connection is an open file, here and at the server.
void allow_many_files() {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
}

}  // namespace

absl::StatusOr<measured> run_over_sockets(const endpoint& server, const socket_work& w) {
  allow_many_files();
  load clients(w);
  if (auto s = clients.connect(server); !s.ok()) return s;
  return clients.run();
}

}  // namespace troupe::bench
