#include "tools/bench/processes.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <thread>

#include <hiredis/hiredis.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace troupe::bench {

// All are held until all are found, so they differ.
std::vector<uint16_t> free_ports(size_t count) {
  std::vector<int> held;
  std::vector<uint16_t> ports;
  for (size_t i = 0; i < count; ++i) {
    held.push_back(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t length = sizeof address;
    auto* generic = reinterpret_cast<sockaddr*>(&address);
    if (::bind(held.back(), generic, length) == 0 &&
        ::getsockname(held.back(), generic, &length) == 0)
      ports.push_back(ntohs(address.sin_port));
  }
  for (const int fd : held) ::close(fd);
  return ports;
}

namespace {

// The process ends with this one, however that ends. What it prints goes to the file `log`.
int spawn(std::vector<std::string> words, const std::string& log) {
  std::vector<char*> argv;
  argv.reserve(words.size() + 1);
  for (auto& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  const int pid = ::fork();
  if (pid != 0) return pid;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const int to = ::open(log.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600);
  ::dup2(to, STDOUT_FILENO);
  ::dup2(to, STDERR_FILENO);
  ::execv(argv[0], argv.data());
  ::_exit(127);
}

// Whether the node at `address` serves as the leader.
bool leads(const endpoint& address) {
  const std::unique_ptr<redisContext, void (*)(redisContext*)> connection(
      ::redisConnectWithTimeout(address.host.c_str(), address.port, {1, 0}), &::redisFree);
  if (!connection || connection->err != 0) return false;
  ::redisSetTimeout(connection.get(), {1, 0});
  auto* reply = static_cast<redisReply*>(::redisCommand(connection.get(), "STATUS"));
  const bool leader = reply != nullptr && reply->str != nullptr &&
                      absl::StrContains({reply->str, reply->len}, R"("role":"leader")");
  if (reply != nullptr) ::freeReplyObject(reply);
  return leader;
}

}  // namespace

absl::StatusOr<std::unique_ptr<processes>> processes::start(const std::string& program,
                                                            const std::string& machine,
                                                            size_t members,
                                                            const std::string& dir) {
  auto made = std::unique_ptr<processes>(new processes);
  const auto ports = free_ports(2 * members);
  if (ports.size() < 2 * members) return absl::UnavailableError("no ports are free");
  std::string cluster;
  for (size_t i = 0; i < members; ++i)
    absl::StrAppend(&cluster, i == 0 ? "" : ",", i + 1, "=127.0.0.1:", ports[i]);
  for (size_t i = 0; i < members; ++i) {
    made->clients_.push_back({"127.0.0.1", ports[members + i]});
    made->pids_.push_back(spawn({program, absl::StrCat("--id=", i + 1), "--cluster=" + cluster,
                                 absl::StrCat("--client_address=127.0.0.1:", ports[members + i]),
                                 absl::StrCat("--data_dir=", dir, "/node-", i + 1),
                                 "--machine=" + machine, "--log_level=error"},
                                absl::StrCat(dir, "/node-", i + 1, ".log")));
  }
  if (auto s = made->await_leader(); !s.ok()) return s;
  return made;
}

absl::Status processes::await_leader() {
  for (int tries = 0; tries < 1000; ++tries) {
    for (leader_ = 0; leader_ < clients_.size(); ++leader_)
      if (leads(clients_[leader_])) return absl::OkStatus();
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return absl::DeadlineExceededError(
      "no leader within 10 s; with --dir the nodes leave their logs there");
}

processes::~processes() {
  for (const int pid : pids_)
    if (pid > 0) ::kill(pid, SIGKILL);
  for (const int pid : pids_) ::waitpid(pid, nullptr, 0);
}

}  // namespace troupe::bench
