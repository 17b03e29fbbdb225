#include "tools/gateway/users_file.h"

#include <mutex>
#include <thread>
#include <utility>

#include "absl/strings/str_cat.h"
#include "proto/trace.h"
#include "storage/env/text_file.h"

namespace troupe::tools {
namespace {

absl::Status failed(const std::string& path, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", why));
}

absl::StatusOr<std::shared_ptr<const redis::users>> read_users(const std::string& path) {
  const auto bytes = storage::read_bounded_file(path, redis::users::max_bytes);
  if (!bytes.ok()) return failed(path, std::string(bytes.status().message()));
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
