// From the values of the options to member_options.
#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "actors/operations/options/option_table.h"
#include "actors/otlp/otlp.h"
#include "actors/runtime/strands.h"
#include "storage/try.h"

namespace troupe::options {
namespace {

absl::Status wrong(absl::string_view name, absl::string_view why) {
  return absl::InvalidArgumentError(absl::StrCat(name, ": ", why));
}

std::string keyword_in(const std::string& text) {
  return absl::AsciiStrToLower(absl::StripAsciiWhitespace(text));
}

// A default that contradicts a given election timeout follows it, in the ratio of the defaults.
absl::StatusOr<core::timing> timing_in(const option_values& v, const is_given_function& is_given) {
  using core::timing;
  auto t = v.member.node.timing;
  const bool has_min = is_given("election_timeout_min"), has_max = is_given("election_timeout_max"),
             has_heartbeat = is_given("heartbeat_interval");
  auto &min = t.election_timeout_min, &max = t.election_timeout_max;
  if (is_given("election_timeout")) {
    if (v.election_timeout < std::chrono::milliseconds(3) ||
        v.election_timeout > timing::longest_election_timeout / timing::max_per_min)
      return wrong("election_timeout", "must be at least 3ms and at most 5min");
    if (has_min || has_max || has_heartbeat)
      return wrong("election_timeout", "does not go with the options that it sets");
    return timing::with_election_timeout(v.election_timeout);
  }
  if (max <= min && has_min && has_max)
    return wrong("election_timeout_min", "must be less than election_timeout_max");
  if (max <= min && !has_max) max = std::min(min, duration::max() / 4) * timing::max_per_min;
  if (max <= min && !has_min) min = max / timing::max_per_min;
  if (min <= t.heartbeat_interval && !has_heartbeat)
    t.heartbeat_interval = min / timing::heartbeats_per_min;
  return t;
}

// check() names a field of node_config, whose value may follow from another option.
absl::Status in_terms_of_options(const absl::Status& error, const is_given_function& is_given) {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(error.message(), absl::MaxSplits(": ", 1));
  const auto& [field, why] = parts;
  if (field == "under_way") return wrong("max_pending_bytes", why);
  if (is_given(field)) return error;
  return wrong(is_given("election_timeout_min") ? "election_timeout_min" : "election_timeout_max",
               absl::StrCat("is out of range, since ", field, " ", why));
}

// A file keeps the secret out of the list of processes.
absl::StatusOr<std::string> read_authorization(const std::string& path) {
  if (path.empty()) return std::string();
  constexpr std::streamsize max_bytes = 16 << 10;
  std::string text(max_bytes + 1, '\0');
  std::ifstream file(path);
  text.resize(file.read(text.data(), max_bytes + 1).gcount());
  absl::StripAsciiWhitespace(&text);
  if (file.eof() && !text.empty()) return text;
  return wrong("otlp_authorization_file",
               "must be a readable file of at most 16 KiB that is not empty");
}

absl::StatusOr<std::shared_ptr<span_sink>> sink_in(const option_values& v) {
  if (v.otlp_endpoint.empty()) return nullptr;
#ifdef TROUPE_WITHOUT_OTLP
  static_cast<void>(read_authorization);
  return wrong("otlp_endpoint", "this build of Troupe lacks the CMake option TROUPE_WITH_OTLP");
#else
  TROUPE_TRY_LET(const auto authorization, read_authorization(v.otlp_authorization_file));
  auto sink = otlp_sink(v.otlp_endpoint, "troupe", authorization);
  return sink.ok() ? sink : wrong("otlp_endpoint", sink.status().message());
#endif
}

absl::Status read_skipped(const std::string& list, member_options& into) {
  for (const auto item : absl::StrSplit(list, ',', absl::SkipWhitespace())) {
    const auto colon = item.find(':');
    const std::string group(absl::StripAsciiWhitespace(item.substr(0, colon)));
    const bool has_group = colon != absl::string_view::npos;
    log_index index;
    if (!absl::SimpleAtoi(has_group ? item.substr(colon + 1) : item, &index.value) || !index)
      return wrong("skip_entries", "must be log indices, separated by commas");
    (has_group ? into.skip_entries_by_group[group] : into.node.skip_entries).insert(index);
  }
  return absl::OkStatus();
}

absl::StatusOr<trace::level> parse_level(const std::string& text) {
  constexpr std::array<std::string_view, 5> names = {"error", "warn", "info", "debug", "trace"};
  const auto word = keyword_in(text);
  const auto* const at = std::ranges::find(names, word == "warning" ? "warn" : word);
  if (at == names.end()) return wrong("log_level", "must be error, warn, info, debug or trace");
  return static_cast<trace::level>(at - names.begin());
}

}  // namespace

absl::StatusOr<member_options> complete(option_values values, const is_given_function& is_given) {
  auto& m = values.member;
  if (is_given("log_level")) {
    TROUPE_TRY_LET(m.log_level, parse_level(values.log_level));
  }
  if (values.threads > runtime::max_threads) return wrong("threads", "must be at most 256");
  const auto network = parse_network(values.network);
  if (!network) return wrong("network", "must be troupe, middleman or middleman-tls");
  m.network.kind = *network;
  const auto store = keyword_in(values.entity_store);
  if (store != "memory" && store != "disk") return wrong("entity_store", "must be memory or disk");
  m.entity_store = store == "disk" ? entity_store_kind::disk : entity_store_kind::memory;
  const std::set<std::string> none = {"off", "none", "no", "false", ""};
  if (none.contains(keyword_in(m.http_address))) m.http_address.clear();
  if (!m.http_address.empty() && m.http_address == m.address && !m.address.ends_with(":0"))
    return wrong("http_address", "must differ from the node's address");
  m.node.auto_upgrade &= !values.manual_upgrade;
  TROUPE_TRY_LET(m.node.timing, timing_in(values, is_given));
  TROUPE_TRY(read_skipped(values.skip_entries, m));
  if (const auto s = check(m.node); !s.ok()) return in_terms_of_options(s, is_given);
  TROUPE_TRY_LET(m.node.tracing.sink, sink_in(values));
  return std::move(m);
}

}  // namespace troupe::options
