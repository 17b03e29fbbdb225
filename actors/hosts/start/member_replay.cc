#include "actors/hosts/start/member_replay.h"

#include <exception>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/recorder/replay_check.h"
#include "actors/protocol/state/seed_replay.h"
#include "storage/snapshots/snapshot_stream.h"
#include "storage/try.h"

namespace troupe {
namespace {

class member_replay {
 public:
  member_replay(const member_data& member, machine& empty, const node_config& config)
      : member_(member),
        machine_(empty),
        rules_(empty, config),
        activity_(recorder_, empty.format(), std::chrono::steady_clock::now),
        results_(recorder_, member.results, activity_, config) {}

  absl::Status run() try {
    if (member_.has_snapshot) TROUPE_TRY(load_snapshot());
    while (applied_ < end_) TROUPE_TRY(replay_more());
    return absl::OkStatus();
  } catch (const machine_storage_failure& e) {
    return outage_ = absl::UnavailableError(e.what());
  } catch (const std::exception& e) {
    return absl::FailedPreconditionError(
        absl::StrCat("after entry ", applied_.value, ": ", e.what()));
  }
  // Why the data did not arrive or could not be stored, however the machine has passed that on.
  const absl::Status& outage() const { return outage_; }

 private:
  absl::StatusOr<backup_reply> fetch(const backup_request& m) {
    auto reply = member_.fetch(m);
    outage_.Update(reply.status());
    return reply;
  }

  // The program has the cluster's present version, so a new snapshot helps.
  absl::Status unless_outdated(const char* what, const std::string& obstacle) const {
    if (obstacle.empty()) return absl::OkStatus();
    return absl::FailedPreconditionError(
        absl::StrCat(what, " ", obstacle, "; run `ctl snapshot ", member_.id.value, "`"));
  }

  absl::Status load_snapshot() {
    backup_request next;
    const auto next_piece = [&]() -> absl::StatusOr<std::string> {
      TROUPE_TRY_LET(auto piece, fetch(next));
      next = {piece.of, next.offset + piece.bytes.size()};
      return std::move(piece.bytes);
    };
    TROUPE_TRY_LET(const auto from, storage::open_snapshot_stream("its snapshot", next_piece));
    const auto& meta = from->meta();
    if (has_state(meta)) TROUPE_TRY(unless_outdated("its snapshot", rules_.obstacle(meta.version)));
    TROUPE_TRY(load_backup(*from, machine_, rules_));
    if (const auto members = decode_membership(meta.membership))
      machine_.set_membership(meta.membership_at, *members);
    rules_.take_checksum();
    results_.jump_to(meta.last);
    applied_ = meta.last.last.index;
    return absl::OkStatus();
  }

  absl::Status replay_more() {
    TROUPE_TRY_LET(const auto piece, fetch({.log_from = applied_.next()}));
    std::string_view rest = piece.bytes;
    do {
      const auto length = rest.size() >= batch::header_size ? batch::peek_length(rest) : 0;
      TROUPE_TRY_LET(const auto b, batch::parse(std::string(rest.substr(0, length))));
      TROUPE_TRY(replay(*b));
      rest.remove_prefix(length);
    } while (!rest.empty() && applied_ < end_);
    return absl::OkStatus();
  }

  absl::Status replay(const batch& b) {
    TROUPE_TRY(unless_outdated("its log", rules_.obstacle(b, /*held=*/false)));
    const machine_activity::scope working(activity_, machine_work::before_entry, b.first_index());
    TROUPE_TRY(replay_batch(b, applied_, machine_, rules_));
    applied_ = b.last_index();
    const auto difference = results_.add(b.tail(), rules_.take_checksum());
    return difference && !difference->is_accepted ? absl::FailedPreconditionError(difference->text)
                                                  : absl::OkStatus();
  }

  const member_data& member_;
  const log_index end_ = member_.results.empty() ? log_index() : member_.results.back().at;
  machine& machine_;
  machine_rules rules_;
  recorder recorder_;
  machine_activity activity_;
  replay_check results_;
  log_index applied_;
  absl::Status outage_;
};

}  // namespace

absl::Status load_backup(storage::snapshot_reader& backup, machine& into, machine_rules& rules) {
  const auto go_on = [] { return absl::OkStatus(); };
  if (const auto why = rules.obstacle(backup.meta().version);
      !why.empty() && has_state(backup.meta()))
    return absl::FailedPreconditionError("the data " + why);
  TROUPE_TRY(load_state(backup, into, rules, go_on));
  return backup.meta().seed_state ? replay_seed(backup, into, rules, go_on) : absl::OkStatus();
}

absl::Status replay_member(const member_data& member, machine& empty, const node_config& config) {
  member_replay replay(member, empty, config);
  const auto done = replay.run();
  TROUPE_TRY(replay.outage());
  return done.ok() ? done
                   : absl::FailedPreconditionError(absl::StrCat(
                         "node ", member.id.value, " would not start: ", done.message()));
}

}  // namespace troupe
