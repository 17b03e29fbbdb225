#include "tools/ctl/report/request_steps.h"

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "actors/operations/status/json_text.h"

namespace troupe::tools {
namespace {

using json = nlohmann::json;

constexpr absl::string_view names_request = "request=";

// The innermost span, or how the event itself begins.
absl::string_view name_of(absl::string_view text) {
  absl::string_view name = absl::StripAsciiWhitespace(text.substr(0, text.find(names_request)));
  for (auto open = text.find('{'); open != absl::string_view::npos; open = text.find('{')) {
    const auto close = text.find("} ", open);
    if (close == absl::string_view::npos ||
        text.substr(0, open).find(' ') != absl::string_view::npos)
      break;
    name = text.substr(0, open);
    text.remove_prefix(close + 2);
  }
  return name;
}

json named(const char* what, uint64_t process, uint64_t row, const std::string& name) {
  return {{"ph", "M"}, {"name", what}, {"pid", process}, {"tid", row}, {"args", {{"name", name}}}};
}

}  // namespace

std::optional<request_step> parse_step(absl::string_view line) {
  // journalctl and syslog put `Dec 20 20:54:03 host troupe-node[9153]: ` before it.
  if (const auto end = line.find("]: "); end < line.find("] ")) line.remove_prefix(end + 3);
  // glog begins a line with `I20261220 20:54:03.640311  9153 requests.cc:23] `.
  constexpr size_t time_begins = 1, time_size = 24;
  const auto text_begins = line.find("] ");
  const auto id = line.rfind(names_request);
  if (text_begins == absl::string_view::npos || text_begins < time_begins + time_size ||
      id == absl::string_view::npos || id < text_begins)
    return std::nullopt;
  request_step step;
  const auto digits = line.substr(id + names_request.size());
  if (!absl::SimpleAtoi(digits.substr(0, digits.find_first_not_of("0123456789")), &step.request) ||
      step.request == 0)
    return std::nullopt;
  absl::Time at;
  if (!absl::ParseTime("%E4Y%m%d %H:%M:%E*S", line.substr(time_begins, time_size), &at, nullptr))
    return std::nullopt;
  step.at = std::chrono::microseconds(absl::ToUnixMicros(at));
  step.text = std::string(line.substr(text_begins + 2));
  step.what = std::string(name_of(step.text));
  return step;
}

std::string chrome_trace(std::vector<node_steps> nodes) {
  json events = json::array();
  uint64_t process = 0, last_row = 0;
  for (auto& node : nodes) {
    std::ranges::stable_sort(node.steps, {}, &request_step::at);
    events.push_back(named("process_name", ++process, 0, node.node));
    struct row {
      uint64_t number = 0;
      size_t last = 0;  // the place of its last step among the events
    };
    std::map<uint64_t, row> rows;  // by request
    for (const auto& step : node.steps) {
      auto& [number, last] = rows[step.request];
      if (number == 0) {
        number = ++last_row;
        events.push_back(
            named("thread_name", process, number, absl::StrCat("request ", step.request)));
      } else {
        events[last]["dur"] = step.at.count() - events[last]["ts"].get<int64_t>();
      }
      last = events.size();
      events.push_back({{"ph", "X"},
                        {"name", step.what},
                        {"pid", process},
                        {"tid", number},
                        {"ts", step.at.count()},
                        {"dur", 0},
                        {"args", {{"log", step.text}}}});
    }
  }
  return json_text({{"traceEvents", events}});
}

}  // namespace troupe::tools
