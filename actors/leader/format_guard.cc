#include "actors/leader/format_guard.h"

#include <algorithm>
#include <utility>

namespace troupe {

format_guard::format_guard(self_ptr self, const node_context& node, std::function<void()> changed)
    : self_(self), node_(node), changed_(std::move(changed)) {
  if (!node_.format) return;
  members_[node_.id] = {node_.versions.format, node_.format->description()};
  grace_.set(self_, self_->clock().now() + node_.config.timing.heartbeat_interval);
}

void format_guard::await_founders(instant until) {
  is_new_cluster_ = true;
  if (node_.format) grace_.set(self_, until);
}

void format_guard::hear(node_id from, uint64_t hash, const std::function<peer_actor()>& link) {
  if (!node_.format) return;
  if (const auto known = members_.find(from); known != members_.end() && known->second.hash == hash)
    return;
  if (hash == 0) return learn(from, hash, "");
  if (hash == node_.versions.format) return learn(from, hash, node_.format->description());
  if (const auto peer = link()) ask(from, hash, peer);
}

// After a failure, the member's next reply leads to another attempt.
void format_guard::ask(node_id id, uint64_t hash, const peer_actor& link) {
  members_[id] = {hash, std::nullopt};
  filter_ = nullptr;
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
  const bool is_other = !description.empty() && node_.format->is_other_program(description);
  members_[id] = {hash, std::move(description), is_other};
  filter_ = nullptr;
  changed_();
}

void format_guard::on_tick(const tick& t) {
  if (grace_.on_tick(self_, t)) changed_();
}

const format_guard::member* format_guard::described(node_id id) const {
  const auto found = members_.find(id);
  return found != members_.end() && found->second.description ? &found->second : nullptr;
}

bool format_guard::has_heard_all(const core::membership& members) const {
  return std::ranges::all_of(members.nodes(),
                             [this](const auto& m) { return described(m.first) != nullptr; });
}

bool format_guard::is_ready(const core::membership& members) const {
  if (!node_.format || filter_) return true;
  const auto agrees = [this](node_id id) {
    return described(id) != nullptr && !described(id)->is_other_program;
  };
  return members.satisfied(core::quorum_kind::write, agrees) &&
         (!grace_.armed() || has_heard_all(members));
}

bool format_guard::is_outnumbered(const core::membership& members) const {
  return node_.format && !members.satisfied(core::quorum_kind::write, [this](node_id id) {
    return described(id) == nullptr || !described(id)->is_other_program;
  });
}

// A member with another program must not keep the rest from writing. It exits at the first command.
std::optional<frames> format_guard::filter(frames_view commands, const core::membership& members,
                                           bool may_upgrade) {
  if (!node_.format) return std::nullopt;
  if (std::exchange(may_upgrade_, may_upgrade) != may_upgrade || !filter_) {
    command_format::readers readers{.may_upgrade =
                                        may_upgrade && (is_new_cluster_ || has_heard_all(members))};
    for (const auto& [id, m] : members_)
      if (id != node_.id && members.contains(id) && m.description && !m.is_other_program)
        readers.descriptions[id] = *m.description;
    filter_ = node_.format->filter_for(readers);
  }
  return filter_(commands);
}

}  // namespace troupe
