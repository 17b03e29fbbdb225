#include "tools/node/gateway/connection/session_owners.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "proto/check.h"
#include "tools/node/gateway/access/user.h"
#include "tools/node/gateway/connection/action.h"
#include "tools/node/gateway/connection/session_ids.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::redis {
namespace {

// Ids with this prefix, and the answers to claims, are stored data: their form never changes.
constexpr std::string_view reserved_prefix("\0troupe\0", 8);
// Between its writes, a connection remembers the owners of no more ids.
constexpr size_t max_known_owners = 64;

std::string reserved_id(char kind, std::string_view bytes) {
  return std::string(reserved_prefix) + kind + sha256(bytes);
}

// The machine has no ECHO. The key exists only within the transaction.
std::string claim(std::string_view id, std::string_view user) {
  const auto record = reserved_id('o', id);
  auto command = encoded(kv::op::transact, {"", encoded(kv::op::set, {record, user}),
                                            encoded(kv::op::get_del, {record})});
  kv::put_in_session(record, 1, command);
  return command;
}

absl::Status unconfirmed() {
  return absl::UnknownError("the owner of the session could not be confirmed");
}

}  // namespace

void session_owners::begin(std::string_view user, uint64_t ticket, frames& commands) {
  session_ids found;
  for (const auto command : commands) find_session_ids(command, found);
  if (found.used.empty() && !found.opens) return;
  const auto previous = std::exchange(user_, sha256(user));
  if (std::exchange(expired_, false) || previous != user_) owns_.clear();
  std::ranges::sort(found.used);
  write_.ids.assign(found.used.begin(), std::unique(found.used.begin(), found.used.end()));
  write_.ticket = ticket;
  write_.commands = std::move(commands);
  write_.at = stage::claiming;
  const auto is_known = [this](const std::string& id) { return owns_.contains(id); };
  if (std::ranges::all_of(write_.ids, is_known))
    propose_commands();
  else
    propose_claims();
  commands = take_proposal();
}

void session_owners::propose_claims() {
  for (const auto& id : write_.ids) write_.proposal.add(claim(id, user_));
}

void session_owners::propose_commands() {
  write_.at = stage::writing;
  for (const auto command : write_.commands)
    write_.proposal.add(
        replace_session_ids(command, [this](std::string_view id) { return id_in_machine(id); }));
  propose_claims();
}

std::string session_owners::id_in_machine(std::string_view id) const {
  const auto claimed = owns_.find(id);
  TROUPE_CHECK(claimed != owns_.end(), "an id is claimed before a command uses it");
  if (claimed->second && !id.starts_with(reserved_prefix)) return std::string(id);
  // What SESSION NEW gave to another user becomes an id that it never gave, which is refused.
  return id.starts_with('@') ? "@" : reserved_id('s', user_ + std::string(id));
}

bool session_owners::names_user(std::string_view reply) const {
  return reply.find(user_) != std::string_view::npos;
}

absl::Status session_owners::on_results(frames_view replies) {
  if (at() == stage::claiming) return on_claimed(replies);
  if (at() == stage::writing) return on_written(replies);
  write_.at = stage::done;
  return absl::OkStatus();
}

absl::Status session_owners::on_claimed(frames_view replies) {
  if (replies.size() != write_.ids.size()) return unconfirmed();
  auto id = write_.ids.begin();
  for (const auto reply : replies) {
    if (reply.starts_with('-')) {
      const std::string why(reply.substr(reply.find(' ') + 1));
      return absl::FailedPreconditionError(absl::StripAsciiWhitespace(why));
    }
    owns_[*id++] = names_user(reply);
  }
  propose_commands();
  return absl::OkStatus();
}

absl::Status session_owners::on_written(frames_view replies) {
  if (replies.size() != write_.commands.size() + write_.ids.size()) return unconfirmed();
  std::vector<std::string_view> opened;
  auto reply = replies.begin();
  for (const auto command : write_.commands) find_new_session_ids(command, *reply++, opened);
  for (const auto& id : write_.ids)
    if (names_user(*reply++) != owns_[id]) return unconfirmed();
  write_.replies = frames(replies.first(write_.commands.size()));
  write_.at = opened.empty() ? stage::done : stage::registering;
  write_.ids.assign(opened.begin(), opened.end());
  propose_claims();
  return absl::OkStatus();
}

frames session_owners::finish() {
  if (at() != stage::done || owns_.size() > max_known_owners) owns_.clear();
  return std::exchange(write_, {}).replies;
}

}  // namespace troupe::redis
