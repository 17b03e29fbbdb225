// Commands about the calls that a replicated actor has made to others, and that still wait, and
// about the timers, responses and calls of entities that keep failing.
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/description/program_types.h"
#include "tools/ctl/cluster/actor_requests.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {
namespace {

using entity_detail::entity_failures;

command_result list_calls(session& s) {
  TROUPE_TRY(types_of_actor(s).status());
  TROUPE_TRY_LET(const auto all, read_from_actor<call_backlogs>(s, {own_request::waiting_calls{}}));
  auto targets = nlohmann::json::array();
  std::string text = all.empty() ? "no call waits\n" : "";
  for (const auto& [target, b] : all) {
    targets.push_back(
        {{"target", target}, {"calls", b.calls}, {"bytes", b.bytes}, {"waited_ms", b.waited_ms}});
    absl::StrAppend(
        &text, absl::CHexEscape(target), ": ", b.calls, b.calls == 1 ? " call, " : " calls, ",
        b.bytes, " bytes",
        b.waited_ms != 0 ? absl::StrCat(", waiting for ", b.waited_ms / 1000, " s\n") : "\n");
  }
  return print_result(s.chosen, {{"targets", targets}}, text);
}

command_result fail_calls(session& s, const std::string& target) {
  TROUPE_TRY_LET(const auto types, types_of_actor(s));
  TROUPE_TRY_LET(auto waiting, read_from_actor<call_backlogs>(s, {own_request::waiting_calls{}}));
  if (!waiting.contains(target))
    return say(refused, absl::StrCat("no call waits for ", absl::CHexEscape(target)));
  const auto text_of = [](uint64_t failed) {
    return absl::StrCat(failed, failed == 1 ? " call has" : " calls have", " failed");
  };
  const auto print_failed = [&](uint64_t failed) {
    return print_result(s.chosen, {{"target", target}, {"failed", failed}}, text_of(failed) + "\n");
  };
  // The target of a replicated actor may not exist, so the caller gives up on its calls by itself.
  if (types.keyed.empty())
    return write_to_actor(s, {own_request::fail_calls{}, target}, "calls", unknown_request,
                          print_failed);
  uint64_t failed = 0;
  const auto end = fail_calls_of_shard(s, target, waiting[target].calls, failed);
  if (end.ok()) return print_failed(failed);
  return say(refused,
             absl::StrCat(text_of(failed), ", and the others still wait: ", end.message(),
                          ". Only a target that serves can tell which calls it has handled"));
}

absl::StatusOr<action> parse_fail_calls(words args) {
  return [target = args[0]](session& s) { return fail_calls(s, target); };
}

struct failure_list {
  struct failure : entity_failures::failure {
    const char* kind = "";
  };
  uint64_t count = 0;
  std::vector<failure> oldest;
};

absl::StatusOr<failure_list> read_failures(session& s) {
  TROUPE_TRY_LET(const auto types, types_of_actor(s));
  if (types.keyed.empty()) return failure_list();
  TROUPE_TRY_LET(const auto events, read_from_actor<entity_failures>(s, {own_request::failures{}}));
  const own_entry set_aside{
      entity_detail::for_shard(entity_detail::shard_request::set_aside_calls)};
  TROUPE_TRY_LET(const auto calls, read_from_actor<entity_failures>(s, set_aside));
  failure_list all{events.count + calls.count};
  for (const auto& f : events.oldest) all.oldest.push_back({f, f.is_timer ? "timer" : "response"});
  for (const auto& f : calls.oldest) all.oldest.push_back({f, "call"});
  return all;
}

std::string line_of_failure(const failure_list::failure& f) {
  return absl::StrCat(f.kind, " ", f.id, " of ", absl::CHexEscape(f.type), " '",
                      absl::CHexEscape(f.key), "': ", absl::CHexEscape(f.error), "\n");
}

command_result list_failures(session& s) {
  TROUPE_TRY_LET(const auto all, read_failures(s));
  auto listed = nlohmann::json::array();
  std::string text = all.count == 0 ? "no timer or response keeps failing\n" : "";
  for (const auto& f : all.oldest) {
    listed.push_back(
        {{"id", f.id}, {"kind", f.kind}, {"type", f.type}, {"key", f.key}, {"error", f.error}});
    text += line_of_failure(f);
  }
  if (all.count > listed.size())
    absl::StrAppend(&text, "and ", all.count - listed.size(), " more\n");
  return print_result(s.chosen, {{"count", all.count}, {"failures", listed}}, text);
}

// Prints how many failures the request has found, as the JSON `field` or in front of `text`.
command_result end_failures(session& s, const own_entry& request, const char* field,
                            const std::string& text) {
  const auto report = [&](uint64_t count) {
    return print_result(s.chosen, {{field, count}}, absl::StrCat(count, text));
  };
  return write_to_actor(s, request, "failures", "this is no shard", report);
}

command_result retry_failures(session& s) {
  TROUPE_TRY(types_of_actor(s).status());
  return end_failures(s, {entity_detail::for_shard(entity_detail::shard_request::retry_failures)},
                      "retried", " due again; `failures` shows those that still fail\n");
}

command_result drop_failure(session& s, uint64_t id) {
  TROUPE_TRY_LET(const auto all, read_failures(s));
  const auto found = std::ranges::find(all.oldest, id, &entity_failures::failure::id);
  if (found == all.oldest.end()) return say(refused, absl::StrCat("no failure has the id ", id));
  return end_failures(s, {entity_detail::for_shard(entity_detail::shard_request::drop_failure, id)},
                      "dropped", " dropped: " + line_of_failure(*found));
}

absl::StatusOr<action> parse_drop_failure(words args) {
  uint64_t id = 0;
  if (!absl::SimpleAtoi(args[0], &id))
    return absl::InvalidArgumentError(
        absl::StrCat("'", absl::CHexEscape(args[0]), "' is not an id from `failures`"));
  return [id](session& s) { return drop_failure(s, id); };
}

}  // namespace

std::span<const command> call_commands() {
  static constexpr command all[] = {
      {"calls", just<list_calls>, "lists the targets for which a replicated actor's calls wait"},
      {"fail-calls TARGET", parse_fail_calls,
       "ends the calls that wait for that target with an error"},
      {"failures", just<list_failures>,
       "lists the entities' timers, responses and calls that keep failing"},
      {"retry-failures", just<retry_failures>, "runs their handlers again now"},
      {"drop-failure NUMBER", parse_drop_failure, "drops one of them, for good"},
  };
  return all;
}

}  // namespace troupe::tools
