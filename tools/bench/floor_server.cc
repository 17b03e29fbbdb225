// The least that one of three replicas must do for a SET: the leader passes the bytes on, each
// process syncs them to a file and puts them into a hash table, and two syncs allow the answer.
// There are no elections, checksums, sessions or limits, and any error ends the process.
//
//   floor_server THREADS FILE PORT [FOLLOWER_PORT FOLLOWER_PORT]
//
// With 3 threads, syncs and the table each have their own, as in a node. With 1, all wait for each
// sync.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

namespace {

constexpr size_t file_size = 16 << 20;

template <class Result>
Result must(Result result) {
  if (result < 0) {
    std::perror("floor_server");
    std::_Exit(1);
  }
  return result;
}

void send_all(int socket, std::string_view bytes) {
  while (!bytes.empty()) bytes.remove_prefix(must(::write(socket, bytes.data(), bytes.size())));
}

// Removes one whole command from `bytes` and returns its words, or returns none.
std::vector<std::string_view> take_command(std::string_view& bytes) {
  auto rest = bytes;
  const auto number = [&]() -> size_t {
    const auto end = rest.find('\n');
    if (end == rest.npos) return SIZE_MAX / 2;
    return std::strtoul(std::exchange(rest, rest.substr(end + 1)).data() + 1, nullptr, 10);
  };
  std::vector<std::string_view> words;
  for (size_t count = number(); count > 0; --count) {
    const size_t size = number();
    if (size + 2 > rest.size()) return {};
    words.push_back(std::exchange(rest, rest.substr(size + 2)).substr(0, size));
  }
  bytes = rest;
  return words;
}

// Works on the bytes of the log in order, and counts them.
class stage {
 public:
  // `bell` is an eventfd, or -1 if nobody waits.
  stage(bool own_thread, int bell, std::function<void(std::string_view)> work)
      : own_thread_(own_thread), bell_(bell), work_(std::move(work)) {
    if (own_thread_) std::thread([this] { run(); }).detach();
  }

  void add(std::string_view bytes) {
    if (!own_thread_) {
      work_(bytes);
      done_ += bytes.size();
      return;
    }
    std::unique_lock lock(mutex_);
    waiting_ += bytes;
    lock.unlock();
    more_.notify_one();
  }
  uint64_t done() const { return done_; }

 private:
  [[noreturn]] void run() {
    for (;;) {
      std::unique_lock lock(mutex_);
      more_.wait(lock, [this] { return !waiting_.empty(); });
      const auto bytes = std::exchange(waiting_, {});
      lock.unlock();
      work_(bytes);
      done_ += bytes.size();
      if (bell_ >= 0) must(::eventfd_write(bell_, 1));
    }
  }

  const bool own_thread_;
  const int bell_;
  const std::function<void(std::string_view)> work_;
  std::mutex mutex_;
  std::condition_variable more_;
  std::string waiting_;
  std::atomic<uint64_t> done_ = 0;
};

class server {
 public:
  server(bool threads, const char* path, int port, const std::vector<int>& followers)
      : file_(must(::open(path, O_CREAT | O_WRONLY, 0600))),
        door_(open_socket(port, /*listens=*/true)),
        log_(threads, bell_, [this](std::string_view bytes) { sync(bytes); }),
        table_(threads, followers.empty() ? -1 : bell_, [this](std::string_view b) { apply(b); }) {
    sync(std::string(file_size, '\0'));  // so that later syncs change no metadata
    for (const int other : followers) acked_[watch(open_socket(other, /*listens=*/false))] = 0;
    watch(door_);
    watch(bell_, EPOLLET);
  }

  [[noreturn]] void run() {
    for (std::array<epoll_event, 64> events{};;) {
      const int count = ::epoll_wait(poll_, events.data(), events.size(), -1);
      for (int i = 0; i < count; ++i) on_event(events[i].data.fd);
      const auto batch = std::exchange(gathered_, {});
      if (!batch.empty()) {
        for (const auto& [follower, durable] : acked_) send_all(follower, batch);
        uncommitted_ += batch;
        log_.add(batch);
      }
      if (acked_.empty())
        follow();
      else
        lead();
    }
  }

 private:
  static int open_socket(int port, bool listens) {
    const int fd = must(::socket(AF_INET, SOCK_STREAM, 0)), on = 1;
    ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    const sockaddr_in to{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    const auto* address = reinterpret_cast<const sockaddr*>(&to);
    must(listens ? ::bind(fd, address, sizeof to) : ::connect(fd, address, sizeof to));
    if (listens) must(::listen(fd, 1024));
    return fd;
  }

  int watch(int fd, uint32_t how = 0) const {
    epoll_event event{EPOLLIN | how, {.fd = fd}};
    must(::epoll_ctl(poll_, EPOLL_CTL_ADD, fd, &event));
    return fd;
  }

  void on_event(int fd) {
    if (fd == bell_) return;
    if (fd == door_) return static_cast<void>(watch(must(::accept(door_, nullptr, nullptr))));
    const auto size = ::read(fd, buffer_.data(), buffer_.size());
    if (size <= 0) {
      ::close(fd);
      input_.erase(fd);
      return;
    }
    auto& input = input_[fd].append(buffer_.data(), size);
    std::string_view rest = input;
    if (acked_.contains(fd))
      for (; rest.size() >= 8; rest.remove_prefix(8)) std::memcpy(&acked_[fd], rest.data(), 8);
    else
      gather(fd, rest);
    input.erase(0, input.size() - rest.size());
  }

  void gather(int from, std::string_view& bytes) {
    for (auto before = bytes;; before = bytes) {
      const auto words = take_command(bytes);
      if (words.empty()) return;
      if (words[0] != "SET") {
        send_all(from, "-ERR only SET\r\n");
        continue;
      }
      gathered_ += before.substr(0, before.size() - bytes.size());
      end_ += before.size() - bytes.size();
      waiting_.emplace_back(end_, from);
    }
  }

  void lead() {
    std::array durable{log_.done(), acked_.begin()->second, acked_.rbegin()->second};
    std::ranges::sort(durable);
    commit(durable[1]);
    for (; !waiting_.empty() && waiting_.front().first <= table_.done(); waiting_.pop_front())
      send_all(waiting_.front().second, "+OK\r\n");
  }

  // It applies what it has, and in steps.
  void follow() {
    const uint64_t durable = log_.done();
    int leader = -1;
    for (; !waiting_.empty() && waiting_.front().first <= durable; waiting_.pop_front())
      leader = waiting_.front().second;
    if (leader >= 0) send_all(leader, {reinterpret_cast<const char*>(&durable), sizeof durable});
    if (durable >= committed_ + 4096) commit(durable);
  }

  void commit(uint64_t upto) {
    if (upto <= committed_) return;
    const size_t size = upto - std::exchange(committed_, upto);
    table_.add(std::string_view(uncommitted_).substr(0, size));
    uncommitted_.erase(0, size);
  }

  void sync(std::string_view bytes) {
    must(::pwrite(file_, bytes.data(), bytes.size(), static_cast<off_t>(log_.done() % file_size)));
    must(::fdatasync(file_));
  }

  void apply(std::string_view bytes) {
    while (!bytes.empty()) {
      const auto words = take_command(bytes);
      values_[std::string(words.at(1))] = words.at(2);
    }
  }

  const int poll_ = must(::epoll_create1(0)), bell_ = must(::eventfd(0, 0)), file_, door_;
  stage log_, table_;
  std::unordered_map<std::string, std::string> values_;
  std::map<int, uint64_t> acked_;                 // by the socket of each follower
  std::map<int, std::string> input_;              // by socket
  std::deque<std::pair<uint64_t, int>> waiting_;  // where each command ends, and its socket
  std::string gathered_, uncommitted_;
  uint64_t end_ = 0, committed_ = 0;  // in bytes of the log
  std::array<char, 1 << 16> buffer_{};
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4 && argc != 6) {
    std::fputs("usage: floor_server 1|3 FILE PORT [FOLLOWER_PORT FOLLOWER_PORT]\n", stderr);
    return 2;
  }
  std::vector<int> followers;
  for (int i = 4; i < argc; ++i) followers.push_back(std::atoi(argv[i]));
  server(std::atoi(argv[1]) > 1, argv[2], std::atoi(argv[3]), followers).run();
}
