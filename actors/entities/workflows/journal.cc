#include "actors/entities/workflows/journal.h"

#include <algorithm>
#include <utility>

namespace troupe::entity_detail {
namespace {

// The bytes have the newest step first. So an event mostly changes only their beginning, and the
// log gets a short patch.
compat::inspect_error inspect_journal(auto& f, journal& j) {
  std::ranges::reverse(j.steps);
  auto result = TROUPE_FIELDS(f, j.phase, j.last_event, j.steps, j.version, j.cancelled, j.schemas,
                              j.inbox, j.parents, j.resume_timer, j.error, j.http_status,
                              j.row_bytes, j.message_row_bytes, j.waiter_rows, j.undo_alarm,
                              j.starter, j.started_ms, j.ended_ms, j.erase_timer, j.progress,
                              j.forgotten_steps, j.cannot_resume, j.is_retrying, j.renews_children);
  std::ranges::reverse(j.steps);
  return result;
}

compat::inspect_error inspect_page(auto& f, journal_page& p) { return TROUPE_FIELDS(f, p.steps); }

}  // namespace

caf::error inspect(codec::reader& f, journal& j) { return inspect_journal(f, j); }
caf::error inspect(codec::writer& f, journal& j) { return inspect_journal(f, j); }
caf::error inspect(codec::describer& f, journal& j) { return inspect_journal(f, j); }

caf::error inspect(codec::reader& f, journal_page& p) { return inspect_page(f, p); }
caf::error inspect(codec::writer& f, journal_page& p) { return inspect_page(f, p); }
caf::error inspect(codec::describer& f, journal_page& p) { return inspect_page(f, p); }

journal_value journal::store(const std::string& schema, std::string bytes) {
  const auto position = static_cast<uint32_t>(std::ranges::find(schemas, schema) - schemas.begin());
  if (position == schemas.size()) schemas.push_back(schema);
  return {position, std::move(bytes)};
}

}  // namespace troupe::entity_detail
