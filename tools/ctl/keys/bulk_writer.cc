#include "tools/ctl/keys/bulk_writer.h"

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "actors/programs/sessions/retry_queue.h"
#include "storage/try.h"
#include "tools/ctl/report/report.h"
#include "tools/node/kv/format/entry.h"

namespace troupe::tools {
namespace {

absl::Status error_of_write(const retry_state& failed) {
  if (!failed.is_finished())
    return absl::UnavailableError("no leader with a quorum answers in time");
  return absl::AbortedError(failed.code == raft_errc::read_only
                                ? "too many disks are full"
                                : std::string(to_string(failed.code)));
}

}  // namespace

bulk_writer::bulk_writer(session& s, const status& known) : session_(s) {
  for (const auto& [id, member] : known.members.nodes()) addresses_.push_back(member.address);
}

absl::Status bulk_writer::open() {
  std::string entry;
  kv::encode(kv::op::open_session, 0, {}, entry);
  TROUPE_TRY_LET(const auto reply, reply_to(entry));
  const auto given = parse_result(reply);
  discount_last_step();  // a session is no data
  if (given.what != result::kind::text) return absl::UnknownError(given.text);
  id_ = given.text;
  return absl::OkStatus();
}

// A session keeps all replies to so many commands, and other clients do not wait long for them.
absl::Status bulk_writer::add(std::string command) {
  constexpr size_t most_commands = 1000, most_bytes = 256 << 10;
  if (batch_.size() == most_commands || batch_bytes_ + command.size() > most_bytes)
    TROUPE_TRY(flush());
  batch_bytes_ += command.size();
  batch_.push_back(std::move(command));
  return absl::OkStatus();
}

absl::Status bulk_writer::flush() {
  batch_bytes_ = 0;
  return batch_.empty() ? absl::OkStatus() : write_batch(std::exchange(batch_, {}));
}

// One command goes by itself, because a transaction has no room for the longest value.
absl::Status bulk_writer::write_batch(std::span<const std::string> commands) {
  std::string entry = commands[0];
  if (commands.size() > 1) {
    std::vector<std::string_view> parts{/*guards=*/""};
    parts.insert(parts.end(), commands.begin(), commands.end());
    kv::encode(kv::op::transact, 0, parts, entry);
  }
  kv::put_in_session(id_, ++sequence_, entry);
  TROUPE_TRY_LET(const auto reply, reply_to(entry));
  if (const size_t half = commands.size() / 2;
      half > 0 && kv::error_in(reply) == kv::errc::over_budget) {
    TROUPE_TRY(write_batch(commands.first(half)));
    return write_batch(commands.subspan(half));
  }
  // Short replies have no line that merely looks like an error.
  const size_t error = ('\n' + reply).find("\n-");
  if (error == std::string::npos) return absl::OkStatus();
  return absl::AbortedError("the cluster answers " + parse_result(reply.substr(error)).text);
}

// It has time to wait for one node in vain, and then for an election.
absl::StatusOr<std::string> bulk_writer::reply_to(const std::string& entry) {
  const duration patience = session_.chosen.patience;
  const auto now = [] { return std::chrono::steady_clock::now(); };
  retry_queue<> queue({.longest_pause = std::chrono::milliseconds(20), .has_other_servers = true});
  auto& pending = queue.add(retry_kind::idempotent_write, now() + 4 * patience);
  propose request{.id = request_id(sequence_ + 1)};
  request.commands.add(entry);
  const outcome no_answer{{}, raft_errc::outcome_unknown};
  for (;;) {
    queue.begin_attempt(pending);
    const auto o = (other_ ? *other_ : session_.node).ask<outcome>(request, patience);
    if (!o) ask_another_member();
    const bool is_usable = o && (o->code != raft_errc::none || o->results.size() == 1);
    const auto results = queue.on_outcome(pending, is_usable ? *o : no_answer, now());
    if (pending.code == raft_errc::none) return std::string(*results.begin());
    if (const auto failed = queue.take_finished(now())) return error_of_write(*failed);
    std::this_thread::sleep_until(queue.paused_until().value_or(now()));
  }
}

void bulk_writer::ask_another_member() {
  if (addresses_.empty()) return;
  if (auto node = session_.node.connect_to(addresses_[0], session_.chosen.patience); node.ok())
    other_.emplace(*std::move(node));
  std::ranges::rotate(addresses_, addresses_.begin() + 1);
}

}  // namespace troupe::tools
