#include "tools/node/gateway/users_file.h"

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

absl::StatusOr<std::shared_ptr<const redis::users>> users_in(
    const absl::StatusOr<std::string>& bytes) {
  if (!bytes.ok()) return bytes.status();
  return redis::users::parse(*bytes);
}

}  // namespace

absl::StatusOr<std::shared_ptr<users_file>> users_file::open(const std::string& path) {
  auto users = users_in(storage::read_bounded_file(path, redis::users::max_bytes));
  if (!users.ok()) return failed(path, std::string(users.status().message()));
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
  const auto bytes = storage::read_bounded_file(path_, redis::users::max_bytes);
  auto users = users_in(bytes);
  if (!users.ok()) {
    const bool is_unknown = absl::IsResourceExhausted(bytes.status());
    if (!is_unknown) users_.set(users_.get()->unchanged_in(bytes.value_or("")));
    auto why = failed(
        path_, absl::StrCat(users.status().message(), "; ",
                            is_unknown ? "load it again" : "only unchanged users stay in effect"));
    TROUPE_EVENT(warn) << why.message();
    return why;
  }
  TROUPE_EVENT(info) << path_ << ": " << (*users)->all().size() << " users loaded";
  users_.set(*std::move(users));
  return absl::OkStatus();
}

bool needs_no_password(const users_file* file) {
  redis::access fresh;
  if (file != nullptr) fresh.adopt(file->users().get());
  return fresh.who() != nullptr;
}

}  // namespace troupe::tools
