#include "actors/programs/effects/client_table.h"

#include <algorithm>
#include <utility>

#include "proto/check.h"
#include "storage/try.h"

namespace troupe {
namespace {

// How long an expired session is kept. This affects the replicated state, so all nodes and versions
// must have the same number.
constexpr uint64_t expired_stays_ms = 3'600'000;
constexpr size_t full_news_bytes = 1 << 20;

}  // namespace

uint64_t client_news::life() const {
  return codec::decode<used_types>(types).value_or(used_types())[own_message].expected_result;
}

bool client_news::is_full() const {
  size_t bytes = 0;
  for (const auto& [id, n] : notices) bytes += cost_of(n.entry);
  return bytes >= full_news_bytes;
}

// Returns the client's session, created if necessary, with a new version. The timeout of an empty
// or expired session starts again, since its agent has not been reporting.
client_table::session_clients& client_table::change(client of, log_time now) {
  auto& s = sessions_[of.session];
  s.timeout_ms = std::max<uint32_t>(of.timeout_ms, 1);
  if (std::exchange(s.has_expired, false) || (s.monitored.empty() && s.notices.empty()))
    set_deadline(of.session, now + s.timeout_ms);
  s.version = ++version_;
  return s;
}

void client_table::set_deadline(uint64_t id, log_time deadline) {
  by_deadline_.erase({std::exchange(sessions_.at(id).deadline, deadline.value), id});
  by_deadline_.emplace(deadline.value, id);
}

void client_table::drop_notices(session_clients& s,
                                const std::function<bool(uint64_t id, const notice&)>& which) {
  std::erase_if(s.notices, [&](const auto& n) {
    const bool goes = which(n.first, n.second);
    if (goes) bytes_ -= cost_(n.second.entry);
    return goes;
  });
}

void client_table::erase(uint64_t id) {
  auto& s = sessions_.at(id);
  drop_notices(s, [](uint64_t, const notice&) { return true; });
  by_deadline_.erase({s.deadline, id});
  sessions_.erase(id);
  TROUPE_CHECK(by_deadline_.size() <= sessions_.size(), "only a session has a deadline");
}

void client_table::monitor(client who, log_time now) {
  change(who, now).monitored.insert(who.number);
}

bool client_table::demonitor(client who) {
  const auto found = sessions_.find(who.session);
  if (found == sessions_.end() || found->second.monitored.erase(who.number) == 0) return false;
  found->second.version = ++version_;
  return true;
}

void client_table::add_notice(client to, std::string entry, log_time now) {
  bytes_ += cost_(entry);
  auto& s = change(to, now);
  s.notices[s.version] = {to.number, std::move(entry)};
}

std::vector<client> client_table::on_report(const client_report& report, log_time now) {
  if (!sessions_.contains(report.session)) return {};
  auto& s = change({report.session, 0, sessions_.at(report.session).timeout_ms}, now);
  set_deadline(report.session, now + s.timeout_ms);
  drop_notices(s, [&](uint64_t id, const notice&) { return id <= report.delivered; });
  std::vector<client> gone;
  for (const auto number : report.gone)
    if (s.monitored.erase(number) != 0) gone.push_back({report.session, number, s.timeout_ms});
  if (s.monitored.empty() && s.notices.empty()) erase(report.session);
  return gone;
}

std::vector<client> client_table::expire(log_time now) {
  TROUPE_CHECK(!by_deadline_.empty(), "a session expires only when one is due");
  const auto id = by_deadline_.begin()->second;
  auto& s = sessions_.at(id);
  std::vector<client> gone;
  gone.reserve(s.monitored.size());
  for (const auto number : s.monitored) gone.push_back({id, number, s.timeout_ms});
  // An empty notice tells a client that it counts as gone. Each monitored client gets one, and so
  // does each other client that loses a notice.
  auto to_tell = std::exchange(s.monitored, {});
  for (const auto& [version, n] : s.notices)
    if (!n.entry.empty()) to_tell.insert(n.to);
  drop_notices(s, [](uint64_t, const notice& n) { return !n.entry.empty(); });
  for (const auto number : to_tell) add_notice({id, number, s.timeout_ms}, "", now);
  if (s.notices.empty() || std::exchange(s.has_expired, true))
    erase(id);
  else
    set_deadline(id, now + expired_stays_ms);
  return gone;
}

client_news client_table::news_for(const client_report& asking) const {
  const auto found = sessions_.find(asking.session);
  if (found == sessions_.end()) return {.version = version_, .has_changed = true};
  const auto& s = found->second;
  if (s.version <= asking.seen) return {.version = version_};
  client_news news{.version = version_, .has_changed = true, .monitored = s.monitored};
  size_t bytes = 0;
  for (auto it = s.notices.upper_bound(asking.delivered);
       it != s.notices.end() && bytes < full_news_bytes; ++it) {
    news.notices.insert(*it);
    bytes += cost_of(it->second.entry);
  }
  return news;
}

bool client_table::monitors_any() const {
  return std::ranges::any_of(sessions_, [](const auto& s) { return !s.second.monitored.empty(); });
}

std::set<type_hash> client_table::notice_types() const {
  std::set<type_hash> found;
  for (const auto& [id, s] : sessions_)
    for (const auto& [version, n] : s.notices)
      if (!n.entry.empty()) found.insert(type_of_entry(n.entry));
  return found;
}

std::string client_table::outline() const {
  auto bytes = codec::encode(version_);
  for (const auto& [id, s] : sessions_)
    codec::append(bytes, std::tuple(id, s.deadline, s.monitored, s.notices.size()));
  return bytes;
}

absl::Status client_table::adopt(const translator& messages) {
  for (auto& [id, s] : sessions_) {
    by_deadline_.emplace(s.deadline, id);
    for (auto& [version, n] : s.notices) {
      TROUPE_TRY_LET(n.entry, messages.convert_entry(n.entry));
      bytes_ += cost_(n.entry);
    }
  }
  return absl::OkStatus();
}

void client_table::count_by(const entry_cost& cost) {
  cost_ = cost;
  bytes_ = 0;
  for (const auto& [id, s] : sessions_)
    for (const auto& [version, n] : s.notices) bytes_ += cost_(n.entry);
}

}  // namespace troupe
