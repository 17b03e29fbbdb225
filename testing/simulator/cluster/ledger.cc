#include "testing/simulator/cluster/ledger.h"

#include <algorithm>
#include <cstring>

#include <xxhash.h>

#include "actors/command_format.h"
#include "actors/protocol/state/bytes_source.h"

namespace troupe::sim {

std::string encode_command(uint64_t command, size_t padding) {
  std::string bytes(sizeof command + padding, '.');
  std::memcpy(bytes.data(), &command, sizeof command);
  return bytes;
}

uint64_t decode_command(std::string_view bytes) {
  uint64_t command = 0;
  if (bytes.size() >= sizeof command) std::memcpy(&command, bytes.data(), sizeof command);
  return command;
}

std::string encode_entry(const entry& e) {
  std::string bytes(sizeof e, 0);
  std::memcpy(bytes.data(), &e, sizeof e);
  return bytes;
}

entry decode_entry(std::string_view bytes) {
  entry e;
  if (bytes.size() == sizeof e) std::memcpy(&e, bytes.data(), sizeof e);
  return e;
}

namespace {

bool is_of_ledger(std::string_view command) {
  const auto number = decode_command(command);
  return number != 0 && number >> 24 == 0;
}

// Hides the ledger's own commands from the guest's filter, which may take them for its messages.
class guest_format final : public command_format {
 public:
  explicit guest_format(std::shared_ptr<const command_format> inner) : inner_(std::move(inner)) {}

  const std::string& description() const override { return inner_->description(); }
  bool is_other_program(std::string_view other) const override {
    return inner_->is_other_program(other);
  }
  std::string why_unreadable(std::string_view other) const override {
    return inner_->why_unreadable(other);
  }
  std::string decision_query() const override { return inner_->decision_query(); }
  bool logs_outcomes() const override { return inner_->logs_outcomes(); }
  member_review review_members(const readers& members) const override {
    return inner_->review_members(members);
  }
  filter filter_for(const readers& members) const override {
    return [inner = inner_->filter_for(members)](frames_view commands) -> std::optional<frames> {
      frames hidden, merged;
      for (const auto command : commands) hidden.add(is_of_ledger(command) ? "" : command);
      const auto replaced = inner(hidden);
      if (!replaced) return std::nullopt;
      auto next = replaced->begin();
      for (const auto command : commands) {
        const auto replacement = *next++;
        merged.add(is_of_ledger(command) ? command : replacement);
      }
      return merged;
    };
  }

 private:
  std::shared_ptr<const command_format> inner_;
};

}  // namespace

bool ledger::is_for_guest(std::string_view command) const {
  return guest_ && !is_of_ledger(command);
}

std::shared_ptr<const command_format> ledger::format() const {
  auto inner = guest_ ? guest_->format() : nullptr;
  return inner ? std::make_shared<guest_format>(std::move(inner)) : nullptr;
}

void ledger::apply(log_index first, frames_view commands, frames& results) {
  const auto is_own = [this](std::string_view command) { return !is_for_guest(command); };
  while (!commands.empty()) {
    const auto of_guest = std::distance(commands.begin(), std::ranges::find_if(commands, is_own));
    const auto some = take_front(commands, std::max(static_cast<uint32_t>(of_guest), 1U));
    of_guest > 0 ? guest_->apply(first, some, results) : apply_one(first, *some.begin(), results);
    first += some.size();
    applied_ = first - 1;
  }
  note();
}

frames ledger::commands_of_guest(frames_view commands) const {
  frames found;
  for (const auto command : commands)
    if (is_for_guest(command)) found.add(command);
  return found;
}

frames ledger::with_replacements(frames_view commands, frames_view of_guest) const {
  frames all;
  auto next = of_guest.begin();
  for (const auto command : commands) all.add(is_for_guest(command) ? *next++ : command);
  return all;
}

void ledger::evaluate(moment now, frames_view commands, frames& replacements) {
  frames of_guest;
  if (guest_) guest_->evaluate(now, commands_of_guest(commands), of_guest);
  replacements.add_all(with_replacements(commands, of_guest));
}

evaluated_commands ledger::evaluate_outcomes(moment now, const command_format::readers& members,
                                             frames_view commands) {
  auto result = hooks_of(*guest_).evaluate_outcomes(now, members, commands_of_guest(commands));
  if (result.decision.empty())
    result.replacements = with_replacements(commands, result.replacements);
  return result;
}

void ledger::apply_one(log_index at, std::string_view command, frames& results) {
  last_ = {last_.position + 1, XXH3_64bits_withSeed(command.data(), command.size(), last_.state)};
  last_index_ = at;
  if (guest_) guest_->skip(at);
  if (observer_) observer_(at, decode_command(command), last_);
  results.add(encode_entry(last_));
  if (remind_after_ != 0) due_ = time_ + remind_after_;
}

void ledger::set_time(log_time now) {
  time_ = std::max(time_, now);
  if (due_ <= time_) due_ = {};
  if (guest_) guest_->set_time(now);
}

log_time ledger::due() const {
  const auto guest = guest_ ? guest_->due() : log_time();
  return !due_ || (guest && guest < due_) ? guest : due_;
}

void ledger::set_clock(log_time now) {
  if (guest_) guest_->set_clock(now);
}

void ledger::skip(log_index last) {
  if (guest_) guest_->skip(last);
  applied_ = last;
  note();
}

void ledger::keep(const state& left) {
  keeps_ = true;
  applied_ = left.applied;
  last_ = left.last;
  last_index_ = left.last_index;
  if (last_index_ && restored_) restored_(last_index_, last_);
  note();
}

void ledger::note() {
  constexpr size_t remembered = 100;
  if (!keeps_) return;
  past_.push_back({applied_, last_, last_index_});
  if (past_.size() > remembered) past_.pop_front();
}

namespace {

// The snapshot is read in pieces; the last one may be short. The guest's pieces follow.
class ledger_state final : public snapshot_source {
 public:
  explicit ledger_state(std::string bytes, std::unique_ptr<snapshot_source> guest = nullptr,
                        log_index last = {})
      : bytes_(std::move(bytes)), guest_(std::move(guest)), last_(last) {}

  log_index last() const override { return last_; }

  absl::StatusOr<std::string> next() override {
    if (bytes_.empty() && guest_) return guest_->next();
    const auto piece = bytes_.substr(0, 5000);
    bytes_.erase(0, piece.size());
    return piece;
  }

 private:
  std::string bytes_;
  std::unique_ptr<snapshot_source> guest_;
  log_index last_;
};

}  // namespace

std::unique_ptr<snapshot_source> ledger::begin_snapshot() {
  auto bytes = encode_entry(last_);
  bytes.append(reinterpret_cast<const char*>(&last_index_.value), sizeof last_index_.value);
  if (guest_) {
    auto of_guest = guest_->begin_snapshot();
    return of_guest ? std::make_unique<ledger_state>(std::move(bytes), std::move(of_guest))
                    : nullptr;
  }
  if (last_.state % 8 == 0) bytes.append(last_.state % padding_, '.');
  bytes.resize(std::max(bytes.size(), least_), '.');
  return std::make_unique<ledger_state>(std::move(bytes));
}

absl::Status ledger::restore(snapshot_source& from) {
  TROUPE_TRY_LET(const auto bytes, read_to_end(from));
  constexpr size_t own = sizeof(entry) + sizeof(uint64_t);
  if (bytes.size() < own) return absl::DataLossError("it is no list");
  if (guest_) {
    ledger_state of_guest(bytes.substr(own), nullptr, from.last());
    if (auto how = guest_->restore(of_guest); !how.ok()) return how;
  }
  last_ = decode_entry(std::string_view(bytes).substr(0, sizeof(entry)));
  std::memcpy(&last_index_.value, bytes.data() + sizeof(entry), sizeof last_index_.value);
  applied_ = from.last();
  past_.clear();  // a state that was loaded from a snapshot is durable
  note();
  if (restored_) restored_(last_index_, last_);
  return absl::OkStatus();
}

void ledger::query(std::string_view question, frames& results) {
  if (guest_ && question != "list") return guest_->query(question, results);
  results.add(encode_entry(last_));
}

}  // namespace troupe::sim
