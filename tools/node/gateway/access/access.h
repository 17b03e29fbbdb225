// For whom a connection speaks, and so what it may do.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "tools/node/gateway/access/required_rights.h"
#include "tools/node/gateway/access/users.h"

namespace troupe::redis {

inline constexpr std::string_view not_logged_in = "NOAUTH Authentication required.";
inline constexpr std::string_view rights_revoked =
    "NOPERM this user's permissions changed while the command waited; nothing happened";

// The users that are in force. Any thread may ask for them and replace them.
class current_users {
 public:
  explicit current_users(std::shared_ptr<const users> first) : now_(std::move(first)) {}
  std::shared_ptr<const users> get() const {
    const std::lock_guard lock(mutex_);
    return now_;
  }
  void set(std::shared_ptr<const users> next) {
    const std::lock_guard lock(mutex_);
    now_.swap(next);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const users> now_;
};

class access {
 public:
  // Whether there are rules at all. Without any, every client may do everything.
  bool limited() const { return limited_; }
  // Null: the client has to log in first.
  const user* who() const { return who_; }
  const users& all() const { return *all_; }

  // From now on these users are in force. Returns false if the connection has to end, because its
  // user is gone or logs in differently now.
  bool adopt(std::shared_ptr<const users> now);
  // As for a client that has just connected.
  void log_out();
  // Returns whether name and password are right.
  bool log_in(std::string_view name, std::string_view password);
  // Why the client may not run this command, which begins with its name; empty: they may. A command
  // inside another one is checked too. Adds what the command needs to `needs`.
  std::string refusal(words command, required_rights& needs) const;

 private:
  std::shared_ptr<const users> all_ = users::everyone();
  const user* who_ = &all_->fallback();
  bool limited_ = false;
};

// Commands that were allowed when they were read, and who sent them. The connection may log in as
// another user while they wait.
class permit {
 public:
  // `sender` is logged in.
  explicit permit(access sender) : sender_(std::move(sender)) {}

  void add(const required_rights& more) { needs_.add(more); }
  // Whether this is the same user under the same rules.
  bool is_of(const access& rights) const {
    return refusal_.empty() && sender_.who() == rights.who();
  }
  // Only while nothing was refused.
  const user& who() const { return *sender_.who(); }
  // Why the commands may no longer run; empty: they may. A refusal is final.
  std::string_view refusal_under(std::shared_ptr<const users> now);

 private:
  access sender_;
  required_rights needs_;
  std::string_view refusal_;
};

}  // namespace troupe::redis
