#include "actors/entities/replica/agenda_index.h"

#include <atomic>
#include <chrono>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/protocol/recorder/key_text.h"
#include "proto/trace.h"

namespace troupe::entity_detail {
namespace {

// Errors are what users wrote, so they are escaped and shortened for the log.
std::string printable(const std::string& text) {
  constexpr size_t max_shown = 200;
  return absl::CHexEscape(text.substr(0, max_shown)) + (text.size() > max_shown ? "..." : "");
}

// It is its own inverse, and no id has the top bit.
uint64_t second_id(const entity_id& owner, uint64_t id) {
  return id ^ (codec::hash_of(codec::encode(owner)) | uint64_t{1} << 63);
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

uint64_t agenda_index::failure_id(const entity_id& owner, uint64_t id) const {
  if (failing.empty()) return id;
  const auto found = failing.find(id);
  const bool is_taken = found != failing.end() &&
                        owner != entity_id{id_of_name(found->second.first), found->second.second};
  const auto second = second_id(owner, id);
  return is_taken || failing.contains(second) ? second : id;
}

bool agenda_index::is_failing_timer(const entity_id& owner, uint64_t failure_id) const {
  return pending.contains({owner, std::min(failure_id, second_id(owner, failure_id))});
}

std::string agenda_index::problem() const {
  if (failing.empty()) return "";
  const auto& [type, key] = failing.begin()->second;
  return absl::StrCat(
      "a timer or response of ", type, " with the ", key_text(key), " keeps failing",
      failing.size() > 1 ? absl::StrCat(", and ", failing.size() - 1, " more") : "");
}

void log_failure(const std::string& key, const std::string& what, const std::string& error) {
  static std::atomic<int64_t> last_second = 0;
  const auto now = std::chrono::steady_clock::now().time_since_epoch() / std::chrono::seconds(1);
  if (last_second.exchange(now) != now)
    TROUPE_EVENT(warn) << "the entity with the " << key_text(key) << " " << what << ": "
                       << printable(error);
}

}  // namespace troupe::entity_detail
