#include "tools/ctl/entities/shard_set.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "actors/runtime/compat/errors.h"

namespace troupe::tools {
namespace {

bool changes_shard(const own_entry& request) {
  return entity_detail::is_shard_command(request) || request.is<own_request::set_held>();
}

}  // namespace

std::string for_terminal(absl::string_view text) {
  return absl::StrReplaceAll(absl::CHexEscape(text), {{"\\\"", "\""}, {"\\'", "'"}});
}

absl::StatusOr<shard_set> shard_set::of(session& s) {
  TROUPE_TRY_LET(auto found, survey_hosts(s));
  size_t count = 0;
  for (const auto& [name, group] : found.groups)
    count = std::max(count,
                     entity_detail::shards_of_kind(group.newest().value_or(proto::Group()).kind()));
  if (count == 0)
    return absl::FailedPreconditionError(
        "these hosts have no entities, or have not created their shards yet");
  return shard_set(s, std::move(found), count);
}

std::optional<outcome> shard_set::attempt(size_t shard, const own_entry& request) {
  const auto& name = entity_detail::group_of_shard(shard);
  auto& at = sessions_[shard];
  if (!at && found_.groups.contains(name))
    if (auto opened = session_at(*given_, found_, name); opened.ok())
      at.emplace(*std::move(opened));
  if (!at) return std::nullopt;
  return changes_shard(request) ? ask_for_outcome(*at, propose{{}, only(request)})
                                : ask_for_outcome(*at, read{{}, only(request)});
}

// The host that ctl has asked so far may be the one that has failed.
void shard_set::survey_again() {
  auto again = survey_hosts(replacement_ ? *replacement_ : *given_);
  for (const auto& [id, address] : found_.known) {
    if (again.ok()) break;
    if (auto other = given_->node.connect_to(address, given_->chosen.patience, id); other.ok())
      again = survey_hosts(replacement_.emplace(session{*std::move(other), given_->chosen}));
  }
  if (again.ok()) {
    found_ = *std::move(again);
  } else {  // no host answers, and each further shard would wait as long
    found_.groups.clear();
    has_waited_ = true;
  }
}

absl::StatusOr<std::string> shard_set::result_of(size_t shard, const own_entry& request) {
  constexpr int max_attempts = 3;
  const auto& name = entity_detail::group_of_shard(shard);
  const auto has_leader = [&] {
    return found_.groups.contains(name) && found_.groups.at(name).leader();
  };
  auto code = raft_errc::outcome_unknown;
  for (int i = 0; i < max_attempts && (has_leader() || !has_waited_); ++i) {
    const auto answer = attempt(shard, request);
    if (answer) code = answer->code;
    has_waited_ |= answer && code == raft_errc::not_leader;
    if (code == raft_errc::not_allowed)
      return absl::PermissionDeniedError("only an operator's certificate may do that");
    if (answer && !answer->results.empty()) {
      std::string result(*answer->results.begin());
      if (i > 0) has_waited_ = false;  // that outage is over
      // These are the answers of an older release to an unknown command and query.
      const bool is_unknown = result.empty() || result == error_result({});
      if (!result.starts_with(value_follows)) discount_last_step();
      if (is_unknown || result.starts_with(value_follows)) return result;
      return absl::FailedPreconditionError(for_terminal(compat::to_plain(error_in(result)).text));
    }
    sessions_[shard].reset();
    survey_again();
  }
  const auto why = name + (has_leader() ? " gives no result: " + std::string(to_string(code))
                                        : " has no leader");
  return changes_shard(request) ? absl::DeadlineExceededError(why) : absl::UnavailableError(why);
}

}  // namespace troupe::tools
