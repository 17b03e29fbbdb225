#include "actors/core/election_rules.h"

namespace troupe::core {

bool may_campaign(const acceptor& voter, const roster& memberships) {
  return !voter.newcomer() && !voter.lacks_entries() &&
         memberships.members().admits(voter.id(), voter.incarnation()) &&
         memberships.may_stand(voter.id(), voter.committed());
}

bool may_resume_leading(const acceptor& voter, const roster& memberships) {
  const auto& saved = voter.saved();
  return may_campaign(voter, memberships) && saved.committed && saved.leader.node == voter.id() &&
         memberships.was_alone(voter.id(), saved.leader);
}

bool accepts_transfer(const transfer_request& request, const acceptor& voter,
                      const roster& memberships, bool has_state) {
  const bool is_from_leader = request.cluster == voter.cluster() && request.leader.committed &&
                              request.leader == voter.saved() &&
                              request.leader.leader.node != request.to;
  const bool helps = has_state || voter.log().purged().index < request.purged_without_state;
  return is_from_leader && helps && request.to == voter.id() &&
         request.last == voter.log().last() && memberships.members().may_lead(request.to) &&
         may_campaign(voter, memberships);
}

bool agrees_to_sleep(const append_request& request, const acceptor& voter) {
  return request.sleep && request.batches.empty() && request.previous == voter.log().last() &&
         request.committed == request.previous.index && voter.committed() == request.committed &&
         !voter.lacks_entries();
}

}  // namespace troupe::core
