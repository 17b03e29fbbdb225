#include "actors/replicated/actor_machine.h"

#include <stdexcept>

#include "absl/strings/str_cat.h"
#include "actors/messages/errors.h"
#include "caf/message.hpp"
#include "caf/sec.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr std::string_view agenda_section = "TROUPEA1";

class combined_digest final : public digest_source {
 public:
  combined_digest(state_digest first, std::unique_ptr<digest_source> second)
      : first_(first), second_(std::move(second)) {}

  std::optional<state_digest> next() override {
    auto digest = second_->next();
    if (digest) digest->value += first_.value;
    return digest;
  }

 private:
  state_digest first_;
  std::unique_ptr<digest_source> second_;
};

}  // namespace

void actor_machine::apply(log_index, frames_view commands, frames& results) {
  for (const auto command : commands) {
    apply_one(command);
    results.add(result_);
  }
}

void actor_machine::apply_one(std::string_view command) {
  const auto entry = parse_entry(command);
  if (!entry) {
    result_ = error_result(make_error(raft_errc::invalid));
  } else if (entry->id == own_message) {
    const auto own = codec::decode<own_request>(entry->body);
    if (own && own->what == own_request::kind::acknowledge) agenda_.acknowledge(own->id);
    result_.clear();
  } else if (entry->since > version_) {
    result_ = too_early(*entry);
  } else if (agenda_.is_full()) {
    result_ = error_result(make_error(raft_errc::busy));
  } else {
    write(*entry);
  }
}

// The entry says so itself, so programs that lack its handler give the same answer.
std::string actor_machine::too_early(const message_entry& entry) const {
  return error_result(make_error(
      raft_errc::not_ready,
      absl::StrCat("requires version ", entry.since.value, "; the cluster runs ", version_.value)));
}

// Other nodes may know the message. Skipping it would make this replica differ from theirs, so the
// node exits, as it does for any machine that throws.
void actor_machine::write(const message_entry& entry) {
  result_.clear();
  if (state_->write(entry, {&agenda_, version_}, result_)) return;
  throw std::runtime_error(absl::StrCat("this program has no handler that can read message ",
                                        absl::Hex(entry.id, absl::kZeroPad8),
                                        " in the log; run the version that wrote it"));
}

void actor_machine::set_time(log_time now) {
  agenda_.set_time(now);
  while (const auto due = agenda_.take_due())
    if (const auto entry = parse_entry(*due)) write(*entry);
}

// A read changes nothing, so its exception concerns its caller alone.
void actor_machine::query(std::string_view question, frames& results) {
  result_.clear();
  try {
    const auto entry = parse_entry(question);
    if (!entry || !answer(*entry)) result_ = error_result(make_error(raft_errc::invalid));
  } catch (const std::exception& e) {
    result_ = error_result(make_error(caf::sec::runtime_error, std::string(e.what())));
  }
  results.add(result_);
}

bool actor_machine::answer(const message_entry& entry) {
  if (entry.since > version_) return result_ = too_early(entry), true;
  if (entry.id != own_message) return state_->read(entry, result_);
  const auto own = codec::decode<own_request>(entry.body);
  if (!own) return false;
  result_ = own->what == own_request::kind::known_messages
                ? codec::encode(state_->known_messages())
                : codec::encode(agenda_.outputs_after(own->id));
  return true;
}

std::unique_ptr<snapshot_source> actor_machine::begin_snapshot() {
  auto state = state_->begin_snapshot();
  return state ? with_section(agenda_section, agenda_.save(), std::move(state)) : nullptr;
}

std::unique_ptr<digest_source> actor_machine::begin_digest() {
  auto state = state_->begin_digest();
  if (!state) return nullptr;
  const auto of_agenda = digest_of(agenda_.outline())->next().value_or(state_digest());
  return std::make_unique<combined_digest>(of_agenda, std::move(state));
}

absl::Status actor_machine::restore(snapshot_source& from) {
  section_reader rest(from);
  TROUPE_TRY_LET(const auto saved, rest.take(agenda_section));
  auto loaded = saved ? agenda::load(*saved) : std::nullopt;
  if (!loaded) return absl::FailedPreconditionError("the snapshot is not of a replicated actor");
  TROUPE_TRY(state_->restore(rest));
  agenda_ = *std::move(loaded);
  return absl::OkStatus();
}

}  // namespace troupe
