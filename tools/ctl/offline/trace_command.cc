// `ctl trace LOG…`: prints the way of requests through the nodes whose logs these are: of the one
// that --request names, or of all in the last second.
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "storage/try.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/report/request_steps.h"

namespace troupe::tools {
namespace {

constexpr std::chrono::microseconds second = std::chrono::seconds(1);

// Logs can be larger than memory, so nothing is kept but what `visit` keeps.
absl::Status visit_steps(const std::string& log, absl::FunctionRef<void(request_step)> visit) {
  std::ifstream file(log);
  for (std::string line; std::getline(file, line);)
    if (auto step = parse_step(line)) visit(*std::move(step));
  if (file.eof()) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat("cannot read ", log, ": ", std::strerror(errno)));
}

// Requests that come together become one batch, whose steps bear the id of its first request.
absl::StatusOr<std::set<uint64_t>> ids_of(uint64_t request, words logs) {
  std::set<uint64_t> ids{request};
  for (const auto& log : logs) {
    if (std::error_code ignored; std::filesystem::is_fifo(log, ignored))
      return absl::InvalidArgumentError(log +
                                        ": --request reads each log twice, so not from a pipe");
    bool gathered = false;
    TROUPE_TRY(visit_steps(log, [&](const request_step& step) {
      if (step.what == "leader.seal" && std::exchange(gathered, false)) ids.insert(step.request);
      if (step.what == "leader.propose" && step.request == request) gathered = true;
    }));
  }
  return ids;
}

absl::StatusOr<std::vector<node_steps>> steps_of(uint64_t request, words logs) {
  TROUPE_TRY_LET(const auto ids, ids_of(request, logs));
  std::vector<node_steps> all;
  for (const auto& log : logs) {
    auto& steps = all.emplace_back(node_steps{log, {}}).steps;
    TROUPE_TRY(visit_steps(log, [&](request_step step) {
      const bool of_another = step.what == "leader.propose" && step.request != request;
      if (!ids.contains(step.request) || of_another) return;
      step.request = request;
      steps.push_back(std::move(step));
    }));
  }
  return all;
}

absl::StatusOr<std::vector<node_steps>> last_second(words logs) {
  std::vector<node_steps> all;
  std::chrono::microseconds end{};
  const auto too_old = [&](const request_step& step) { return step.at < end - second; };
  for (const auto& log : logs) {
    auto& steps = all.emplace_back(node_steps{log, {}}).steps;
    size_t kept = 1;
    TROUPE_TRY(visit_steps(log, [&](request_step step) {
      end = std::max(end, step.at);
      steps.push_back(std::move(step));
      if (steps.size() < 2 * kept) return;
      std::erase_if(steps, too_old);
      kept = std::max<size_t>(steps.size(), 1000);
    }));
  }
  for (auto& node : all) std::erase_if(node.steps, too_old);
  return all;
}

}  // namespace

command_result trace_requests(words args, const choices& chosen) {
  auto found = chosen.request == 0 ? last_second(args) : steps_of(chosen.request, args);
  if (!found.ok()) return say(refused, found.status().message());
  if (std::ranges::all_of(*found, [](const auto& node) { return node.steps.empty(); }))
    return say(refused, "these logs name no such request; nodes log them with --log_level=trace");
  print(chrome_trace(*std::move(found)) + "\n");
  return done;
}

}  // namespace troupe::tools
