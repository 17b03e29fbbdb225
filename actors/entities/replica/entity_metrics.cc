#include "actors/entities/replica/entity_metrics.h"

#include <algorithm>
#include <numeric>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "actors/types/json/json.h"

namespace troupe::entity_detail {
namespace {

// "pay", "timer/expire" or "response/task/charge", from the log name of a wrapper.
std::string label_of_message(absl::string_view name, const std::string& type) {
  const bool is_response =
      absl::ConsumePrefix(&name, "troupe::response<") && absl::ConsumeSuffix(&name, ">");
  return absl::StrCat(is_response ? "response/" : "", absl::StripPrefix(name, type + "/"));
}

}  // namespace

entity_metrics::entity_metrics(const shard_program& program) {
  for (const auto id : program.type_ids()) {
    types_[id].name = program.at(id).name;
    types_[id].is_workflow = program.at(id).is_workflow;
    types_[id].has_rows = !program.at(id).rows.empty();
  }
  const auto add = [&](type_hash id, type_hash entity) {
    auto& counted = messages_[{id, entity}];
    counted.type = program.at(entity).name;
    counted.name = label_of_message(program.name_of(id), counted.type);
    counted.is_request = program.description().types.is_read.contains(id);
  };
  for (const auto& [id, m] : program.messages()) {
    if (m.task != 0) add(id, m.entity);
    for (const auto& [entity, handler] : m.handlers) add(id, entity);
  }
}

void entity_metrics::timings_by_strand::add(duration time, bool is_error) {
  const uint64_t ns = std::max(time, duration()).count();
  auto& own = strands.at(runtime::strand_scope::current());
  const std::lock_guard lock(own.mutex);
  own.times.add(ns);
  if (is_error) ++own.errors;
  own.longest_ns = std::max(own.longest_ns, ns);
}

std::unique_ptr<entity_metrics::timings> entity_metrics::timings_by_strand::sum() const {
  auto all = std::make_unique<timings>();
  for (const auto& strand : strands) {
    const std::lock_guard lock(strand.mutex);
    all->times.add_all(strand.times);
    all->errors += strand.errors;
    all->longest_ns = std::max(all->longest_ns, strand.longest_ns);
  }
  return all;
}

void entity_metrics::count_handler(type_hash message, type_hash entity, duration time,
                                   bool is_error) {
  messages_.at({message, entity}).handler.add(time, is_error);
}

void entity_metrics::count_request(type_hash message, duration latency, bool is_error) {
  if (const auto found = messages_.lower_bound({message, 0});
      found != messages_.end() && found->first.first == message)
    found->second.requests.add(latency, is_error);
}

void entity_metrics::replace_usage(type_hash type, const type_usage& before,
                                   const type_usage& now) {
  if (now == before) return;
  auto& sum = types_.at(type);
  sum.count += now.count - before.count;
  sum.bytes += now.bytes - before.bytes;
  sum.tasks += now.tasks - before.tasks;
  if (sum.has_rows) sum.rows += now.rows - before.rows;
  for (size_t i = 0; sum.is_workflow && i < sum.runs.size(); ++i)
    sum.runs[i] += now.runs[i] - before.runs[i];
}

void entity_metrics::add_to(exposition& to) const {
  const auto each_type = [&](std::atomic<int64_t> of_type::*field) {
    for (const auto& [id, t] : types_) to.add(static_cast<uint64_t>(t.*field), {{"type", t.name}});
  };
  to.gauge("troupe_entities", "Stored entities in the replicas on this host.");
  each_type(&of_type::count);
  to.gauge("troupe_entity_bytes", "Their keys, states, rows and feed, in memory or on disk.");
  each_type(&of_type::bytes);
  to.gauge("troupe_entity_rows", "Their rows, with erased ones whose space is not free yet.");
  for (const auto& [id, t] : types_)
    if (t.has_rows) to.add(static_cast<uint64_t>(t.rows), {{"type", t.name}});
  to.gauge("troupe_entity_tasks", "Their tasks that have had no response yet.");
  each_type(&of_type::tasks);
  to.gauge("troupe_workflow_runs", "Runs of workflows in the replicas on this host.");
  for (const auto& [id, t] : types_)
    for (size_t i = 1; t.is_workflow && i < t.runs.size(); ++i)
      to.add(static_cast<uint64_t>(t.runs[i]), {{"type", t.name}, {"phase", run_phase_names[i]}});
  to.histogram("troupe_entity_request_seconds",
               "Latency of the requests through this host's handles and API port.");
  for (const auto& [id, m] : messages_)
    if (m.is_request)
      to.add_seconds(m.requests.sum()->times, {{"type", m.type}, {"message", m.name}});
  to.counter("troupe_entity_request_errors_total", "Those of them that got an error.");
  for (const auto& [id, m] : messages_)
    if (m.is_request) to.add(m.requests.sum()->errors, {{"type", m.type}, {"message", m.name}});
  to.histogram("troupe_entity_handler_seconds",
               "Run times of the handlers, and of the attempts of tasks, on this host.");
  for (const auto& [id, m] : messages_)
    to.add_seconds(m.handler.sum()->times, {{"type", m.type}, {"message", m.name}});
  to.counter("troupe_entity_handler_errors_total", "Those runs that have failed.");
  for (const auto& [id, m] : messages_)
    to.add(m.handler.sum()->errors, {{"type", m.type}, {"message", m.name}});
}

std::string entity_metrics::timings::json() const {
  const auto [bounds, counts, sum] = times.read();
  const auto count = std::accumulate(counts.begin(), counts.end(), uint64_t{0});
  uint64_t p99 = longest_ns, below = 0;
  for (size_t i = 0; i < bounds.size(); ++i) {
    below += counts[i];
    if (100 * below >= 99 * count) p99 = std::min(p99, bounds[i]);
  }
  return absl::StrCat(R"({"count":)", count, R"(,"errors":)", errors, R"(,"mean_ns":)",
                      sum / std::max<uint64_t>(count, 1), R"(,"p99_ns":)", p99, R"(,"longest_ns":)",
                      longest_ns, "}");
}

std::string entity_metrics::of_type::json() const {
  auto text = absl::StrCat(R"({"type":)", codec::json_of_text(name), R"(,"count":)", count.load(),
                           R"(,"bytes":)", bytes.load(), R"(,"tasks":)", tasks.load());
  for (size_t i = 1; is_workflow && i < runs.size(); ++i)
    absl::StrAppend(&text, ",\"", run_phase_names[i], "\":", runs[i].load());
  return text + "}";
}

std::string entity_metrics::json() const {
  using codec::json_of_text;
  std::set<std::string> types, messages;
  for (const auto& [id, t] : types_) types.insert(t.json());
  for (const auto& [id, m] : messages_)
    messages.insert(absl::StrCat(R"({"type":)", json_of_text(m.type), R"(,"message":)",
                                 json_of_text(m.name), R"(,"requests":)", m.requests.sum()->json(),
                                 R"(,"handler":)", m.handler.sum()->json(), "}"));
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  return absl::StrCat(R"({"at_ms":)", now / std::chrono::milliseconds(1), R"(,"types":[)",
                      absl::StrJoin(types, ","), R"(],"messages":[)", absl::StrJoin(messages, ","),
                      "]}");
}

}  // namespace troupe::entity_detail
