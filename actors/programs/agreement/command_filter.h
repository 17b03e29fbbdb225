// Decides what a program's leader logs for each proposed command. A message is converted
// to the agreed types. If it does not fit them, they are widened, or it is replaced by a refusal
// that says why.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/programs/agreement/actor_format.h"
#include "actors/programs/agreement/envelope_plan.h"
#include "actors/programs/description/own_request.h"

namespace troupe {

// Its parts refer to each other, so it cannot be copied.
class command_filter {
 public:
  // `own` must outlive this object.
  command_filter(const actor_description& own, format_options options,
                 const command_format::readers& members);
  command_filter(const command_filter&) = delete;
  command_filter& operator=(const command_filter&) = delete;

  // As command_format::filter.
  std::optional<frames> operator()(frames_view commands);

 private:
  // What to log in place of a command; nullopt if it stays as it is. If the function that returns
  // it has set `has_decided_`, the value is discarded and all commands are filtered again.
  using replacement = absl::StatusOr<std::optional<std::string>>;

  std::optional<frames> replace_all(frames_view commands);
  replacement replace_own(const own_entry& entry, bool is_described);
  replacement replace_idempotent(const own_entry& entry, bool is_described);
  replacement replace_envelope(const own_entry& entry);
  replacement replace_report(own_request::report request, std::string_view payload) const;
  absl::Status replace_carried(bool is_response, std::string& message);
  replacement replace_described(const message_entry& entry, bool may_be_retired = false);
  replacement replace_undescribed(const message_entry& entry);
  replacement with_agreed_body(const message_entry& entry, const std::string& body) const;
  absl::Status widen_to_fit(const message_entry& entry, const std::string& sent_schema,
                            bool is_described);
  absl::Status widen(type_hash id, const type_agreement::test& suffices);
  bool needs_agreement(const message_entry& entry) const;
  envelope_plan& plan_for(const std::string& types);
  void forget_plans();

  const actor_description& own_;
  type_agreement agreement_;
  const std::function<void(std::string)> decide_;
  const machine_version version_;
  const uint64_t founding_;
  const cluster_version cluster_;
  const bool spreads_ids_, approves_types_;
  const message_check undescribed_{"", own_, agreement_};
  std::map<std::string, envelope_plan> plans_;  // by their sent types
  size_t plan_bytes_ = 0;
  envelope_plan* plan_ = nullptr;      // of the last envelope
  envelope_plan* own_plan_ = nullptr;  // for the leader's own types; null until it is needed
  uint64_t described_ = 0;             // how many more commands the last envelope describes
  bool has_caught_up_ = false;
  bool has_decided_ = false;  // the agreed types have changed, and the log does not have that yet
};

}  // namespace troupe
