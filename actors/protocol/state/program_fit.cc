#include "actors/protocol/state/program_fit.h"

#include <optional>
#include <utility>

#include "absl/strings/str_join.h"

namespace troupe {

std::vector<std::string> conflicts_with(const command_format& own,
                                        const command_format::predecessor& before) {
  auto found = own.review_release(before).refusals;
  if (auto why = own.why_unfit_beside(before.description); !why.empty())
    found.push_back(std::move(why));
  return found;
}

std::vector<std::string> conflicts_in_state(const command_format& own, machine& loaded) {
  const auto question = own.requirements_query();
  if (question.empty()) return {};
  auto found = conflicts_with(own, {own.description_in_snapshot(loaded)});
  if (!found.empty()) return found;
  frames answer;
  loaded.query(question, answer);
  auto fit = answer.empty() ? std::nullopt : own.assess_requirements(*answer.begin());
  if (fit && !fit->obstacle.empty()) found.push_back(std::move(fit->obstacle));
  return found;
}

std::string refusal_for(const std::vector<std::string>& conflicts) {
  return "this program is refused: " + absl::StrJoin(conflicts, "; ");
}

}  // namespace troupe
