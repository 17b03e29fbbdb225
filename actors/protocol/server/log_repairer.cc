#include "actors/protocol/server/log_repairer.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "proto/trace.h"

namespace troupe {
namespace {

constexpr duration longest_pause = std::chrono::seconds(5);

}  // namespace

log_repairer::log_repairer(const server_part& base, std::function<void(const log_state&)> repaired)
    : server_part(base),
      repaired_(std::move(repaired)),
      backoff_(timing().election_timeout_max, longest_pause),
      timeout_(timing().rpc_timeout(piece), timing().rpc_timeout(byte_count(batch::max_size))) {}

void log_repairer::begin(const storage::lost_entries& missing) {
  TROUPE_EVENT(warn) << "node " << node_.id << " has lost what its log held after "
                     << voter_.log().last() << " and up to " << missing.last << ": "
                     << missing.where
                     << ". It does not campaign, and votes for no shorter log until its log is "
                        "repaired, from what can still be read or from other nodes; where none has "
                        "the entries, only `ctl recover` helps";
  repair({}, {});
}

// Like each write of the log, a repair is one event: the next message is judged by the repaired
// log. `found` is the answer to `asked`.
void log_repairer::repair(const std::vector<batch_ptr>& found, const missing_batches& asked) {
  if (!voter_.lacks_entries()) return;
  self_->request(node_.store, caf::infinite, repair_log{found})
      .await([this, asked](const repaired& r) { on_repaired(r, asked); },
             [this](const caf::error& e) { self_->quit(e); });
}

void log_repairer::on_repaired(const repaired& r, const missing_batches& asked) {
  const bool grew = r.log.tail.last != voter_.log().last();
  repaired_(r.log);
  if (!voter_.lacks_entries()) return;
  // The next piece comes after the messages that wait.
  if (grew) return again_.set(self_, now());
  const bool not_kept = r.missing && *r.missing == asked;
  if (not_kept || r.log.space.full) warn_once("has no space on the disk to repair its log");
  if (!r.missing || not_kept) return again_later();
  // A leader would be heard of before long, so others are not asked yet.
  if (!std::exchange(listened_, true)) return again_later();
  ask_others({*r.missing, {}});
}

void log_repairer::ask_others(search s) {
  s.left = peers_.contacts(members());
  for (const auto& c : s.left) s.silent.insert(c.id);
  // The member that had entries may have more. The last one is asked first.
  if (const auto it = std::ranges::find(s.left, helper_, &contact::peer); it != s.left.end())
    std::rotate(it, it + 1, s.left.end());
  if (!s.left.empty() && voter_.cluster() != 0) return ask_next(std::move(s));
  warn_once(
      "knows no member that could have its missing entries; if no leader comes, only `ctl recover` "
      "helps");
  again_later();
}

// Asks one after the other, so that no more is sent than is needed. A request to a member that
// cannot be reached fails at once.
void log_repairer::ask_next(search s) {
  if (hears_leader()) return again_later();
  const auto from = s.left.back();
  s.left.pop_back();
  self_
      ->request(from.peer, timeout_.value(),
                fetch_request{voter_.cluster(), s.missing, {}, voter_.founding()})
      .then([this, s, from](const fetch_reply& reply) { on_reply(s, from, reply); },
            [this, s](const caf::error& e) {
              timeout_.on_error(e);
              ask_next_or_wait(s);
            });
}

void log_repairer::on_reply(search s, const contact& from, const fetch_reply& reply) {
  const auto& found = reply.batches;
  s.answered = true;
  s.silent.erase(from.id);
  if (!found.empty() && s.missing.end.names(found.back()->tail())) {
    helper_ = from.peer;
    backoff_.reset();
    timeout_.reset();
    return repair(found, s.missing);
  }
  ask_next_or_wait(std::move(s));
}

void log_repairer::ask_next_or_wait(search s) {
  if (!s.left.empty()) return ask_next(std::move(s));
  const auto silent = s.silent.empty()
                          ? std::string("; only `ctl recover` helps")
                          : absl::StrCat("; no answer from ",
                                         absl::StrJoin(s.silent, ", ", absl::StreamFormatter()));
  // Right after the start no other node is connected, which needs no warning.
  if (s.answered)
    warn_once(absl::StrCat("lacks the entries after ", s.missing.after.value, " and up to ",
                           s.missing.end.last.index.value,
                           ", and no member that answers has the last of them", silent));
  again_later();
}

void log_repairer::again_later() { again_.set(self_, now() + backoff_.next()); }

// A leader that is alive sends the entries by itself.
void log_repairer::on_tick(const tick& t) {
  if (!again_.on_tick(self_, t) || !voter_.lacks_entries()) return;
  hears_leader() ? again_later() : repair({}, {});
}

void log_repairer::warn_once(const std::string& what) {
  if (std::exchange(told_, what) != what) TROUPE_EVENT(warn) << "node " << node_.id << " " << what;
}

}  // namespace troupe
