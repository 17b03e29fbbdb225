#include "actors/protocol/state/program_fit.h"

#include <optional>
#include <utility>

#include "absl/strings/str_join.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe {
namespace {

command_format::release_review review_against(const command_format& own,
                                              const command_format::predecessor& before) {
  auto found = own.review_release(before);
  if (auto why = own.why_unfit_beside(before.description); !why.empty())
    found.refusals.push_back(std::move(why));
  return found;
}

}  // namespace

std::string objection_beside(const command_format& own, std::string_view description,
                             std::string_view requirements) {
  const auto fit = own.assess_requirements(requirements);
  if (!fit) return description.empty() ? "" : own.why_unreadable(description);
  if (!fit->obstacle.empty()) return fit->obstacle;
  const auto conflicts = review_against(own, {description, /*is_running=*/true}).refusals;
  return conflicts.empty() ? "" : refusal_for(conflicts);
}

command_format::release_review review_of_loaded(const command_format& own, machine& loaded) {
  const auto question = own.requirements_query();
  if (question.empty()) return {};
  auto found = review_against(own, {hooks_of(loaded).predecessor()});
  if (!found.refusals.empty()) return found;
  frames answer;
  loaded.query(question, answer);
  auto fit = answer.empty() ? std::nullopt : own.assess_requirements(*answer.begin());
  if (fit && !fit->obstacle.empty()) found.refusals.push_back(std::move(fit->obstacle));
  return found;
}

std::string refusal_for(const std::vector<std::string>& conflicts) {
  return "this program is refused: " + absl::StrJoin(conflicts, "; ");
}

}  // namespace troupe
