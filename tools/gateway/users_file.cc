#include "tools/gateway/users_file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <mutex>
#include <thread>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "proto/trace.h"

namespace troupe::tools {
namespace {

absl::Status failed(const std::string& path, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", why));
}

// Returns one byte more than a file may have, if there are so many.
absl::StatusOr<std::string> read_bytes(const std::string& path) {
  // Without O_NONBLOCK, a pipe would wait for somebody to write into it.
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return failed(path, std::strerror(errno));
  const absl::Cleanup close = [file] { ::close(file); };
  struct stat about {};
  if (::fstat(file, &about) != 0 || !S_ISREG(about.st_mode)) return failed(path, "is not a file");
  std::string bytes(redis::users::max_bytes + 1, '\0');
  size_t size = 0;
  while (size < bytes.size()) {
    const ssize_t n = ::read(file, bytes.data() + size, bytes.size() - size);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed(path, std::strerror(errno));
    if (n == 0) break;
    size += static_cast<size_t>(n);
  }
  bytes.resize(size);
  return bytes;
}

absl::StatusOr<std::shared_ptr<const redis::users>> read_users(const std::string& path) {
  const auto bytes = read_bytes(path);
  if (!bytes.ok()) return bytes.status();
  auto users = redis::users::parse(*bytes);
  if (!users.ok()) return failed(path, std::string(users.status().message()));
  return users;
}

}  // namespace

absl::StatusOr<std::shared_ptr<users_file>> users_file::open(const std::string& path) {
  auto users = read_users(path);
  if (!users.ok()) return users.status();
  return std::shared_ptr<users_file>(new users_file(path, *std::move(users)));
}

void users_file::reload(told tell) {
  const std::lock_guard lock(mutex_);
  waiting_.push_back(std::move(tell));
  if (!std::exchange(reading_, true))
    std::thread([me = shared_from_this()] { me->serve(); }).detach();
}

void users_file::serve() {
  for (;;) {
    std::vector<told> now;
    {
      const std::lock_guard lock(mutex_);
      reading_ = !waiting_.empty();
      if (!reading_) return;
      now.swap(waiting_);
    }
    const auto s = read_again();
    for (const auto& tell : now) tell(s);
  }
}

absl::Status users_file::read_again() {
  auto users = read_users(path_);
  if (!users.ok()) {
    const auto why = absl::StrCat(users.status().message(), "; the previous users stay in effect");
    TROUPE_EVENT(warn) << why;
    return absl::InvalidArgumentError(why);
  }
  TROUPE_EVENT(info) << path_ << ": " << (*users)->all().size() << " users loaded";
  users_.set(*std::move(users));
  return absl::OkStatus();
}

}  // namespace troupe::tools
