#include "actors/replicated/entities/agenda_index.h"

#include <atomic>
#include <chrono>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe::entity_detail {
namespace {

// Keys and errors are what users wrote, so they are escaped and shortened for the log.
std::string printable(const std::string& text) {
  constexpr size_t max_shown = 200;
  return absl::CHexEscape(text.substr(0, max_shown)) + (text.size() > max_shown ? "..." : "");
}

compat::inspect_error inspect_index(auto& f, agenda_index& i) {
  return TROUPE_FIELDS(f, i.pending, i.failing, i.large_calls, i.extra_calls);
}

}  // namespace

agenda_index::agenda_index() = default;
agenda_index::agenda_index(agenda_index&& other) noexcept = default;
agenda_index& agenda_index::operator=(agenda_index&& other) noexcept = default;
agenda_index::~agenda_index() = default;

caf::error inspect(codec::reader& f, agenda_index& i) { return inspect_index(f, i); }
caf::error inspect(codec::writer& f, agenda_index& i) { return inspect_index(f, i); }
caf::error inspect(codec::describer& f, agenda_index& i) { return inspect_index(f, i); }

void agenda_index::on_response(uint64_t id) {
  const auto call = large_calls.find(id);
  if (call == large_calls.end()) return;
  const auto& [target, extra] = call->second;
  auto& sum = extra_calls[target];
  TROUPE_CHECK(sum >= extra, "the sum of a target includes each of its large calls");
  sum -= extra;
  if (sum == 0) extra_calls.erase(target);
  large_calls.erase(id);
}

std::string agenda_index::problem() const {
  if (failing.empty()) return "";
  const auto& [type, key] = failing.begin()->second;
  return absl::StrCat(
      "a timer or response of ", type, " '", printable(key), "' keeps failing",
      failing.size() > 1 ? absl::StrCat(", and ", failing.size() - 1, " more") : "");
}

void log_failure(const std::string& key, const std::string& what, const std::string& error) {
  static std::atomic<int64_t> last_second = 0;
  const auto now = std::chrono::steady_clock::now().time_since_epoch() / std::chrono::seconds(1);
  if (last_second.exchange(now) != now)
    TROUPE_EVENT(warn) << "the entity '" << printable(key) << "' " << what << ": "
                       << printable(error);
}

}  // namespace troupe::entity_detail
