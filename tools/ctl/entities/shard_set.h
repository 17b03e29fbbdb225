// The shards of the hosts that ctl is connected to. It follows each one through failovers and
// moves.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/entities/program/keys.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/programs/description/own_request.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/groups/host_commands.h"

namespace troupe::tools {

// Escapes all but printable ASCII in what users wrote.
std::string for_terminal(absl::string_view text);

class shard_set {
 public:
  // `s` must outlive the result.
  static absl::StatusOr<shard_set> of(session& s);

  const session& first_session() const { return *given_; }
  size_t size() const { return sessions_.size(); }
  size_t shard_of(const std::string& key) const { return entity_detail::shard_of(key, size()); }

  // It repeats a request that gets no answer, so a command must be idempotent. kDeadlineExceeded: a
  // command may have taken effect.
  template <class Result>
  absl::StatusOr<Result> ask(size_t shard, const own_entry& request) {
    TROUPE_TRY_LET(const auto result, result_of(shard, request));
    if (auto value = value_in_result<Result>(result)) return *std::move(value);
    return absl::FailedPreconditionError(unknown_request);
  }
  // Returns the results of the shards that answer, and the error of the first one that does not.
  template <class Result>
  std::pair<std::vector<Result>, absl::Status> ask_all(const own_entry& request) {
    std::vector<Result> all;
    absl::Status first_error;
    for (size_t shard = 0; shard < size(); ++shard) {
      auto one = ask<Result>(shard, request);
      first_error.Update(one.status());
      if (one.ok()) all.push_back(*std::move(one));
    }
    return {std::move(all), first_error};
  }

  absl::StatusOr<std::vector<entity_detail::shard_summary>> summaries() {
    auto [all, error] = ask_all<entity_detail::shard_summary>(
        {entity_detail::for_shard(entity_detail::shard_request::summary)});
    TROUPE_TRY(error);
    return std::move(all);
  }
  absl::Status set_frozen(bool is_on) {
    return ask_all<uint64_t>(
               {entity_detail::for_shard(entity_detail::shard_request::freeze, is_on ? 1U : 0U)})
        .second;
  }
  absl::Status hold() { return ask_all<uint64_t>({own_request::set_held{1}}).second; }

 private:
  shard_set(session& s, all_groups found, size_t count)
      : given_(&s), found_(std::move(found)), sessions_(count) {}

  absl::StatusOr<std::string> result_of(size_t shard, const own_entry& request);
  std::optional<outcome> attempt(size_t shard, const own_entry& request);
  void survey_again();

  session* given_;
  std::optional<session> replacement_;  // with another host, once that of `given_` has failed
  all_groups found_;
  std::vector<std::optional<session>> sessions_;
  bool has_waited_ =
      false;  // for an election; only the first shard without a leader gets that time
};

}  // namespace troupe::tools
