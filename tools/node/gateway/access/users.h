// The users of one ACL file, in the syntax of Redis: a line `user NAME RULE …` for each.
//
//   user default off
//   user alice on #<SHA-256 of the password> ~app:* +@read +set -@dangerous
//
// Empty lines and comments are left out. Users never change; a file that is read again gives
// others.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include <absl/status/statusor.h>

#include "tools/node/gateway/access/user.h"

namespace troupe::redis {

class users {
 public:
  static constexpr size_t max_bytes = 4 << 20;
  static constexpr size_t max_line_bytes = 64 << 10;

  // An error names the line and the reason, and holds no password.
  static absl::StatusOr<std::shared_ptr<const users>> parse(std::string_view file);
  // The only user is `default`, who needs no password and may do everything.
  static const std::shared_ptr<const users>& everyone();

  // What stays in force after a `file` that parse() refuses: those of these users whom it has with
  // the same rules, on one valid line. So such a file revokes, but grants nothing.
  std::shared_ptr<const users> unchanged_in(std::string_view file) const;

  // Null if there is none of this name.
  const user* find(std::string_view name) const;
  // For whom clients speak that did not log in. In a file that does not name it, it is off. (In
  // Redis, it could do everything then, and the file would protect nothing.)
  const user& fallback() const { return *find("default"); }
  const std::map<std::string, user, std::less<>>& all() const { return all_; }

 private:
  std::string add(std::string_view line);

  std::map<std::string, user, std::less<>> all_;
};

}  // namespace troupe::redis
