#include "tools/ctl/entities/bulk_commands.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "actors/entities/handle/page_merger.h"
#include "actors/runtime/compat/errors.h"
#include "actors/types/json/json.h"
#include "tools/ctl/common/progress.h"

namespace troupe::tools {
namespace {

using entity_detail::bulk_change;
using filter_words = std::vector<std::pair<std::string, std::string>>;

absl::Status usage_error(const caf::error& why) {
  return why ? absl::InvalidArgumentError(compat::to_plain(why).text) : absl::OkStatus();
}

absl::StatusOr<filter_words> split_filter(words args) {
  filter_words all;
  for (const auto& word : args) {
    if (!word.contains('='))
      return absl::InvalidArgumentError(absl::StrCat(
          "'", for_terminal(word), "' is no filter, such as phase=failed or prefix=ann-"));
    all.push_back(absl::StrSplit(word, absl::MaxSplits('=', 1)));
  }
  return all;
}

// The words are those of the query over HTTP.
absl::StatusOr<list_runs> read_filter(const filter_words& given) {
  TROUPE_TRY_LET(const auto bytes,
                 codec::from_query(codec::description_of<list_runs>().with_cpp_names, given,
                                   {.is_for_caller = true}));
  auto filter = codec::decode<list_runs>(bytes).value();
  TROUPE_TRY(usage_error(entity_detail::check_listing(filter)));
  return filter;
}

template <class Query>
auto ask_for_page(shard_set& shards, size_t shard, const std::string& type, const Query& what) {
  using enum entity_detail::shard_request;
  return shards.ask<typename entity_detail::paging<Query>::page>(
      shard, {entity_detail::for_shard(std::same_as<Query, list_runs> ? runs : keys),
              codec::encode(std::pair(type, what))});
}

// -- a list --

std::string line_of_run(const run_summary& run) {
  const auto started = run.started
                           ? absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", absl::FromChrono(*run.started),
                                              absl::UTCTimeZone())
                           : "-";
  return absl::StrCat(
      started, " ", entity_detail::run_phase_names.at(std::to_underlying(run.phase)), " '",
      for_terminal(run.key), "'", run.error.empty() ? "" : ": ", for_terminal(run.error), "\n");
}

command_result print_runs(const std::string& type, const list_runs& filter, shard_set& shards,
                          const choices& chosen) {
  entity_detail::page_merger merger(filter, shards.size());
  for (auto next = merger.next_requests(); !next.empty(); next = merger.next_requests())
    for (const auto& [shard, request] : next) {
      TROUPE_TRY_LET(auto part, ask_for_page(shards, shard, type, request));
      merger.add(shard, std::move(part));
    }
  const auto page = std::move(merger).page();
  if (chosen.json) {
    TROUPE_TRY_LET(const auto text,
                   codec::to_json(codec::description_of<run_page>().with_cpp_names,
                                  codec::encode(page), {.has_times_as_text = true}));
    return print_result(chosen, text + "\n");
  }
  std::string text = page.runs.empty() ? "no run matches\n" : "";
  for (const auto& run : page.runs) text += line_of_run(run);
  if (page.next) absl::StrAppend(&text, "for more, add after=", *page.next, "\n");
  return print_result(chosen, text);
}

// -- changes --

struct action_rules {
  const char *verb, *done;
  std::vector<run_phase> phases;  // to which it applies
};

action_rules rules_of(bulk_change::action what) {
  using enum run_phase;
  if (what == bulk_change::action::cancel) return {"cancel", "cancelled", {open, stopped}};
  if (what == bulk_change::action::retry) return {"retry", "retried", {failed}};
  return {"erase", "erased", {finished, failed, cancelled}};
}

std::string key_of(const run_summary& run) { return run.key; }
std::string key_of(const std::string& key) { return key; }

// The keys are found first, so that nothing changes but what the operator has had counted.
class bulk_plan {
 public:
  bulk_plan(shard_set& shards, std::string type, bulk_change::action what)
      : shards_(shards), type_(std::move(type)), what_(what) {}

  void add(size_t shard, std::optional<run_phase> phase, std::vector<std::string> keys) {
    count_ += keys.size();
    if (!keys.empty())
      parts_.emplace_back(shard, bulk_change{type_, what_, phase, std::move(keys)});
  }

  template <class Query>
  absl::Status add_matches(Query filter, std::optional<run_phase> phase = {}) {
    using paging = entity_detail::paging<Query>;
    filter.limit = entity_limits::listed_keys;
    for (size_t shard = 0; shard < shards_.size(); ++shard)
      for (auto next = filter;;) {
        TROUPE_TRY_LET(auto page, ask_for_page(shards_, shard, type_, next));
        std::vector<std::string> keys;
        for (const auto& item : paging::items(page)) keys.push_back(key_of(item));
        add(shard, phase, std::move(keys));
        counting_.show(count_, 0);
        if (!paging::has_more(page)) break;
        next.after = paging::cursor(paging::items(page).back());
      }
    return absl::OkStatus();
  }

  command_result confirm_and_run(const choices& chosen) {
    counting_.finish();
    if (count_ != 0)
      print_note(absl::StrCat("found ", count_, " of ", for_terminal(type_), " to ",
                              rules_of(what_).verb, "\n"));
    if (count_ != 0 && !chosen.yes && !confirmed(count_))
      return say(refused, "nothing was changed; --yes does not ask");
    return run(chosen);
  }

  command_result run(const choices& chosen) {
    progress shown(rules_of(what_).done, progress::in_logs::lines, progress::unit::items);
    for (auto& [shard, part] : parts_)
      while (!part.keys.empty()) {
        TROUPE_TRY(send(shard, part));
        shown.show(total_.taken, count_);
      }
    shown.finish();
    const auto skipped = count_ - total_.changed;
    if (skipped != 0 && total_.changed == 0) return say(refused, total_.error);
    print_result(chosen, {{rules_of(what_).done, total_.changed}, {"skipped", skipped}},
                 absl::StrCat(rules_of(what_).done, ": ", total_.changed, "\n"));
    if (skipped == 0) return done;
    return say(degraded, absl::StrCat("skipped: ", skipped, ", first the ", total_.error));
  }

 private:
  // Removes the keys that the shard has taken.
  absl::Status send(size_t shard, bulk_change& part) {
    TROUPE_TRY_LET(const auto result,
                   shards_.ask<entity_detail::bulk_result>(
                       shard, {entity_detail::for_shard(entity_detail::shard_request::change_many),
                               codec::encode(part)}));
    if (result.changed == 0) discount_last_step();
    const auto taken = std::min<uint64_t>(result.taken, part.keys.size());
    part.keys.erase(part.keys.begin(), part.keys.begin() + static_cast<ptrdiff_t>(taken));
    total_.taken += taken;
    total_.changed += result.changed;
    if (total_.error.empty()) total_.error = result.error;
    return absl::OkStatus();
  }

  shard_set& shards_;
  const std::string type_;
  const bulk_change::action what_;
  std::vector<std::pair<size_t, bulk_change>> parts_;  // with their shards
  uint64_t count_ = 0;
  entity_detail::bulk_result total_;
  progress counting_{"found", progress::in_logs::lines, progress::unit::items};
};

// The listing refuses a type that is no workflow, whose entity the change would erase.
command_result change_run(const std::string& type, bulk_change::action what, const std::string& key,
                          shard_set& shards, const choices& chosen) {
  const auto shard = shards.shard_of(key);
  TROUPE_TRY(ask_for_page(shards, shard, type, list_runs{.limit = 1}).status());
  bulk_plan plan(shards, type, what);
  plan.add(shard, std::nullopt, {key});
  return plan.run(chosen);
}

command_result change_runs(const std::string& type, bulk_change::action what, list_runs filter,
                           shard_set& shards, const choices& chosen) {
  bulk_plan plan(shards, type, what);
  for (const auto phase : filter.phase ? std::vector{*filter.phase} : rules_of(what).phases) {
    filter.phase = phase;
    TROUPE_TRY(plan.add_matches(filter, phase));
  }
  return plan.confirm_and_run(chosen);
}

}  // namespace

absl::StatusOr<shard_action> parse_run_listing(words args) {
  TROUPE_TRY_LET(const auto given, split_filter(args.subspan(1)));
  TROUPE_TRY_LET(const auto filter, read_filter(given));
  return shard_action(std::bind_front(print_runs, args[0], filter));
}

absl::StatusOr<shard_action> parse_run_change(bulk_change::action what, words args) {
  TROUPE_TRY_LET(const auto given, split_filter(args.subspan(1)));
  const auto has = [&](const char* name) {
    return std::ranges::contains(given, name, &filter_words::value_type::first);
  };
  if (has("key")) {
    if (given.size() != 1) return absl::InvalidArgumentError("key= takes no other filter");
    TROUPE_TRY(usage_error(entity_detail::check_key(given.front().second)));
    return shard_action(std::bind_front(change_run, args[0], what, given.front().second));
  }
  if (has("limit") || has("after"))
    return absl::InvalidArgumentError("limit= and after= are only for `runs`");
  TROUPE_TRY_LET(const auto filter, read_filter(given));
  if (const auto rules = rules_of(what);
      filter.phase && !std::ranges::contains(rules.phases, *filter.phase))
    return absl::InvalidArgumentError(absl::StrCat(
        "phase: only a run that is ",
        absl::StrJoin(rules.phases, " or ",
                      [](std::string* out, run_phase p) {
                        *out += entity_detail::run_phase_names.at(std::to_underlying(p));
                      }),
        " can be ", rules.done));
  return shard_action(std::bind_front(change_runs, args[0], what, filter));
}

command_result erase_entities(const std::string& type, const std::string& prefix, shard_set& shards,
                              const choices& chosen) {
  bulk_plan plan(shards, type, bulk_change::action::erase);
  TROUPE_TRY(plan.add_matches(list_entities{.prefix = prefix}));
  return plan.confirm_and_run(chosen);
}

}  // namespace troupe::tools
