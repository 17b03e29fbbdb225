// Commands about the timers, tasks, outputs and calls that are held after a restore.
#include <array>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "actors/programs/effects/held_page.h"
#include "actors/types/json/json.h"
#include "tools/ctl/cluster/actor_requests.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/flags/printable.h"

namespace troupe::tools {
namespace {

constexpr char nothing_is_held[] = "nothing is held";

// A message is null if the leader's program has changed since it has told its types.
nlohmann::json json_of_held(const held_item& item, const program_types& types) {
  constexpr std::array kinds{"timer", "task", "output", "call"};
  const auto entry = parse_entry(item.entry).value_or(message_entry{});
  const auto* type = types.find(entry.id);
  const auto schema = type != nullptr ? codec::schema::parse(type->schema) : std::nullopt;
  const auto message = schema ? codec::to_json(*schema, entry.body).value_or("null") : "null";
  const auto kind = static_cast<size_t>(item.what);
  nlohmann::json made{
      {"id", item.id},
      {"kind", kind < kinds.size() ? kinds.at(kind) : "work"},
      {"name", readable_text(type != nullptr ? type->name : "")},
      {"message", nlohmann::json::parse(message, nullptr, /*allow_exceptions=*/false)}};
  if (item.what == held_item::kind::call) made["target"] = readable_text(item.target);
  if (item.what == held_item::kind::timer && item.due < timer_delay::longest_ms)
    made["due_ms"] = item.due;
  return made;
}

std::string line_of_held(const nlohmann::json& item) {
  auto line = absl::StrCat(item["kind"].get<std::string>(), " ", item["id"].dump(), " ",
                           printable_line(item["name"].get<std::string>()));
  if (item.contains("target")) absl::StrAppend(&line, " to ", item["target"].dump());
  if (item.contains("due_ms"))
    absl::StrAppend(&line, " due ",
                    absl::FormatTime(absl::RFC3339_sec, absl::FromUnixMillis(item["due_ms"]),
                                     absl::UTCTimeZone()));
  return absl::StrCat(line, " ", item["message"].dump(), "\n");
}

// Each ended run has such a timer, and none reaches the outside world.
bool erases_ended_run(const nlohmann::json& item) {
  const nlohmann::json::json_pointer purpose("/message/message/what");
  return item["name"].get<std::string>().ends_with("/timer/troupe::wake") &&
         item.contains(purpose) && item[purpose] == "erase";
}

// An operator must be able to compare each item with the outside world, so it lists them all.
command_result list_held(session& s) {
  TROUPE_TRY_LET(const auto types, types_of_actor(s));
  auto listed = nlohmann::json::array();
  held_page page;
  do {
    const auto after_id = page.items.empty() ? 0 : page.items.back().id;
    TROUPE_TRY_LET(page, read_from_actor<held_page>(s, {own_request::held_work{after_id}}));
    for (const auto& item : page.items) listed.push_back(json_of_held(item, types));
  } while (!page.items.empty());
  std::string text;
  for (const auto& item : listed)
    if (!erases_ended_run(item)) text += line_of_held(item);
  if (text.empty())
    text = page.is_held ? "held, and nothing waits\n" : absl::StrCat(nothing_is_held, "\n");
  return print_result(s.chosen, {{"is_held", page.is_held}, {"items", listed}}, text);
}

command_result cancel_held(session& s, uint64_t id) {
  TROUPE_TRY(types_of_actor(s).status());
  const auto report = [&](uint64_t found) {
    if (found != 0)
      return print_result(s.chosen, {{"cancelled", id}}, absl::StrCat(id, " is cancelled\n"));
    return say(refused, absl::StrCat("no held timer, task or output has the id ", id,
                                     "; `fail-calls` ends calls"));
  };
  return write_to_actor(s, {own_request::cancel_held{id}}, "held", unknown_request, report);
}

absl::StatusOr<action> parse_cancel_held(words args) {
  uint64_t id = 0;
  if (!absl::SimpleAtoi(args[0], &id))
    return absl::InvalidArgumentError(
        absl::StrCat("'", absl::CHexEscape(args[0]), "' is not an id from `held`"));
  return [id](session& s) { return cancel_held(s, id); };
}

command_result release_held(session& s) {
  TROUPE_TRY(types_of_actor(s).status());
  const auto report = [&](uint64_t was_held) {
    return print_result(s.chosen, {{"released", was_held != 0}},
                        absl::StrCat(was_held != 0 ? "released" : nothing_is_held, "\n"));
  };
  return write_to_actor(s, {own_request::set_held{0}}, "held", unknown_request, report);
}

}  // namespace

std::span<const command> hold_commands() {
  static constexpr command all[] = {
      {"held", just<list_held>, "lists the timers, tasks, outputs and calls that a restore holds"},
      {"cancel-held NUMBER", parse_cancel_held, "cancels one of them, for good"},
      {"release", just<release_held>, "lets them run"},
  };
  return all;
}

}  // namespace troupe::tools
