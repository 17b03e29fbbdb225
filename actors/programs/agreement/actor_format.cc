#include "actors/programs/agreement/actor_format.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/programs/agreement/command_filter.h"
#include "actors/programs/agreement/release_review.h"
#include "actors/programs/description/own_request.h"

namespace troupe {
namespace {

std::string obstacle_in(const absl::Status& fit) {
  return fit.ok() ? ""
                  : absl::StrCat("this program cannot read the cluster's data: ", fit.message());
}

}  // namespace

bool actor_format::is_other_program(std::string_view description) const {
  if (description == description_) return false;
  const auto other = program_types::parse(description);
  return !other || program_.types.is_other_than(*other);
}

std::string actor_format::why_unreadable(std::string_view description) const {
  const auto other = program_types::parse(description);
  return obstacle_in(other ? program_.types.can_read(*other)
                           : absl::FailedPreconditionError("it is of no replicated actor"));
}

command_format::filter actor_format::filter_for(const readers& members) const {
  return [made = std::make_shared<command_filter>(program_, options_, members)](
             frames_view commands) { return (*made)(commands); };
}

std::string actor_format::decision_query() const {
  return bytes_of({own_request::last_decision{}});
}

command_format::member_review actor_format::review_members(const readers& members) const {
  const auto is_own = [this](const auto& member) { return member.second == description_; };
  if (std::ranges::all_of(members.descriptions, is_own)) return {};
  return type_agreement(program_, members).review();
}

std::string actor_format::requirements_query() const {
  return bytes_of({own_request::requirements{}});
}

std::optional<command_format::program_fitness> actor_format::assess_requirements(
    std::string_view answer) const {
  const auto needs = value_in_result<program_requirements>(answer);
  if (!needs || needs->running.state_name.empty()) return std::nullopt;
  const bool drops_types = needs->agreed && needs->agreed->retires_unknown_type(program_.types);
  return program_fitness{obstacle_in(check_requirements(program_, *needs)),
                         log_index(drops_types ? needs->retired_at : 0)};
}

std::string actor_format::why_unfit_beside(std::string_view description) const {
  const auto other = program_types::parse(description);
  return other ? why_const_differs(program_.types, *other) : "";
}

command_format::release_review actor_format::review_release(const predecessor& before) const {
  return review_of(program_, before);
}

std::string actor_format::name_of_type(uint32_t id) const {
  for (const auto& [keyed, versions] : program_.types.keyed)
    if (id_of_name(keyed) == id) return "the migration of " + keyed;
  return type_in(program_.types, id).name;
}

std::string actor_format::refused_query(const std::string& why) const {
  return bytes_of({own_request::refused{}, why});
}

// `calls` is not among these, since another cluster's actor is a client of the one that it calls.
std::string_view actor_format::privileged_command(std::string_view command) const {
  const auto own = own_entry_in(command);
  if (!own) return {};
  if (own->is<own_request::fail_calls>()) return "fail-calls";
  if (own->is<own_request::pause_calls>()) return "a pause of calls";
  if (own->is<own_request::failures>()) return "failures";
  if (own->is<own_request::held_work>()) return "held";
  if (own->is<own_request::cancel_held>()) return "cancel-held";
  if (own->is<own_request::set_held>()) return "a hold or release";
  const bool is_of_courier =
      own->is<own_request::responses, own_request::acknowledge, own_request::name_life,
              own_request::outputs, own_request::pending_calls>();
  return is_of_courier ? "a delivery" : "";
}

}  // namespace troupe
