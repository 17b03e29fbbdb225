#include "actors/protocol/leader/format_guard.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/machine.h"
#include "proto/check.h"

namespace troupe {

format_guard::format_guard(self_ptr self, const node_context& node,
                           const core::leadership& protocol, std::function<void()> changed)
    : self_(self), node_(node), protocol_(protocol), changed_(std::move(changed)) {
  if (!node_.format) return;
  if (node_.format->decision_query().empty()) decision_.emplace();
  members_[node_.id] = {node_.versions.format, node_.format->description()};
  // The first decision of a cluster would leave out a founder whose description is still missing.
  const auto& timing = node_.config.timing;
  grace_.set(self_, self_->clock().now() + (protocol_.is_first() ? timing.election_timeout_max
                                                                 : timing.heartbeat_interval));
}

void format_guard::hear(node_id from, uint64_t hash, const std::function<peer_actor()>& link) {
  if (!node_.format) return;
  if (const auto known = members_.find(from); known != members_.end() && known->second.hash == hash)
    return;
  if (hash == 0) return learn(from, hash, "");  // its machine has no format
  if (hash == node_.versions.format) return learn(from, hash, node_.format->description());
  if (const auto peer = link()) ask(from, hash, peer);
}

// After a failure, the member's next reply leads to another attempt.
void format_guard::ask(node_id id, uint64_t hash, const peer_actor& link) {
  members_[id] = {hash, std::nullopt};
  asked_.insert(id);
  filter_ = nullptr;
  readers_ = nullptr;
  const auto forget = [this, id, hash] {
    if (members_.contains(id) && members_.at(id).hash == hash) members_.erase(id);
  };
  self_->request(link, node_.config.timing.rpc_timeout(), status_request{})
      .then(
          [this, id, forget](const status& s) {
            forget();
            if (s.id == id) learn(id, s.machine.offer.format, s.machine.description);
          },
          [forget](const caf::error&) { forget(); });
}

void format_guard::learn(node_id id, uint64_t hash, std::string description) {
  const bool is_other = node_.format->is_other_program(description);
  members_[id] = {hash, std::move(description), is_other};
  asked_.erase(id);
  may_switch_ = false;
  review();
  changed_();
}

void format_guard::on_applied(const state_machine_actor& machine) {
  if (!node_.format || decision_ || machine_) return;
  machine_ = machine;
  ask_for_decision();
}

void format_guard::ask_for_decision() {
  const auto answer = std::make_shared<frames>();
  const auto ask = [answer, query = node_.format->decision_query()](machine& m) {
    try {
      m.query(query, *answer);
    } catch (...) {
      answer->clear();
    }
  };
  const auto take = [this, answer] {
    if (answer->empty())
      return ask_again_.set(self_, self_->clock().now() + node_.config.timing.heartbeat_interval);
    decision_ = *answer->begin();
    review();
    changed_();
  };
  self_->request(machine_, caf::infinite, visit{ask})
      .then([take](const done&) { take(); }, [take](const caf::error&) { take(); });
}

void format_guard::on_tick(const tick& t) {
  if (grace_.on_tick(self_, t)) changed_();
  if (ask_again_.on_tick(self_, t)) ask_for_decision();
}

const format_guard::member* format_guard::described(node_id id) const {
  const auto found = members_.find(id);
  return found != members_.end() && found->second.description ? &found->second : nullptr;
}

bool format_guard::has_heard_all() const {
  return std::ranges::all_of(protocol_.members().nodes(),
                             [this](const auto& m) { return described(m.first) != nullptr; });
}

// Before the first decision nothing says which program is the right one, so a quorum's is.
bool format_guard::dissents(node_id id) const {
  return described(id) != nullptr &&
         (described(id)->is_other_program || (decision_ && is_undecided_ && refused_.contains(id)));
}

bool format_guard::is_ready() const {
  if (!node_.format || filter_ || readers_) return true;
  const auto agrees = [this](node_id id) { return described(id) != nullptr && !dissents(id); };
  return decision_ && protocol_.members().satisfied(core::quorum_kind::write, agrees) &&
         (!grace_.armed() || has_heard_all());
}

bool format_guard::is_outnumbered() const {
  return node_.format &&
         !protocol_.members().satisfied(core::quorum_kind::write,
                                        [this](node_id id) { return !dissents(id); });
}

std::string format_guard::objection_to(node_id id) const {
  // A leader whose machine has halted may never learn the decision that members must fit.
  if (node_.format && !decision_) return "cannot be checked until the leader has applied its log";
  if (refused_.contains(id)) return "is refused: " + refused_.at(id);
  return asked_.contains(id) ? "has not described its types yet" : "";
}

// A member with another program must not keep the rest from writing. It exits at the first command.
// Nor must a founder that is down.
command_format::readers format_guard::readers() const {
  const auto& members = protocol_.members();
  command_format::readers found{.has_all = protocol_.is_first() || has_heard_all(),
                                .version = version_,
                                .founding = members.founding().value,
                                .decision = decision_.value_or(""),
                                .cluster = members.version(),
                                .may_switch = may_switch_ && has_heard_all()};
  for (const auto& [id, m] : members_)
    if (id != node_.id && members.contains(id) && m.description && !m.is_other_program)
      found.descriptions[id] = *m.description;
  return found;
}

// Call it after a new description, membership or decision.
void format_guard::review() {
  if (!node_.format) return;
  filter_ = nullptr;
  readers_ = nullptr;
  auto found = node_.format->review_members(readers());
  refused_ = std::move(found.refused);
  is_undecided_ = found.is_undecided;
  for (const auto& [id, m] : members_)
    if (m.is_other_program && protocol_.members().contains(id))
      refused_[id] = "it runs another program";
  std::vector<std::string> problems;
  problems.reserve(refused_.size() + 1);
  for (const auto& [id, why] : refused_)
    problems.push_back(absl::StrCat("node ", id.value, " is refused: ", why));
  if (!found.conflict.empty()) problems.push_back(std::move(found.conflict));
  problem_.set(absl::StrJoin(problems, "; "));
}

format_guard::filtered format_guard::filter(frames_view commands, machine_version version) {
  if (!node_.format || logs_outcomes()) return {};
  if (!filter_ || version != version_) {
    version_ = version;
    auto members = readers();
    members.decide = [this](std::string command) {
      unlogged_.add(command);
      decision_ = std::move(command);
      has_decided_ = true;
    };
    filter_ = node_.format->filter_for(members);
  }
  if (std::exchange(repeats_decision_, false)) unlogged_.add(decision_.value_or(""));
  filtered result{filter_(commands), {}};
  if (unlogged_.empty()) return result;
  result.decisions = std::exchange(unlogged_, {});
  review();
  return result;
}

std::shared_ptr<const command_format::readers> format_guard::readers_of_outcomes(
    machine_version version) {
  TROUPE_CHECK(logs_outcomes() && is_ready(), "an evaluation needs the members' descriptions");
  if (!has_news(version)) return readers_;
  version_ = version;
  return readers_ = std::make_shared<const command_format::readers>(readers());
}

void format_guard::on_decided(std::string_view decision) {
  decision_ = decision;
  review();
}

void format_guard::allow_switch() {
  if (!awaits_switch()) return;
  may_switch_ = true;
  readers_ = nullptr;
  changed_();
}

}  // namespace troupe
